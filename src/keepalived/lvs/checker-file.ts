import type { Directive, Statement, Word } from '../../../grammar/ast/nodes.ts';
import { lineOfWords, printConfiguration } from '../../../grammar/print.ts';
import { readByParentOnly } from '../../../grammar/reader/read-node.ts';
import { isAtLeast } from '../../../grammar/source/release.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import { maskedSecret } from '../secrets.ts';
import { argumentsOf, type BoundDirective, childrenNamed } from '../words/bound-directive.ts';

/** lvs_sync_daemon: the kernel's threads that tell other nodes of the connections. */
export interface SyncDaemon {
  readonly directive: BoundDirective;
  readonly interface: string;
  /** The instance whose state they follow; absent: both threads always run. */
  readonly instance: string | undefined;
  /** `id`, `maxlen`, `port`, `ttl` and `group` with their values, as the author wrote them. */
  readonly options: readonly (readonly [string, string])[];
}

const optionNames: readonly string[] = ['id', 'maxlen', 'port', 'ttl', 'group'];

/**
 * The first line is used, and the global ones before those of instances, since global_defs are read first. An instance's
 * lvs_sync_daemon_interface means `lvs_sync_daemon IFNAME inst` with its name (read in the source of 2.2.7).
 */
export function readSyncDaemon({ directives, instances }: NodeConfiguration): SyncDaemon | undefined {
  const globals = childrenNamed({ children: directives }, 'global_defs').flatMap(({ children }) => children);
  const ofInstances = instances.flatMap(({ name, directive }) =>
    childrenNamed(directive, 'lvs_sync_daemon_interface').map((line) => ({ line, instance: name })),
  );
  const [line] = childrenNamed({ children: globals }, 'lvs_sync_daemon');
  const [device, ...words] = line ? argumentsOf(line) : [];
  if (!line || device === undefined) {
    const own = ofInstances.find((daemon) => argumentsOf(daemon.line).length > 0);
    const [name = ''] = own ? argumentsOf(own.line) : [];
    return own && { directive: own.line, interface: name, instance: own.instance, options: [] };
  }
  let instance: string | undefined;
  const options: (readonly [string, string])[] = [];
  for (let index = 0; index < words.length; index++) {
    const [word = '', value = ''] = words.slice(index, index + 2);
    if (word === 'inst') instance ??= value;
    else if (optionNames.includes(word)) options.push([word, value]);
    else {
      // Without their words the instance comes first, and the id after it.
      if (index === 0) instance = word;
      else if (index === 1) options.push(['id', word]);
      continue;
    }
    index++;
  }
  return { directive: line, interface: device, instance, options };
}

/**
 * The line that makes the checker run both threads, which need no instance: the kernel lets a node send and receive at a
 * time. None where the release cannot.
 */
function syncWithoutInstance(daemon: SyncDaemon, { instances, release }: NodeConfiguration): Directive[] {
  // The oldest release whose manual page says that no instance is needed; what its VRRP process did the checker then does.
  if (!isAtLeast(release, '2.1.5')) return [];
  const options = syncOptions(daemon, instances).flat();
  return [lineOf(daemon.directive.directive, ['lvs_sync_daemon', daemon.interface, ...options])];
}

/** With the identifier in use: the instance's is the default, and 0 without an instance. */
export function syncOptions(
  { instance, options }: SyncDaemon,
  instances: NodeConfiguration['instances'],
): SyncDaemon['options'] {
  const its = instances.find(({ name }) => name === instance);
  const hasId = options.some(([name]) => name === 'id');
  return hasId || !its ? options : [...options, ['id', String(its.virtualRouterId.value)]];
}

/** Included where the password of a client certificate belongs: no output of kp2pcm may hold one. */
export const checkerSecretFile = '/etc/keepalived/keepalived-checker.secret';

/** A keepalived.conf for a Keepalived that only checks and balances. */
export type CheckerFile = NonNullable<ReturnType<typeof checkerFile>>;

