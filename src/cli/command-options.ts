import { InvalidArgumentError } from 'commander';
import { type Release, releaseNamed, series } from '../../grammar/source/release.ts';
import { quorumPolicies } from '../companion/choices.ts';
import { targets } from '../emit/output-files.ts';
import { isClusterName } from '../plan/cluster-name.ts';
import { type EventCause, eventCauses } from '../plan/failover-events.ts';
import { agentProfiles } from '../plan/plan.ts';
import { lvsKeepers, pcsDialects, type TranslateOptions, vmacKeepings } from '../plan/translate-options.ts';
import { verifyFormats } from '../verify/report.ts';

const diagnosticsFormats = ['human', 'json', 'sarif', 'github'] as const;
const diffFormats = ['text', 'markdown', 'json'] as const;
const colorModes = ['auto', 'always', 'never'] as const;
/** The severities of messages, most severe first. */
export const severities = ['error', 'warning', 'note'] as const;

/**
 * `--keepalived 2.2` names no exact release, so the translation uses the default. The value is kept
 * nevertheless, because it overrides the release that an output directory has recorded, and that in the facts.
 */
const defaultSeries = '2.2';

/** The options of a command line. An option that was not given is absent. */
export interface Options extends Omit<TranslateOptions, 'companion' | 'earlierPlan' | 'keepalived'> {
  readonly keepalived?: Release | typeof defaultSeries;
  readonly emit?: (typeof filesByEmitValue)[keyof typeof filesByEmitValue];
  readonly output?: string;
  readonly overwrite?: boolean;
  readonly maskSecrets?: boolean;
  readonly notSecret?: readonly string[];
  readonly check?: boolean;
  readonly nodes?: readonly string[];
  readonly bystander?: readonly string[];
  readonly companion?: string | false;
  /** The recorded options that an output directory should no longer keep. */
  readonly unset?: readonly (keyof Options)[];
  readonly strict?: boolean;
  readonly failOnRisk?: boolean;
  readonly failOn?: (typeof severities)[number];
  readonly diagnostics?: (typeof diagnosticsFormats)[number];
  readonly color?: (typeof colorModes)[number];
  readonly format?: string;
  readonly texts?: boolean;
  readonly recursive?: boolean;
  readonly scenarios?: number;
  readonly seed?: number;
  readonly events?: readonly EventCause[];
  readonly quick?: boolean;
  readonly debian?: '12' | '13';
  readonly results?: string;
  readonly keep?: boolean;
  readonly enter?: string;
  readonly stop?: boolean;
  readonly login?: readonly string[];
  readonly deviceLogin?: string;
  readonly onNode?: boolean;
}

/**
 * Maps each value of `--emit` to the file that it prints: `--emit report` prints MIGRATION.md. The user can also give
 * the file name, as in `--emit MIGRATION.md`.
 */
export const filesByEmitValue = {
  migrate: 'migrate.sh',
  backup: 'backup.sh',
  rollback: 'rollback.sh',
  check: 'check.sh',
  report: 'MIGRATION.md',
  runbook: 'RUNBOOK.md',
  plan: 'plan.json',
  ...targets,
  config: 'config',
} as const;

/**
 * A table of command line options, keyed by flags such as `-o, --output <dir>`. Each option has a help text, and may
 * have a list of choices or a function that parses its value.
 */
type OptionDefinitions = Readonly<
  Record<string, string | readonly [string, readonly string[] | ValueReader]>
>;
type ValueReader = (word: string, before?: unknown) => unknown;

const unset: OptionDefinitions = {
  '--unset <a,b,...>': [
    'remove options that the output directory keeps, such as quorum-device; nodes also removes the names of NODE=FILE',
    parseKeptOptionNames,
  ],
};

const output: OptionDefinitions = {
  '-o, --output <dir>': 'write all scripts, MIGRATION.md, RUNBOOK.md and plan.json to this directory',
  '--overwrite': 'with -o: also replace files that you have edited, and keep a copy of each',
  '--check': 'with -o: write nothing, and exit with 1 if the directory is out of date',
  '--texts': 'with --check: also show the changed lines of each file',
  ...unset,
  '--emit <name>': [
    `print one file to standard output: ${joinChoicesWithOr(Object.keys(filesByEmitValue))} (default: migrate)`,
    parseEmitOptionValue,
  ],
};

const parsingOptions: OptionDefinitions = {
  '--keepalived <release>': [
    `the Keepalived release on the nodes: a series from ${series[0]} to ${series.at(-1)}, or an exact release such as 2.2.7; not needed after collect (default: 2.2)`,
    parseKeepalivedRelease,
  ],
  '--nodes <a,b,...>': ['the names of the nodes that share one file with @id lines', parseNodeNames],
};

