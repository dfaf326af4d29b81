import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { groupedBy } from '../../grammar/source/grouped.ts';
import { releasesAlike } from '../../grammar/source/release.ts';
import { agentText } from '../../templates/agents/index.ts';
import { type PartName, scriptParts } from '../../templates/scripts/index.ts';
import { contentsOf } from '../plan/contents.ts';
import { secondsInWords } from '../plan/failover-time.ts';
import type { AttributeRule, Plan, PlanFile } from '../plan/plan.ts';
import { visibleJson, visibleLine } from '../shell/quote-text.ts';
import type { Artefact, PcsDialect } from '../translation.ts';
import { describeBuild, thisBuild } from './build-identity.ts';
import { breakCommand, type CommandWord, isLiteral, nodeWords, type ScriptCommand } from './command-words.ts';
import { layOutCommands } from './commands.ts';
import { wrapText } from './escaped-text.ts';
import { renderTemplate } from './render.ts';
import { explainQuorum } from './report-quorum.ts';

/** Programs that an agent needs, and packages besides those of every cluster: of Debian 12 and 13, and of Fedora and its relatives. */
interface Requirement {
  readonly programs: readonly string[];
  readonly debian?: string;
  readonly fedora?: string;
}

const requirements: Readonly<Record<string, Requirement>> = {
  'ocf:kp2pcm:no-accept': { programs: ['nft'], debian: 'nftables', fedora: 'nftables' },
  // Without them it reports itself as not installed.
  'ocf:heartbeat:ethmonitor': {
    programs: ['arping', 'bc'],
    debian: 'iputils-arping bc',
    fedora: 'iputils bc',
  },
  'ocf:heartbeat:ldirectord': {
    programs: ['ldirectord', 'ipvsadm'],
    debian: 'ldirectord',
    fedora: 'ldirectord',
  },
  'ocf:heartbeat:nfsnotify': {
    programs: ['killall', 'pgrep', 'sm-notify'],
    debian: 'psmisc nfs-common',
    fedora: 'psmisc nfs-utils',
  },
  'ocf:pacemaker:ping': { programs: ['ping'], debian: 'iputils-ping' },
  'stonith:fence_xvm': { programs: ['fence_xvm'], debian: 'fence-virt', fedora: 'fence-virt' },
};

/** fence-agents-all leaves them out in one release or another. */
const packagedAlone = /^stonith:fence_(aws|azure_arm|gce|virsh)$/;

function requirementOf(agent: string): Requirement {
  const [, device] = /^stonith:(fence_.*)$/.exec(agent) ?? [];
  const [, alone = 'all'] = packagedAlone.exec(agent) ?? [];
  const fencing = { debian: 'fence-agents', fedora: `fence-agents-${alone.replaceAll('_', '-')}` };
  const known = requirements[agent] ?? (device ? { programs: [device], ...fencing } : { programs: [] });
  // Those of kp2pcm are installed by migrate.sh.
  return /^ocf:(?!kp2pcm:)/.test(agent) ? { ...known, programs: [agent, ...known.programs] } : known;
}

/** What the nodes must have for these agents, as calls of functions that templates/scripts/plan.sh has. */
export function requiredBy(agents: readonly string[]): string[][] {
  const all = [...new Set(agents)].sort().map(requirementOf);
  const packages = (system: 'debian' | 'fedora') =>
    all.flatMap((requirement) => requirement[system]?.split(' ') ?? []);
  const calls = {
    requires: all.flatMap(({ programs }) => programs),
    debian_has: packages('debian'),
    fedora_has: packages('fedora'),
  };
  return Object.entries(calls).flatMap(([name, words]) =>
    words.length > 0 ? [[name, ...new Set(words)]] : [],
  );
}

/** What the places of groups depend on: attributes that agents set, and services that run on several nodes. */
export function watchedBy(plan: Plan): string[][] {
  const { setting, clones } = contentsOf(plan);
  const attributes = plan.constraints.flatMap((rule) => {
    const agent = 'attribute' in rule ? setting.get(rule.attribute)?.at(-1) : undefined;
    if (!agent || !('attribute' in rule) || agent.agent === 'ocf:kp2pcm:preempt-delay') return [];
    const isNeeded = rule.kind === 'rule' ? rule.score === '-INFINITY' : agent.attributes['weight'] === '0';
    return [{ name: rule.attribute, agent: agent.id, bad: badValue(rule), by: rule.resource, isNeeded }];
  });
  const services = plan.colocations.flatMap(({ resource: by, with: other, score }) => {
    const name = clones.find(({ id }) => id === other)?.of;
    return name === undefined
      ? []
      : [{ name, agent: name, bad: '', by, isNeeded: typeof score === 'string' }];
  });
  const grouped = groupedBy([...attributes, ...services], ({ name }) => name);
  return [...grouped.values()].map((all) => {
    const [{ name, agent, bad }] = all;
    const needing = all.flatMap(({ by, isNeeded }) => (isNeeded ? [by] : []));
    return ['watches', name, agent, bad, ...new Set(needing)];
  });
}