/** What has become of the lines that belong in the file. */
interface CopiedLines {
  /** What is in it, as the author wrote it: every line of the blocks too. */
  readonly kept: Set<BoundDirective>;
  /** The line with the password of a client certificate, in whose place another file is included. */
  password?: BoundDirective;
  /** Lines that are not in it: another one with a password, or with what no line of a file can say. */
  readonly unwritable: BoundDirective[];
}

/**
 * The lines of a configuration that its checkers read, in their order: definitions and conditions are resolved, what
 * Keepalived does not know is removed, and so is VRRP. Undefined where there is no virtual server.
 */
export function checkerFile(configuration: NodeConfiguration) {
  if (configuration.virtualServers.length === 0) return undefined;
  const copied: CopiedLines = { kept: new Set(), unwritable: [] };
  const roots = new Set(blocksOf(configuration));
  const daemon = readSyncDaemon(configuration);
  const sync = daemon?.instance === undefined ? [] : syncWithoutInstance(daemon, configuration);
  const lines = configuration.directives.flatMap((root) => {
    if (root.verdict) return [];
    const keyword = root.directive.words[0].value;
    if (keyword !== 'global_defs') {
      // Where and how Keepalived runs.
      const isOfParent = readByParentOnly.has(keyword) || keyword === 'child_wait_time';
      return roots.has(root) || isOfParent ? copy(root, root, configuration, copied) : [];
    }
    const inside = root.children.flatMap((line) => {
      const isDaemon = line === daemon?.directive;
      if (isDaemon && daemon.instance !== undefined) return sync;
      const isRead = isDaemon || checkerGlobals.has(line.directive.words[0].value);
      return isRead ? copy(line, root, configuration, copied) : [];
    });
    if (inside.length === 0) return [];
    copied.kept.add(root);
    return [withBlock(root.directive, inside)];
  });
  // What an instance says of lvs_sync_daemon becomes a global line.
  const moved = daemon?.directive.keywords[0] === 'global_defs' ? [] : sync;
  const statements = [...moved.map((line) => withBlock(lineOf(line, ['global_defs']), [line])), ...lines];
  const text = printConfiguration(
    { kind: 'configuration', statements },
    // Keepalived cuts a line at 1023 bytes: one that just fits has no room for spaces.
    { indent: statements.some(hasLongLine) ? '' : '    ' },
  );
  return {
    // The printer writes configurations after includes, and none themselves.
    text: text.replace(new RegExp(`^( *)${secretPlace}$`, 'm'), `$1include ${checkerSecretFile}`),
    /** lvs_sync_daemon, where its line is there without the instance. */
    rewritten: sync.length > 0 ? daemon?.directive : undefined,
    ...copied,
  };
}

/** A line with all that its block has for Keepalived. `root` is its block at the top level. */
function copy(
  bound: BoundDirective,
  root: BoundDirective,
  configuration: NodeConfiguration,
  copied: CopiedLines,
): Directive[] {
  const { directive, kind, spec, children, verdict } = bound;
  // An ignored line may have an effect anyway, on the lines before the one that is used, or as a limit of its value.
  const isBlock = kind === 'keyword' && spec !== undefined && spec.body !== 'nothing';
  if (verdict || (isBlock && configuration.ignored.has(bound))) return [];
  const { block: _, ...line } = directive;
  const isSecret = line.words.some(({ value }) => value === maskedSecret);
  if (isSecret && bound.keywords.join('/') === 'SSL/password') {
    copied.password = bound;
    return [lineOf(line, [secretPlace])];
  }
  if (isSecret || !isWritable(line, root.directive)) {
    copied.unwritable.push(bound);
    return [];
  }
  copied.kept.add(bound);
  const inside = children.flatMap((child) => copy(child, root, configuration, copied));
  return [isBlock ? withBlock(line, inside) : line];
}