const input: OptionDefinitions = {
  ...parsingOptions,
  '--bystander <a,b,...>': ['nodes that never hold a VIP; their files need no vrrp_instance', parseNodeNames],
  '--companion <file>':
    'read fencing, services and node addresses from this file (default: kp2pcm.yaml in the common directory of the given files)',
  '--no-companion': 'do not read kp2pcm.yaml',
};

const cluster: OptionDefinitions = {
  '--agents <profile>': [
    'which resource agents to use: standard for those of the distribution, or fast for those of kp2pcm (default: standard)',
    agentProfiles,
  ],
  '--cluster-name <name>': [
    'the name of the cluster (default: the node names, such as lb1-lb2)',
    parseClusterName,
  ],
  '--quorum <policy>': [
    `the no-quorum-policy of Pacemaker: ${joinChoicesWithOr(quorumPolicies)} (default: ` +
      'ignore for two nodes without fencing or a quorum device, otherwise stop, or demote for Redis)',
    quorumPolicies,
  ],
  '--quorum-device <host>':
    'a third machine with corosync-qnetd, whose vote prevents split brain when the nodes lose contact (default: none)',
  '--fencing <kind>': [
    'watchdog: a node that hangs or loses quorum resets itself, which needs a third vote; ' +
      'none: use no fencing, even with fence devices or a shared disk in kp2pcm.yaml (default: ' +
      'fencing as set in kp2pcm.yaml)',
    ['none', 'watchdog'],
  ],
  '--manage-services': 'let Pacemaker run a service if a track script checks it or a notify script starts it',
  '--upgrade-services':
    'in an output directory that has --manage-services, also manage the services that script files test or start',
  '--lvs <checker>': [
    `the health checker for virtual servers: ${joinChoicesWithOr(lvsKeepers)} (default: keepalived)`,
    lvsKeepers,
  ],
  '--vmac <mode>': [
    'what to do with virtual MAC addresses (use_vmac): drop removes them, macvlan keeps them (default: drop)',
    vmacKeepings,
  ],
  '--pcs <version>': [
    `the pcs version to write commands for: ${joinChoicesWithOr(pcsDialects)} (default: portable)`,
    pcsDialects,
  ],
};

export const messages: OptionDefinitions = {
  '--fail-on <severity>': [
    `exit with 1 if a message has at least this severity: ${joinChoicesWithOr(severities)} (default: only errors fail the command)`,
    severities,
  ],
  '--diagnostics <format>': [
    `the format of messages: ${joinChoicesWithOr(diagnosticsFormats)} (default: human)`,
    diagnosticsFormats,
  ],
  '--color <when>': [`when to use colours: ${joinChoicesWithOr(colorModes)} (default: auto)`, colorModes],
};

const failOnRisk: OptionDefinitions = {
  '--fail-on-risk':
    'exit with 1 on "do not migrate yet", a risk to data or an unread script, unless kp2pcm.yaml accepts it',
};

const strict: OptionDefinitions = {
  '--strict': 'exit with 1 if the outcome of a directive is approximate, manual or unknown',
  ...failOnRisk,
  ...messages,
};

const scenarios: OptionDefinitions = {
  '--scenarios <n>': [
    'the number of scenarios; every single failure is simulated in any case (default: 400, or up to 2000 if that is needed to cover all pairs of failures)',
    parseWholeNumber,
  ],
  '--seed <n>': ['the seed that selects the random scenarios (default: 1)', parseWholeNumber],
  ...defineOutputFormatOption(verifyFormats),
  ...messages,
};

const rehearsal: OptionDefinitions = {
  '--quick': 'rehearse only the migration, one planned move with its failback, and the rollback',
  '--events <a,b,...>': [
    `the failures to cause: any of ${eventCauses.join(', ')}, or none (default: all)`,
    parseEventKinds,
  ],
  '--debian <release>': [
    'the Debian release of the nodes: 12 or 13 (default: that of this machine, or else 12)',
    ['12', '13'],
  ],
  ...defineOutputFormatOption([...diffFormats, 'html']),
  '--results <dir>': 'also write the result in all formats, and the logs of the nodes, to this directory',
  '--keep': 'leave out the rollback, and keep the nodes running',
  '--enter <node>': 'run the command after --, or a shell, on a node that --keep has left running',
  '--stop': 'remove the nodes that --keep has left running',
  ...messages,
};

function defineOutputFormatOption(formats: readonly string[]): OptionDefinitions {
  return {
    '--format <format>': [`the format of the result: ${joinChoicesWithOr(formats)} (default: text)`, formats],
  };
}

/** Joins the choices of an option as `a, b or c`. */
function joinChoicesWithOr(choices: readonly string[]): string {
  return `${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}`;
}

