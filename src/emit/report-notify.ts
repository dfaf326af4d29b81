import { groupByKey } from '../../grammar/source/grouped.ts';
import { getPlanResourceIndex } from '../plan/contents.ts';
import type { Fate, Plan, Primitive } from '../plan/plan.ts';

/** For each notify event, the report's description of when the script runs. */
const times: Readonly<Record<string, string>> = {
  master: 'MASTER: the node has taken over the VIPs',
  backup:
    'BACKUP: the VIPs have moved to another node, or the node is ready again after startup, standby or FAULT',
  fault: 'FAULT: the node cannot hold the VIPs because a check or link has failed',
  stop: 'STOP: the node goes into standby or shuts down',
  deleted: 'DELETED: the group has been removed from the cluster',
  any: 'at every state change',
};

/**
 * Returns one table row for each notify script: its instance or sync group, when it runs, and its command. The row
 * names the nodes if the script does not run on all of them.
 */
export function buildNotifyScriptTableRows(plan: Plan) {
  const nodes = plan.nodes.filter(({ file }) => file !== undefined).map(({ name }) => name);
  return getPlanResourceIndex(plan).notifiers.flatMap(({ group, agent }) =>
    Object.entries(times).flatMap(([event, when]) =>
      [...groupByKey(nodes, (node) => describeNotifyCommand(event, node, agent))].flatMap(
        ([command, own]) => {
          const [name = group] = splitAgentParameterForNode(agent.attributes['name'], own[0]);
          const of = own.length === nodes.length ? name : `${name} on ${own.join(', ')}`;
          return command === '' ? [] : [{ of, when, command }];
        },
      ),
    ),
  );
}

/**
 * Returns an example command line for the first generic `notify` script, which runs at every state change. Returns ''
 * if the plan has no such script.
 */
export function buildExampleNotifyCommand(plan: Plan): string {
  for (const { agent } of getPlanResourceIndex(plan).notifiers) {
    const readParameter = (parameter: string) =>
      splitAgentParameterForNode(agent.attributes[parameter], plan.nodes[0]?.name);
    if (readParameter('notify').length === 0) continue;
    const { type = 'INSTANCE' } = agent.attributes;
    // A sync group has no priority, so its scripts get 0 as the priority argument.
    const priority = type === 'GROUP' ? ['0'] : readParameter('priority');
    return [...readParameter('notify'), type, ...readParameter('name'), 'MASTER', ...priority].join(' ');
  }
  return '';
}

/** The states in which a node has given up the VIPs. Keepalived runs only the script of the state that it enters. */
const releasingEvents = ['backup', 'fault', 'stop'];

/**
 * Finds nodes that have some, but not all, of notify_backup, notify_fault and notify_stop. A service that notify_master
 * starts would keep running in the states that have no script. Nodes that lack the same scripts are reported together.
 */
export function findNodesMissingNotifyScripts(plan: Plan) {
  const nodes = plan.nodes.filter(({ file }) => file !== undefined).map(({ name }) => name);
  const formatScriptNames = (events: readonly string[]) =>
    events
      .map(getNotifyParameterName)
      .join(', ')
      .replace(/, (?=\w+$)/, ' and ');
  const { notifiers, locations } = getPlanResourceIndex(plan);
  return notifiers.flatMap(({ group, agent }) => {
    const bans = (locations.get(group) ?? []).filter(({ kind }) => kind === 'avoids');
    const members = nodes.filter((name) => !bans.some(({ node }) => node === name));
    const hasScript = (node: string, event: string) => parseNotifyCommand(node, event, agent).length > 0;
    const isUndoneSomewhere = members.some((node) => releasingEvents.some((event) => hasScript(node, event)));
    const incomplete = members
      .filter((node) => hasScript(node, 'backup') || (hasScript(node, 'master') && isUndoneSomewhere))
      .map((node) => ({
        node,
        lacks: formatScriptNames(releasingEvents.filter((event) => !hasScript(node, event))),
      }))
      .filter(({ lacks }) => lacks !== '');
    return [...groupByKey(incomplete, ({ lacks }) => lacks)].map(([lacks, alike]) => {
      const [name = group] = splitAgentParameterForNode(agent.attributes['name'], alike[0].node);
      const on = alike.length === members.length ? '' : ` on ${alike.map(({ node }) => node).join(', ')}`;
      return { of: `${name}${on}`, lacks };
    });
  });
}

/** True if the translated directive is a notify script, such as `notify` or notify_master. */
export function isNotifyScriptDirective({ path }: Pick<Fate, 'path'>): boolean {
  return /\/notify(?:_(?:master|backup|fault|stop|deleted))?$/.test(path);
}

/**
 * Formats the command line of a notify script, including the arguments that kp2pcm's notify agent appends.
 * Example: `/etc/up.sh 'two words' INSTANCE VI_1 STATE PRIORITY (as root)`.
 */
function describeNotifyCommand(event: string, node: string, { attributes }: Primitive): string {
  const parameter = getNotifyParameterName(event);
  const command = splitAgentParameterForNode(attributes[parameter], node);
  if (command.length === 0) return '';
  const [user] = splitAgentParameterForNode(attributes[`${parameter}_user`] ?? attributes['user'], node);
  const told =
    event === 'any'
      ? [
          attributes['type'] ?? 'INSTANCE',
          ...splitAgentParameterForNode(attributes['name'], node),
          'STATE PRIORITY',
        ]
      : [];
  return [...command, ...told, ...(user === undefined ? [] : [`(as ${user})`])].join(' ');
}

const getNotifyParameterName = (event: string) => (event === 'any' ? 'notify' : `notify_${event}`);

/** Returns the notify script that a resource of the notify agent runs on the given node, for each state change. */
export function listNotifyCommands(node: string, agent: Primitive) {
  return Object.keys(times).map((event) => ({
    id: agent.id,
    event,
    argv: parseNotifyCommand(node, event, agent),
  }));
}

/**
 * Returns the unquoted arguments of a notify script on a node. Only single quotes are handled, which is enough for the
 * commands that kp2pcm recognises.
 */
function parseNotifyCommand(node: string, event: string, { attributes }: Primitive): string[] {
  const words = (attributes[getNotifyParameterName(event)] ?? '').matchAll(/'([^']*)'|(\S+)/g);
  const plain = [...words].map(([, quoted, word = '']) => quoted ?? word);
  return selectParameterValueForNode(plain, node);
}

/**
 * Splits an agent parameter into words and returns the words that apply to a node. The words keep their shell quotes.
 */
function splitAgentParameterForNode(text = '', node = ''): string[] {
  return selectParameterValueForNode(text.match(/(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g) ?? [], node);
}

/**
 * Selects one node's value from a parameter of the notify agent. The parameter has the form `DEFAULT… @node1 WORDS…
 * @node2 WORDS…`. A literal leading `@` is written as `@@`.
 */
function selectParameterValueForNode(words: readonly string[], node: string): string[] {
  const own = words.slice(words.indexOf(`@${node}`) + 1);
  const next = own.findIndex((word) => /^@(?!@)/.test(word));
  return (next < 0 ? own : own.slice(0, next)).map((word) => word.replace(/^(['"]?)@@/, '$1@'));
}
