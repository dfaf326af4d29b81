import type { Directive, Statement, Word } from '../../../grammar/ast/nodes.ts';
import { joinWordsIntoLine, printConfiguration } from '../../../grammar/print.ts';
import { readByParentOnly } from '../../../grammar/reader/read-node.ts';
import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import { maskedSecret } from '../secrets.ts';
import { type BoundDirective, findLinesByKeyword, getKeywordArguments } from '../words/bound-directive.ts';

/** The settings of lvs_sync_daemon, which starts the kernel threads that copy IPVS connections to other nodes. */
export interface SyncDaemon {
  readonly directive: BoundDirective;
  readonly interface: string;
  /**
   * The VRRP instance whose state decides whether the IPVS sync daemon sends or receives connections. Without an
   * instance, the daemon does both.
   */
  readonly instance: string | undefined;
  /** The options of lvs_sync_daemon (`id`, `maxlen`, `port`, `ttl` and `group`), as pairs of name and value. */
  readonly options: readonly (readonly [string, string])[];
}

const optionNames: readonly string[] = ['id', 'maxlen', 'port', 'ttl', 'group'];

/**
 * Reads the settings of the IPVS sync daemon, which copies LVS connections to other nodes. They come from the first
 * lvs_sync_daemon line in global_defs, or else from a vrrp_instance.
 */
export function readLvsSyncDaemonSettings({
  directives,
  instances,
}: NodeConfiguration): SyncDaemon | undefined {
  const globals = findLinesByKeyword({ children: directives }, 'global_defs').flatMap(
    ({ children }) => children,
  );
  const [line] = findLinesByKeyword({ children: globals }, 'lvs_sync_daemon');
  const [device, ...words] = line ? getKeywordArguments(line) : [];
  if (!line || device === undefined) {
    // global_defs has no usable lvs_sync_daemon line, so fall back to the first lvs_sync_daemon_interface line. That
    // keyword ties the IPVS sync daemon to the vrrp_instance that contains it (see the source of Keepalived 2.2.7).
    return instances.flatMap(({ name: instance, directive: block }) =>
      findLinesByKeyword(block, 'lvs_sync_daemon_interface').flatMap((directive) => {
        const [name] = getKeywordArguments(directive);
        return name === undefined ? [] : { directive, interface: name, instance, options: [] };
      }),
    )[0];
  }
  let instance: string | undefined;
  const options: (readonly [string, string])[] = [];
  for (let index = 0; index < words.length; index++) {
    const [word = '', value = ''] = words.slice(index, index + 2);
    if (word === 'inst') instance ??= value;
    else if (optionNames.includes(word)) options.push([word, value]);
    else {
      // The old syntax of lvs_sync_daemon has no option names: `lvs_sync_daemon INTERFACE INSTANCE ID`.
      if (index === 0) instance = word;
      else if (index === 1) options.push(['id', word]);
      continue;
    }
    index++;
  }
  return { directive: line, interface: device, instance, options };
}

/**
 * Rewrites the user's lvs_sync_daemon line so that it names no VRRP instance, because Keepalived runs without VRRP
 * after the migration. The node then both sends and receives IPVS connection states, which the kernel allows.
 * Returns an empty list if the Keepalived release requires an instance name.
 */
function removeInstanceFromSyncDaemonLine(
  daemon: SyncDaemon,
  { instances, release }: NodeConfiguration,
): Directive[] {
  // Leave lvs_sync_daemon out for releases before 2.1.5. Their manual pages say that it must name a VRRP instance, and
  // the generated keepalived.conf has no VRRP instances.
  if (!isReleaseAtLeast(release, '2.1.5')) return [];
  const options = listSyncDaemonOptions(daemon, instances).flat();
  return [buildDirective(daemon.directive.directive, ['lvs_sync_daemon', daemon.interface, ...options])];
}

/**
 * Returns the options of lvs_sync_daemon. If `id` is missing, it is set to the virtual router ID of the VRRP instance
 * that the line names.
 */
export function listSyncDaemonOptions(
  { instance, options }: SyncDaemon,
  instances: NodeConfiguration['instances'],
): SyncDaemon['options'] {
  const namedInstance = instances.find(({ name }) => name === instance);
  const hasId = options.some(([name]) => name === 'id');
  return hasId || !namedInstance
    ? options
    : [...options, ['id', String(namedInstance.virtualRouterId.value)]];
}