const commonOptionGroups = { 'Input:': input, 'Cluster:': cluster };

/** The translation options that `kp2pcm survey` accepts, because they can apply to all clusters at once. */
const surveyFlags = ['--keepalived', '--agents', '--quorum-device', '--fencing', '--manage-services'];

function pickOptionDefinitionsByName(rows: OptionDefinitions, names: readonly string[]): OptionDefinitions {
  return Object.fromEntries(
    Object.entries(rows).filter(([flags]) => names.includes(flags.replace(/ .*/, ''))),
  );
}

/** The definition of each command: its description, its arguments, and its options under their help headings. */
export const commandDefinitions = {
  translate: {
    does: 'Translate the keepalived.conf of each node into a migration to Pacemaker, with scripts for the backup, the migration, the check and the rollback.',
    takes: { '[files...]': 'one keepalived.conf per node: FILE, NODE=FILE, or - for standard input' },
    options: { 'Output:': { ...output, ...strict }, ...commonOptionGroups },
  },
  collect: {
    does: 'copy the files and facts of each host with ssh, into the directory HOST',
    takes: {
      '<hosts...>':
        'HOST or USER@HOST: root, or an account with sudo; the variable KP_SSH replaces the command ssh',
    },
    options: {
      'Options:': {
        '-o, --output <dir>':
          'write the directories of the hosts into this directory (default: the working directory)',
        '--mask-secrets': 'replace passwords and tokens in the copies, so that you can commit them (default)',
        '--no-mask-secrets':
          'write exact copies with their secrets, and a .gitignore that keeps them out of Git',
        '--not-secret <word>': [
          'do not mask this harmless word; repeat it for each word (default: the recorded words)',
          parseHarmlessWord,
        ],
        '--overwrite': 'also replace files that you have edited, and keep a copy of each',
        ...messages,
      },
    },
  },
  run: {
    does: 'run a generated script on the nodes, over the logins that collect has used',
    takes: {
      '<script>': 'migrate.sh, check.sh or rollback.sh, of this or an earlier release',
      '[args...]': 'the options of the script; those of run come before the script',
    },
    options: {
      'Options:': {
        '--login <user@host>': [
          'the login of a node; repeat it for each node; the script runs on the first (default: the logins that collect has used)',
          parseNodeNames,
        ],
        '--device-login <user@host>':
          'the login of the quorum device, which migrate.sh then checks, and prepares with --install (default: none)',
        '--on-node': 'the script is a file on the nodes, below /var/lib/kp2pcm; this needs --login',
        ...pickOptionDefinitionsByName(messages, ['--diagnostics', '--color']),
      },
    },
  },
  check: {
    does: 'print the messages and count the directives by outcome; write no files',
    takes: { '<files...>': 'one keepalived.conf per node' },
    options: { 'Options:': strict, ...commonOptionGroups },
  },
  diff: {
    does: 'show what a change of the configuration means for the cluster',
    takes: {
      '<old>':
        'the cluster before the change: a keepalived.conf, a directory with one per node, an output directory, or NODE=FILE,NODE=FILE',
      '<new...>':
        'the cluster after the change, in any of the same forms; after an output directory, also the files of all nodes, which get its recorded options',
    },
    options: {
      'Options:': {
        ...defineOutputFormatOption(diffFormats),
        '-r, --recursive':
          'compare all output directories in two directory trees, and report those that are out of date',
        '--texts': 'also show the changed lines of each generated file',
        ...unset,
        ...messages,
      },
      ...commonOptionGroups,
    },
  },
  regenerate: {
    does: 'write all output directories again from their recorded files and options',
    takes: { '[dirs...]': 'where to search for output directories (default: the working directory)' },
    options: {
      'Options:': {
        '--check': 'write nothing, and exit with 1 if a directory is out of date',
        '--overwrite': 'also replace files that you have edited, and keep a copy of each',
        ...unset,
        ...failOnRisk,
        ...messages,
      },
    },
  },
  survey: {
    does: 'find the clusters among many hosts, and show what each migration needs',
    takes: {
      '<paths...>':
        'configuration files, or directories that contain HOST/etc/keepalived/keepalived.conf or HOST.conf for each host',
    },
    options: {
      'Options:': {
        ...defineOutputFormatOption(diffFormats),
        ...pickOptionDefinitionsByName({ ...parsingOptions, ...cluster }, surveyFlags),
      },
    },
  },
  init: {
    does: 'print a draft of kp2pcm.yaml',
    takes: { '<files...>': 'one keepalived.conf per node' },
    options: { 'Options:': { ...parsingOptions, ...messages } },
  },
  verify: {
    does: 'simulate failures and compare Pacemaker with Keepalived',
    takes: { '<files...>': 'the keepalived.conf of every node, or an output directory' },
    options: { 'Options:': scenarios, ...commonOptionGroups },
  },
  rehearse: {
    does: 'migrate throwaway nodes, and compare their failover with that of Keepalived',
    takes: { '[files...]': 'the keepalived.conf of every node, or an output directory' },
    options: { 'Options:': rehearsal, ...commonOptionGroups },
  },
  page: {
    does: 'print an HTML page that shows the cluster and its failovers',
    takes: {
      '[files...]':
        'the files of the nodes, or an output directory; the page contains the files, with the secrets that kp2pcm recognises masked',
    },
    options: { 'Options:': messages, ...commonOptionGroups },
  },
  explain: {
    does: 'explain a message code or a keyword, or list all messages',
    takes: { '[word]': 'a message code (KP101) or a keyword (priority, vrrp_script/weight)' },
    options: { 'Options:': messages },
  },
} as const satisfies Record<
  string,
  {
    does: string;
    takes: Readonly<Record<string, string>>;
    options: Readonly<Record<string, OptionDefinitions>>;
  }
