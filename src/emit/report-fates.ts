import { placeKey } from '../../grammar/source/diagnostic.ts';
import { entryIn, groupedBy } from '../../grammar/source/grouped.ts';
import { contentsOf } from '../plan/contents.ts';
import {
  type Constraint,
  type Fate,
  type FateKind,
  fateKinds,
  lineOf,
  type Origin,
  type Place,
  type Plan,
  type Primitive,
} from '../plan/plan.ts';

/** How many directives have which fate; fates without any are left out. */
export function countFates({ fates }: Pick<Plan, 'fates'>): ReadonlyMap<FateKind, number> {
  const counts = fateKinds.map((kind) => [kind, fates.filter(({ fate }) => fate === kind).length] as const);
  return new Map(counts.filter(([, count]) => count > 0));
}

/** `41 directives: 30 exact, 2 approximate, 9 not-needed`. */
export function fatesInWords(plan: Pick<Plan, 'fates'>): string {
  const total = plan.fates.length;
  const parts = [...countFates(plan)].map(([kind, count]) => `${count} ${kind}`);
  return `${total} directive${total === 1 ? '' : 's'}${parts.length > 0 ? `: ${parts.join(', ')}` : ''}`;
}

/** How many examples are listed; plan.json has all. */
const listedDirectives = 6;

/** The directives of one fate, those with the same reason and workaround together, in the order of the plan; each path once. */
export function groupFates(fates: readonly Fate[], kind: FateKind) {
  const own = fates.filter(({ fate }) => fate === kind);
  const groups = groupedBy(own, ({ reason, wayOut }) => JSON.stringify([reason, wayOut]));
  return [...groups.values()].map((members) => {
    const [{ reason, wayOut = '' }] = members;
    const directives = [...groupedBy(members, ({ path }) => path)].map(([path, places]) => ({
      path,
      places: filesInWords(places),
    }));
    return {
      reason,
      /** Empty where nothing is lost. */
      wayOut,
      directives: directives.slice(0, listedDirectives),
      /** How many more there are than are listed. */
      moreCount: Math.max(0, directives.length - listedDirectives),
    };
  });
}

/** An include line without a file: Keepalived had one on the nodes, or went on without it. */
export function isMissingInclude({ rule, fate, path }: Fate): boolean {
  return rule === 'reader' && fate === 'ignored' && path.startsWith('include');
}

/** Manual fates that no manual step covers: each directive is listed once. */
export function manualFatesWithoutStep({ fates, manualSteps }: Pick<Plan, 'fates' | 'manualSteps'>): Fate[] {
  const told = new Set(manualSteps.flatMap(({ from }) => from.map(lineOf)));
  return fates.filter((fate) => fate.fate === 'manual' && !told.has(lineOf(fate)));
}