/**
 * The path of the file in which the administrator stores the password of the SSL key. kp2pcm never writes passwords, so
 * the keepalived.conf that it generates has an include line for this file instead.
 */
export const checkerSecretFile = '/etc/keepalived/keepalived-checker.secret';

/** A generated keepalived.conf for a Keepalived that runs only health checks and load balancing, without VRRP. */
export type CheckerFile = NonNullable<ReturnType<typeof buildLvsOnlyKeepalivedConf>>;

/** Records which lines of the original configuration were copied into the generated LVS-only keepalived.conf. */
interface CopiedLines {
  /** The lines of the user's keepalived.conf that were copied unchanged, at any level of nesting. */
  readonly kept: Set<BoundDirective>;
  /**
   * The original `password` line of the SSL block. It is not copied, but replaced by an include line that reads the
   * password from a separate file.
   */
  password?: BoundDirective;
  /**
   * The lines that could not be copied into the generated keepalived.conf, because they contain a secret or cannot be
   * written in valid syntax.
   */
  readonly unwritable: BoundDirective[];
}

/**
 * Builds a keepalived.conf that runs only the load balancer and its health checks, without VRRP. The lines keep their
 * original order, with $NAME definitions and @ conditions resolved and unknown keywords removed. Returns undefined if
 * the configuration has no virtual server.
 */
export function buildLvsOnlyKeepalivedConf(configuration: NodeConfiguration) {
  if (configuration.virtualServers.length === 0) return undefined;
  const copied: CopiedLines = { kept: new Set(), unwritable: [] };
  const roots = new Set(listLoadBalancerBlocks(configuration));
  const daemon = readLvsSyncDaemonSettings(configuration);
  const sync = daemon?.instance === undefined ? [] : removeInstanceFromSyncDaemonLine(daemon, configuration);
  const lines = configuration.directives.flatMap((root) => {
    if (root.verdict) return [];
    const keyword = root.directive.words[0].value;
    if (keyword !== 'global_defs') {
      // Keepalived still runs the load balancer after the migration, so copy the top-level directives that it needs:
      // - Load balancer blocks, such as virtual_server.
      // - Settings for the whole Keepalived process, such as net_namespace.
      const isProcessWide = readByParentOnly.has(keyword) || keyword === 'child_wait_time';
      return roots.has(root) || isProcessWide
        ? copyDirectiveToLoadBalancerConfig(root, root, configuration, copied)
        : [];
    }
    const inside = root.children.flatMap((line) => {
      const isDaemon = line === daemon?.directive;
      if (isDaemon && daemon.instance !== undefined) return sync;
      const isRead = isDaemon || checkerGlobals.has(line.directive.words[0].value);
      return isRead ? copyDirectiveToLoadBalancerConfig(line, root, configuration, copied) : [];
    });
    if (inside.length === 0) return [];
    copied.kept.add(root);
    return [copyDirectiveWithNewChildren(root.directive, inside)];
  });
  // After the migration, Keepalived still runs the LVS load balancer, with a new keepalived.conf that has no
  // vrrp_instance blocks. A user may have set up the IPVS sync daemon inside a vrrp_instance, with
  // lvs_sync_daemon_interface. That setting would be lost. So write it as lvs_sync_daemon in a new global_defs block.
  const movedSyncLines = daemon?.directive.keywords[0] === 'global_defs' ? [] : sync;
  const statements = [
    ...movedSyncLines.map((line) =>
      copyDirectiveWithNewChildren(buildDirective(line, ['global_defs']), [line]),
    ),
    ...lines,
  ];
  const text = printConfiguration(
    { kind: 'configuration', statements },
    // Print the whole file without indentation if any line is long. Indentation could push that line over 1023 bytes,
    // the length at which Keepalived splits a line.
    { indent: statements.some(hasLongLine) ? '' : '    ' },
  );
  return {
    // The SSL password is kept in a separate file, which the generated keepalived.conf includes. `printConfiguration`
    // cannot write an include line, so it wrote a placeholder. Replace that placeholder now.
    text: text.replace(new RegExp(`^( *)${secretPlaceholder}$`, 'm'), `$1include ${checkerSecretFile}`),
    /**
     * The user's original line for the IPVS sync daemon, if kp2pcm had to rewrite it. A line that depends on a VRRP
     * instance is rewritten, because the generated keepalived.conf has no VRRP.
     */
    rewritten: sync.length > 0 ? daemon?.directive : undefined,
    ...copied,
  };
}