>;

export type CommandName = keyof typeof commandDefinitions;

export const commandNames = Object.keys(commandDefinitions) as CommandName[];

/** Returns the options of a command, in the order of the help. */
export function listCommandOptions(command: CommandName) {
  return Object.entries<OptionDefinitions>(commandDefinitions[command].options).flatMap(([heading, rows]) =>
    Object.entries(rows).map(([flags, row]) => {
      const [meaning, takes] = typeof row === 'string' ? [row] : row;
      return { heading, flags, meaning, takes };
    }),
  );
}

/** Converts the name of an option in `Options` to its name on the command line, without the leading hyphens. */
export function toFlagName(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Parses the value of --unset, such as `quorum-device,fencing`, into the names in `Options`. */
function parseKeptOptionNames(list: string, previous: unknown = []): unknown {
  const toName = (flag: string): string => flag.trim().replace(/^(?:--)?(?:no-)?| .*/g, '');
  const known = new Set(Object.keys({ ...input, ...cluster }).map(toName));
  const names = list.split(',').map(toName);
  if (!names.every((name) => known.has(name)))
    rejectOptionValue(`Allowed choices are ${[...known].join(', ')}.`);
  return [previous, names.map((name) => name.replace(/-(.)/g, (_, letter) => letter.toUpperCase()))].flat();
}

function parseEmitOptionValue(word: string): Options['emit'] {
  const found = Object.entries(filesByEmitValue).find((names) => names.includes(word));
  return found?.[1] ?? rejectOptionValue(`Allowed choices are ${Object.keys(filesByEmitValue).join(', ')}.`);
}

/** Parses a comma-separated list of node names. If the option is repeated, the lists are joined. */
function parseNodeNames(list: string, previous: unknown = []): unknown {
  return [previous, list.split(',').map((name) => name.trim())].flat();
}

function parseHarmlessWord(word: string, previous: unknown = []): unknown {
  if (!/^\P{C}{1,1000}$/u.test(word)) rejectOptionValue('Give one word of a copied file.');
  return [previous, word].flat();
}

/** Parses the value of --events, such as `leave,death`. */
function parseEventKinds(list: string): EventCause[] {
  const words = list === 'none' ? [] : list.split(',').map((word) => word.trim());
  if (words.some((word) => !eventCauses.some((kind) => kind === word)))
    rejectOptionValue(`Allowed choices are ${eventCauses.join(', ')}, separated by commas, or none.`);
  return eventCauses.filter((kind) => words.includes(kind));
}

/** Parses the value of --keepalived into an exact Keepalived release, such as 2.1.5 for `2.1`. */
function parseKeepalivedRelease(text: string): Options['keepalived'] {
  if (text === defaultSeries) return text;
  const choices = `${series.join(', ')}, or a release such as 2.2.7`;
  return releaseNamed(text) ?? rejectOptionValue(`Allowed choices are ${choices}.`);
}

function parseClusterName(name: string): string {
  if (isClusterName(name)) return name;
  return rejectOptionValue(
    'The name must have 1 to 32 letters, digits, underscores or hyphens, and must not begin with a hyphen.',
  );
}

function parseWholeNumber(word: string): number {
  return /^\d{1,9}$/.test(word) ? Number(word) : rejectOptionValue('The value must be a whole number.');
}

function rejectOptionValue(reason: string): never {
  throw new InvalidArgumentError(reason);
}

/** Returns the options without `--keepalived 2.2`, which a translation treats as not given. */
export function omitDefaultSeries<Given extends Pick<Options, 'keepalived'>>({
  keepalived,
  ...others
}: Given) {
  return { ...others, ...(keepalived && keepalived !== defaultSeries && { keepalived }) };
}