/** The value that speaks against a node. Agents set 0 and 1, or the score itself. */
function badValue(rule: Exclude<AttributeRule, { kind: 'unreported' }>): string {
  if (rule.kind === 'score-attribute') return '-INFINITY';
  const compared = rule.operation === 'lt' ? '0' : rule.value;
  if (rule.score === '-INFINITY' || rule.score < 0) return compared;
  return compared === '0' ? '1' : '0';
}

/** Groups that a node takes back only some time after it has returned, with the longest delay of their nodes. */
function returnDelays(plan: Plan): string[][] {
  return plan.constraints.flatMap((rule) => {
    const agents = (rule.kind === 'rule' && contentsOf(plan).setting.get(rule.attribute)) || [];
    const delays = agents.flatMap(({ agent, attributes }) =>
      agent === 'ocf:kp2pcm:preempt-delay' ? Number(attributes['delay']) : [],
    );
    return delays.length > 0 ? [['returns_after', rule.resource, `${Math.max(...delays)}`]] : [];
  });
}

const width = 112;

/** The first page of the scripts: all that is particular to a plan, as the templates lay it out. */
export function planPage(plan: Plan, pcs: PcsDialect) {
  const { nodes, cluster, files, instances, planId } = plan;
  const word = nodeWords(nodes);
  const commands = layOutCommands(plan, pcs);
  const needs = needsOf(plan);
  const takeoverMs = Math.max(0, ...instances.map(({ failoverMs }) => failoverMs));
  return {
    planId,
    sources: visibleLine(plan.sources.join(', ')),
    decisions: decisionsOf(plan).map((text) => wrapText(visibleLine(`- ${text}`), width, '  ')),
    variables: nodeVariables(plan),
    nodes: nodes.map(({ name }) => word(name)),
    clusterName: cluster.name,
    tokenMs: `${cluster.tokenMs}`,
    failover: secondsInWords(cluster.failoverMs),
    takeoverS: `${Math.ceil(takeoverMs / 1000)}`,
    /** The line of versions whose syntax the commands have; null if all lines take them. */
    pcs: pcs === 'portable' ? null : pcs,
    clusterCommands: viewOf(commands.filter(({ step }) => step === 'cluster')),
    planCommands: viewOf(commands.filter(({ step }) => step === 'configure')),
    needs: needs.map(breakCommand),
    literal: isLiteral([...commands.flatMap(({ words }) => words), ...needs.flat()]),
    /** Files for the nodes: those of the plan, and agents, which are the same for all plans. */
    files: files
      .filter((file) => !isAgent(file))
      .map(({ node, ...file }) => ({
        ...file,
        /** The one node that gets it; null: all do. */
        node: node === undefined ? null : word(node),
        why: visibleLine(file.why),
      })),
  };
}

export function isAgent({ content }: Pick<PlanFile, 'content'>): boolean {
  return Object.values(agentText).some((text) => text === content);
}

/** Commands as lines, each section with its heading. */
export function viewOf(commands: readonly ScriptCommand[]) {
  return commands.map(({ heading, words }, index) => ({
    isFirst: index === 0,
    comments: heading === undefined ? [] : wrapText(visibleLine(heading), width - 2),
    lines: breakCommand(words),
  }));
}

/** Editable variables at the head of the scripts, for names that are assumed. */
export function nodeVariables({ nodes }: Plan) {
  return nodes.flatMap(({ name, variable, file, addresses }) => {
    if (variable === undefined) return [];
    const whose = file === undefined ? 'a node that the given files only mention' : `the node of ${file}`;
    const known = addresses.length > 0 ? `, ${addresses.join(', ')}` : '';
    return [
      {
        name: variable,
        value: name,
        comment: visibleLine(`assumed: what uname -n prints on ${whose}${known}`),
      },
    ];
  });
}

