import { groupedBy } from '../../grammar/source/grouped.ts';
import { contentsOf } from '../plan/contents.ts';
import type { Fate, Plan, Primitive } from '../plan/plan.ts';

/** When each runs. */
const times: Readonly<Record<string, string>> = {
  master: 'MASTER: the node has taken over the VIPs',
  backup:
    'BACKUP: the VIPs have moved to another node, or the node is ready again after startup, standby or FAULT',
  fault: 'FAULT: the node cannot hold the VIPs because a check or link has failed',
  stop: 'STOP: the node goes into standby or shuts down',
  deleted: 'DELETED: the group has been removed from the cluster',
  any: 'at every state change',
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

/** The states in which a node has given up the VIPs. Keepalived runs only the script of the state that it enters. */
const releasingEvents = ['backup', 'fault', 'stop'];

/**
 * Nodes that undo notify_master in some states but not in all, or not at all although another node does. A service would keep
 * running in the other states. Nodes that lack the same scripts share an entry.
 */
export function reportUnstopped(plan: Plan) {
  const nodes = plan.nodes.filter(({ file }) => file !== undefined).map(({ name }) => name);
  const listOf = (events: readonly string[]) =>
    events
      .map(parameterOf)
      .join(', ')
      .replace(/, (?=\w+$)/, ' and ');
  const { notifiers, locations } = contentsOf(plan);
  return notifiers.flatMap(({ group, agent }) => {
    const bans = (locations.get(group) ?? []).filter(({ kind }) => kind === 'avoids');
    const members = nodes.filter((name) => !bans.some(({ node }) => node === name));
    const runs = (node: string, event: string) => argvOn(node, event, agent).length > 0;
    const isUndoneSomewhere = members.some((node) => releasingEvents.some((event) => runs(node, event)));
    const incomplete = members
      .filter((node) => runs(node, 'backup') || (runs(node, 'master') && isUndoneSomewhere))
      .map((node) => ({ node, lacks: listOf(releasingEvents.filter((event) => !runs(node, event))) }))
      .filter(({ lacks }) => lacks !== '');
    return [...groupedBy(incomplete, ({ lacks }) => lacks)].map(([lacks, alike]) => {
      const [name = group] = quotedWordsOn(agent.attributes['name'], alike[0].node);
      const on = alike.length === members.length ? '' : ` on ${alike.map(({ node }) => node).join(', ')}`;
      return { of: `${name}${on}`, lacks };
    });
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