/** `lb1.conf:3, lb2.conf:4`, each place once. */
export function placesInWords(places: readonly Place[]): string {
  const named = [...new Set(places.map(lineOf))];
  const more = named.length - listedDirectives;
  return named.slice(0, listedDirectives).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** Everything approximate in the plan, grouped by its reason, without what is already listed with its directives. */
export function reportApproximations(plan: Plan) {
  const told = new Set(plan.fates.flatMap((fate) => (fate.fate === 'approximate' ? [placeKey(fate)] : [])));
  const isTold = ({ from }: Origin) => from.length > 0 && from.every((place) => told.has(placeKey(place)));
  const found = originsOf(plan).filter(([, origin]) => origin.fidelity === 'approximate' && !isTold(origin));
  return [...groupedBy(found, ([, { why }]) => why)].map(([why, all]) => ({
    why,
    elements: all.map(([name, { from }]) => ({ name, places: filesInWords(from) })),
  }));
}

function originsOf({ cluster, properties, resources, constraints }: Plan): [string, Origin][] {
  const { name, token, quorum, fencing } = cluster.origins;
  return [
    ['cluster name', name],
    ['totem token', token],
    ['quorum policy', quorum],
    ['fencing', fencing],
    ...properties.map((property): [string, Origin] => [`property ${property.name}`, property.origin]),
    ...resources.map((resource): [string, Origin] => [`resource ${resource.id}`, resource.origin]),
    ...constraints.map((constraint): [string, Origin] => [nameOf(constraint), constraint.origin]),
  ];
}

function nameOf(constraint: Constraint): string {
  if (constraint.kind === 'avoids') return `${constraint.resource} avoids ${constraint.node}`;
  if (constraint.kind !== 'prefers') return `rule ${constraint.id}`;
  return `${constraint.resource} prefers ${constraint.node} with ${constraint.score}`;
}

/** `lb1.conf, lb2.conf`: a comment more in a file changes nothing in the report; plan.json has the lines. */
export function filesInWords(places: readonly Place[]): string {
  return [...new Set(places.map(({ file }) => file))].join(', ');
}

/** What the agents that set a node attribute look at, by their parameters. */
const watched: Readonly<Record<string, (attributes: Primitive['attributes']) => string>> = {
  'ocf:kp2pcm:track': ({ interface: link, command = '', user }) =>
    link === undefined ? `${command}${user === undefined ? '' : ` (as ${user})`}` : `link of ${link}`,
  'ocf:heartbeat:ethmonitor': ({ interface: link = '' }) => `link of ${link}`,
  'ocf:kp2pcm:preempt-delay': ({ delay = '0' }) =>
    delay === '0' ? 'start without a delay' : `the first ${delay} s after a start or after FAULT`,
  'ocf:kp2pcm:track-file': ({ file = '' }) => `the number in ${file}`,
  'ocf:kp2pcm:track-process': ({ process = '', quorum, quorum_max: most }) =>
    [
      `processes ${process}`,
      ...(quorum ? [`at least ${quorum}`] : []),
      ...(most ? [`at most ${most}`] : []),
    ].join(', '),
  'ocf:pacemaker:ping': ({ host_list: hosts = '' }) => `ping of ${hosts}`,
};

/** The checks of a plan: the agents that set a node attribute, each with the location rules that use it. */
export function reportChecks({ resources, constraints }: Pick<Plan, 'resources' | 'constraints'>) {
  const rules = groupedBy(
    constraints.filter((constraint) => constraint.kind === 'rule' || constraint.kind === 'score-attribute'),
    ({ attribute }) => attribute,
  );
  return resources.flatMap((resource) => {
    const what = resource.kind === 'primitive' && entryIn(watched, resource.agent);
    if (!what) return [];
    const { id, attributes } = resource;
    const own = rules.get(attributes['name'] ?? '') ?? [];
    const effects = own.map(
      ({ resource: group, node, origin }) =>
        `${group}${node === undefined ? '' : ` on ${node}`}: ${origin.why}`,
    );
    return [{ id, what: what(attributes), timing: timingInWords(resource), effects: [...new Set(effects)] }];
  });
}

function timingInWords({ agent, operations, attributes }: Primitive): string {
  const monitor = operations.find(({ name }) => name === 'monitor');
  const consecutive = (name: string, times = '1') => (times === '1' ? '' : `, ${name} ${times}`);
  const { interval, command, fall, rise } = attributes;
  // The process that looks after it hears of a change. Up to 0.2.0 each monitor looked.
  if (agent.startsWith('ocf:kp2pcm:track') && command === undefined && interval === undefined)
    return 'at once';
  const every = interval === undefined ? monitor?.options['interval'] : `${interval}s`;
  return `every ${every ?? '?'}${consecutive('fall', fall)}${consecutive('rise', rise)}`;
}

/** When each runs. */
const times: Readonly<Record<string, string>> = {
  master: 'MASTER: the addresses have come to the node',
  backup: 'BACKUP: they have moved away, or the node is ready again after a start, standby or FAULT',
  fault: 'FAULT: a failed check or link forbids the node to have them',
  stop: 'STOP: the node goes on standby or shuts down',
  deleted: 'DELETED: the group has been removed from the cluster',
  any: 'each change of state',
};

/** The notify scripts of a plan: of which instance or sync group, on which nodes if not on all, when, and how. */
export function reportNotifyScripts(plan: Plan) {
  const nodes = plan.nodes.filter(({ file }) => file !== undefined).map(({ name }) => name);
  return contentsOf(plan).notifiers.flatMap(({ group, agent }) =>
    Object.entries(times).flatMap(([event, when]) =>
      [...groupedBy(nodes, (node) => commandInWords(event, node, agent))].flatMap(([command, own]) => {
        const [name = group] = quotedWordsOn(agent.attributes['name'], own[0]);
        const of = own.length === nodes.length ? name : `${name} on ${own.join(', ')}`;
        return command === '' ? [] : [{ of, when, command }];
      }),
    ),
  );
}

/** A call of the first script that hears every state, as on the first node; empty without one. */
export function exampleCall(plan: Plan): string {
  for (const { agent } of contentsOf(plan).notifiers) {
    const words = (parameter: string) => quotedWordsOn(agent.attributes[parameter], plan.nodes[0]?.name);
    if (words('notify').length === 0) continue;
    const { type = 'INSTANCE' } = agent.attributes;
    // Sync groups have no priority: their scripts hear 0.
    const priority = type === 'GROUP' ? ['0'] : words('priority');
    return [...words('notify'), type, ...words('name'), 'MASTER', ...priority].join(' ');
  }
  return '';
}

/** What notify_backup stops would go on where a node gets STOP or FAULT instead, and nothing runs for that. */
export function reportUnstopped(plan: Plan) {
  return contentsOf(plan).notifiers.flatMap(({ group, agent }) => {
    const missing = plan.nodes.flatMap(({ name, file }) => {
      const runs = (event: string) => file !== undefined && argvOn(name, event, agent).length > 0;
      return runs('backup') ? ['stop', 'fault'].filter((event) => !runs(event)).map(parameterOf) : [];
    });
    return missing.length > 0 ? [{ of: group, lacks: [...new Set(missing)].join(' and ') }] : [];
  });
}

/** Whether a fate is that of a notify script. */
export function isOfNotifyScript({ path }: Pick<Fate, 'path'>): boolean {
  return /\/notify(?:_(?:master|backup|fault|stop|deleted))?$/.test(path);
}

/** `/etc/up.sh 'two words' INSTANCE VI_1 STATE PRIORITY (as root)`: with the arguments that the agent adds. */
function commandInWords(event: string, node: string, { attributes }: Primitive): string {
  const parameter = parameterOf(event);
  const command = quotedWordsOn(attributes[parameter], node);
  if (command.length === 0) return '';
  const [user] = quotedWordsOn(attributes[`${parameter}_user`] ?? attributes['user'], node);
  const told =
    event === 'any'
      ? [attributes['type'] ?? 'INSTANCE', ...quotedWordsOn(attributes['name'], node), 'STATE PRIORITY']
      : [];
  return [...command, ...told, ...(user === undefined ? [] : [`(as ${user})`])].join(' ');
}

const parameterOf = (event: string) => (event === 'any' ? 'notify' : `notify_${event}`);

/** The notify scripts of an agent on a node. */
export function commandsOn(node: string, agent: Primitive) {
  return Object.keys(times).map((event) => ({ id: agent.id, event, argv: argvOn(node, event, agent) }));
}

/** The words of a notify script; recognised commands have only simple quotes. */
function argvOn(node: string, event: string, { attributes }: Primitive): string[] {
  const words = (attributes[parameterOf(event)] ?? '').matchAll(/'([^']*)'|(\S+)/g);
  const plain = [...words].map(([, quoted, word = '']) => quoted ?? word);
  return wordsOn(plain, node);
}

/** The words of a parameter on a node, quoted for sh as they are there. */
function quotedWordsOn(text = '', node = ''): string[] {
  return wordsOn(text.match(/(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g) ?? [], node);
}

/** The first node's words come first, then after each @NODE those of a node with different ones; a word's own @ is doubled. */
function wordsOn(words: readonly string[], node: string): string[] {
  const own = words.slice(words.indexOf(`@${node}`) + 1);
  const next = own.findIndex((word) => /^@(?!@)/.test(word));
  return (next < 0 ? own : own.slice(0, next)).map((word) => word.replace(/^(['"]?)@@/, '$1@'));
}