/**
 * Copies one directive, including its nested lines, from the user's keepalived.conf into the generated file that runs
 * only the load balancer (LVS). Lines that Keepalived does not read are left out.
 * @param root The top-level block that contains the directive.
 */
function copyDirectiveToLoadBalancerConfig(
  bound: BoundDirective,
  root: BoundDirective,
  configuration: NodeConfiguration,
  copied: CopiedLines,
): Directive[] {
  const { directive, kind, spec, children, verdict } = bound;
  const isBlock = kind === 'keyword' && spec !== undefined && spec.body !== 'nothing';
  // Leave out ignored blocks, but copy ignored one-line settings, because they can still have an effect. For example,
  // the first of two lb_kind lines still applies to a real_server between them.
  if (verdict || (isBlock && configuration.ignored.has(bound))) return [];
  const { block: _, ...line } = directive;
  const isSecret = line.words.some(({ value }) => value === maskedSecret);
  if (isSecret && bound.keywords.join('/') === 'SSL/password') {
    copied.password = bound;
    return [buildDirective(line, [secretPlaceholder])];
  }
  if (isSecret || !canWriteDirectiveAsValidSyntax(line, root.directive)) {
    copied.unwritable.push(bound);
    return [];
  }
  copied.kept.add(bound);
  const inside = children.flatMap((child) =>
    copyDirectiveToLoadBalancerConfig(child, root, configuration, copied),
  );
  return [isBlock ? copyDirectiveWithNewChildren(line, inside) : line];
}

/**
 * A temporary word that marks where the generated keepalived.conf will include the file with the SSL password. It is
 * not a Keepalived keyword, so no line copied from the user's configuration can be mistaken for it.
 */
const secretPlaceholder = 'kp2pcm_secret';

/** Returns the top-level blocks that the load balancer and its health checks need. */
function listLoadBalancerBlocks(configuration: NodeConfiguration): BoundDirective[] {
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

function copyDirectiveWithNewChildren(
  { block: _, ...line }: Directive,
  statements: readonly Statement[],
): Directive {
  return { ...line, block: { open: line.span, close: line.span, statements } };
}

function buildDirective(
  { span }: Directive,
  [keyword, ...values]: readonly [string, ...string[]],
): Directive {
  const buildWord = (value: string): Word => ({ value, quoted: false, span });
  const words: [Word, ...Word[]] = [buildWord(keyword), ...values.map(buildWord)];
  return { kind: 'directive', words, text: joinWordsIntoLine(words), span };
}

/**
 * True if kp2pcm can print this directive so that Keepalived parses it back into the same words.
 * @param topLevelBlock The block that contains the directive. It matters because Keepalived treats comment characters
 * differently in some blocks.
 */
function canWriteDirectiveAsValidSyntax(directive: Directive, topLevelBlock: Directive): boolean {
  try {
    printConfiguration({
      kind: 'configuration',
      statements: [copyDirectiveWithNewChildren(topLevelBlock, [directive])],
    });
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

const longLineBytes = 1000;

/**
 * True if a directive, or any line in its block, may be so long that indenting it would exceed Keepalived's line limit.
 * That limit is in bytes, so each character is counted as three bytes to be safe.
 */
function hasLongLine(statement: Statement): boolean {
  if (statement.kind !== 'directive') return false;
  return (
    statement.text.length * 3 > longLineBytes || (statement.block?.statements.some(hasLongLine) ?? false)
  );
}

/**
 * The global_defs keywords that affect Keepalived's health checks (according to the source and the configuration dump
 * of 2.2.7). kp2pcm copies them into the generated keepalived.conf that runs only the load balancer.
 * startup_script and shutdown_script are left out. They are migrated together with the VIPs, so they would run twice.
 * So is reload_check_config, with which Keepalived would refuse an update, and then end at each start.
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
  umask random_seed reload_time_file reload_repeat reload_file
  config_save_dir tmp_config_directory data_use_instance json_version state_dump_file stats_dump_file json_dump_file
  `
    .trim()
    .split(/\s+/),
);