/** What an administrator has to accept or do before the first run, in a line or two each; MIGRATION.md has the rest. */
function decisionsOf(plan: Plan): string[] {
  const { cluster, nodes, manualSteps } = plan;
  const before = manualSteps
    .filter(({ when }) => when === 'before')
    .map(({ title }) => title.replace(/\.$/, ''));
  return [
    ...(before.length > 0 ? [`To do before the migration: ${before.join('; ')}.`] : []),
    cluster.fencing === 'none'
      ? 'Fencing is off, as Keepalived had none: a node that hangs may keep addresses that another one has taken over.'
      : 'Fencing is on: a node that stops responding is fenced before its addresses start elsewhere.',
    explainQuorum(cluster, nodes.length).partition,
  ];
}

/** What the scripts must know of the nodes besides the commands, as calls of functions that templates/scripts/plan.sh has. */
function needsOf(plan: Plan): CommandWord[][] {
  const { release, scripts = [], secrets, balancers = [], nodes } = plan;
  const { addresses, primitives } = contentsOf(plan);
  const word = nodeWords(nodes);
  const alike = release && releasesAlike(release);
  const wanted = groupedBy(scripts, ({ user = '', group = '', access, path }) =>
    JSON.stringify([user, group, access, path]),
  );
  const files = [...wanted.values()].flat();
  const unitsMadeBy = (rule: string) =>
    primitives.flatMap(({ agent, origin }) =>
      origin.rule === rule && agent.startsWith('systemd:') ? [agent.slice('systemd:'.length)] : [],
    );
  const [checked, notified] = [unitsMadeBy('managed-service'), unitsMadeBy('notified-service')];
  return [
    ...(release && alike
      ? [['read_as', release, 'from', alike.from, ...(alike.before ? ['before', alike.before] : [])]]
      : []),
    ...files.map(({ node, user = '', group = '', access, path }) => [
      ...['needs_file', 'on', word(node), 'to', access, path],
      ...(user === '' && group === '' ? [] : ['as', user]),
      ...(group === '' ? [] : [group]),
    ]),
    ...requiredBy(primitives.map(({ agent }) => agent)),
    ...watchedBy(plan),
    ...returnDelays(plan),
    ...(checked.length > 0 ? [['replaces_checks', ...checked]] : []),
    ...(notified.length > 0 ? [['replaces_notify_scripts', ...notified]] : []),
    ...addresses.flatMap(({ resource, leaves }) => (leaves ? [['leaves', resource, leaves]] : [])),
    ...(balancers.length > 0
      ? [['balances', balancers[0]?.keeper ?? '', ...balancers.map(({ node }) => word(node))]]
      : []),
    ...secrets.map(({ placeholder, kind, source }) => ['secret', placeholder, kind, source]),
  ];
}

/** Next to the generated files, for sha256sum: `sha256sum -c kp2pcm.sha256` shows which of them were edited. */
export const checksumsName = 'kp2pcm.sha256';

/** What sha256sum prints of a text. */
export function checksumOf(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text)));
}

/**
 * The file of checksums. Its first line, a comment for sha256sum, has the release that writes the files, and its arguments.
 * The checksum of the script code is a comment of its own, so that 0.2.0 can still read the first line.
 *
 * @param given the arguments, if the same files can be read again
 */
export function checksumsFile(artefacts: readonly Artefact[], given?: readonly string[]): string {
  const words = given === undefined ? '' : ` ${visibleJson(given).replace(/\n */g, '')}`;
  const sums = artefacts.map(({ name, text }) => `${checksumOf(text)}  ${name}\n`);
  return `# kp2pcm ${thisBuild.version}${words}\n# script code ${thisBuild.scriptCode}\n${sums.join('')}`;
}

export const scriptNames = ['migrate.sh', 'backup.sh', 'rollback.sh', 'check.sh'] as const;
type ScriptName = (typeof scriptNames)[number];

/** A file of templates/scripts, the scripts that have it, and when: always, if nothing is said. */
interface Part {
  readonly name: PartName;
  readonly in: readonly ScriptName[];
  readonly when?: (plan: Plan) => boolean;
}

const all = scriptNames;
const running: readonly ScriptName[] = ['migrate.sh', 'rollback.sh', 'check.sh'];
const changing: readonly ScriptName[] = ['migrate.sh', 'rollback.sh'];
const checking: readonly ScriptName[] = ['migrate.sh', 'check.sh'];

const usesAgent = (pattern: RegExp) => (plan: Plan) =>
  contentsOf(plan).primitives.some(({ agent }) => pattern.test(agent));