/** A word that no release of Keepalived knows, so that no line of the author's has it here. */
const secretPlace = 'kp2pcm_secret';

/** The root blocks that the checkers need. */
function blocksOf(configuration: NodeConfiguration): BoundDirective[] {
  const { virtualServers, virtualServerGroups, sslClient, trackFiles, bfdInstances } = configuration;
  const checkers = virtualServers.flatMap(({ realServers }) =>
    realServers.flatMap((server) => server.checkers),
  );
  const files = new Set(checkers.map((checker) => checker.kind === 'FILE_CHECK' && checker.trackFile));
  const sessions = new Set(checkers.map((checker) => checker.kind === 'BFD_CHECK' && checker.bfdInstance));
  return [
    ...virtualServers,
    ...virtualServerGroups,
    ...(sslClient ? [sslClient] : []),
    ...trackFiles.filter(({ name }) => files.has(name)),
    ...bfdInstances.filter(({ name }) => sessions.has(name)),
  ].map(({ directive }) => directive);
}

function withBlock({ block: _, ...line }: Directive, statements: readonly Statement[]): Directive {
  return { ...line, block: { open: line.span, close: line.span, statements } };
}

function lineOf({ span }: Directive, [keyword, ...values]: readonly [string, ...string[]]): Directive {
  const wordOf = (value: string): Word => ({ value, quoted: false, span });
  const words: [Word, ...Word[]] = [wordOf(keyword), ...values.map(wordOf)];
  return { kind: 'directive', words, text: lineOfWords(words), span };
}

/** What can be written depends on the block at the top level: how often comments are cut in it. */
function isWritable(directive: Directive, root: Directive): boolean {
  try {
    printConfiguration({ kind: 'configuration', statements: [withBlock(root, [directive])] });
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

const longLineBytes = 1000;

/** No character has more than three bytes for each unit of its text. */
function hasLongLine(statement: Statement): boolean {
  if (statement.kind !== 'directive') return false;
  return (
    statement.text.length * 3 > longLineBytes || (statement.block?.statements.some(hasLongLine) ?? false)
  );
}

/**
 * What of global_defs the process of the checkers, or the parent process for it, takes notice of (read in the source of
 * 2.2.7; that nothing is missing is seen in Keepalived's own dump). All else in there is for VRRP alone, but for
 * startup_script and shutdown_script: they belong to whatever holds the addresses, and must not run twice.
 */
const checkerGlobals: ReadonlySet<string> = new Set(
  `
  router_id notification_email notification_email_from smtp_server smtp_helo_name smtp_connect_timeout
  smtp_alert smtp_alert_checker no_checker_emails checker_log_all_failures rs_init_notifies
  notify_fifo notify_fifo_script lvs_notify_fifo lvs_notify_fifo_script
  script_user enable_script_security use_symlink_paths set_supplementary_groups
  snmp_socket enable_traps enable_snmp_checker snmp_vs_stats_update_interval snmp_rs_stats_update_interval
  lvs_timeouts lvs_flush lvs_flush_on_stop lvs_flush_onstop
  nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark nftables_counters
  process_names process_name checker_process_name lvs_process_name bfd_process_name
  max_auto_priority min_auto_priority_delay
  checker_priority checker_no_swap checker_rt_priority checker_cpu_affinity checker_rlimit_rttime checker_rlimit_rtime
  bfd_priority bfd_no_swap bfd_rt_priority bfd_cpu_affinity bfd_rlimit_rttime bfd_rlimit_rtime
  lvs_netlink_cmd_rcv_bufs lvs_netlink_cmd_rcv_bufs_force
  lvs_netlink_monitor_rcv_bufs lvs_netlink_monitor_rcv_bufs_force
  umask random_seed reload_check_config reload_time_file reload_repeat reload_file
  config_save_dir tmp_config_directory data_use_instance json_version state_dump_file stats_dump_file json_dump_file
  `
    .trim()
    .split(/\s+/),
);