/** In the order in which they stand in a script. Those of the second half add to lists that the first half has begun. */
const parts: readonly Part[] = [
  { name: 'run', in: all },
  { name: 'nodes', in: all },
  { name: 'notes', in: all },
  { name: 'plan', in: running },
  { name: 'addresses', in: running },
  { name: 'placeholders', in: changing },
  { name: 'keepalived', in: ['migrate.sh', 'rollback.sh', 'backup.sh'] },
  { name: 'pacemaker', in: running },
  { name: 'node-state', in: running },
  { name: 'checklist', in: running },
  { name: 'save', in: ['migrate.sh', 'backup.sh'] },
  { name: 'remove-plan', in: changing },
  { name: 'needs', in: ['migrate.sh'] },
  { name: 'preflight', in: ['migrate.sh'] },
  { name: 'cluster', in: ['migrate.sh'] },
  { name: 'configure', in: ['migrate.sh'] },
  { name: 'merge-plans', in: ['migrate.sh'] },
  { name: 'run-commands', in: ['migrate.sh'] },
  { name: 'change', in: ['migrate.sh'] },
  { name: 'cutover', in: ['migrate.sh'] },
  { name: 'leave-cluster', in: ['rollback.sh'] },
  { name: 'migrate', in: ['migrate.sh'] },
  { name: 'backup', in: ['backup.sh'] },
  { name: 'rollback', in: ['rollback.sh'] },
  { name: 'check', in: ['check.sh'] },
  {
    name: 'node-parameters',
    in: running,
    when: (plan) => contentsOf(plan).primitives.some(({ attributesOnNodes }) => attributesOnNodes),
  },
  { name: 'secrets', in: ['migrate.sh'], when: ({ secrets: some }) => some.length > 0 },
  { name: 'services', in: changing, when: usesAgent(/^systemd:|:(?:Filesystem|nginx|nfsserver)$/) },
  { name: 'followed', in: changing, when: ({ followed = [] }) => followed.length > 0 },
  { name: 'mounts', in: checking, when: (plan) => contentsOf(plan).hasMounts },
  { name: 'adopt-states', in: ['migrate.sh'], when: usesAgent(/^ocf:kp2pcm:notify$/) },
  {
    name: 'virtual-interfaces',
    in: ['migrate.sh'],
    when: (plan) =>
      contentsOf(plan).addresses.some(({ leaves }) => leaves) || usesAgent(/^ocf:kp2pcm:vmac$/)(plan),
  },
  { name: 'balancers', in: running, when: ({ balancers: some = [] }) => some.length > 0 },
  {
    name: 'give-back-network',
    in: ['rollback.sh'],
    when: usesAgent(/^ocf:kp2pcm:(?:notify|fifo|vmac|no-accept)$|^ocf:heartbeat:Route$/),
  },
];

/** The scripts of a plan, all four if not said otherwise, which carry its id and know of each other by it. */
export function emitScripts(
  plan: Plan,
  names: readonly ScriptName[] = scriptNames,
  pcs: PcsDialect = 'portable',
): Artefact[] {
  const page = planPage(plan, pcs);
  const agents = plan.files.filter(isAgent);
  return names.map((name) => {
    const own = parts.filter((part) => part.in.includes(name) && (part.when?.(plan) ?? true));
    const installed = name === 'migrate.sh' ? agents : [];
    const fixed = [
      ...own.map((part) => scriptParts[part.name]),
      ...(installed.length > 0 ? [installing(installed)] : []),
      'collect_node_functions\nmain "$@"\n',
    ].join('\n');
    const titles = [
      ...own.map((part) => part.name),
      ...installed.map(({ path }) => `agent ${path.split('/').at(-1)}`),
    ];
    const view = {
      ...page,
      version: describeBuild(thisBuild),
      parts: wrapText(titles.join(', '), 112),
      sum: sumOf(fixed),
    };
    return { name, text: renderTemplate(name, view) + fixed, executable: true };
  });
}

/** The function that installs the agents, each as it is. */
function installing(agents: readonly PlanFile[]): string {
  const end = 'KP2PCM_END_OF_FILE';
  const files = agents.map(
    ({ path, mode, content }) => `  install_file ${path} ${mode} <<'${end}'\n${content}${end}\n`,
  );
  return `install_agents() {\n${files.join('')}}\n`;
}

const sums = new Map<string, string>();

/** The same few texts for all plans. */
function sumOf(text: string): string {
  const sum = sums.get(text) ?? checksumOf(text);
  sums.set(text, sum);
  return sum;
}
