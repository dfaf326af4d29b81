import { groupByKey } from '../../collections/group-by-key.ts';
import { hideFalseUser } from '../../keepalived/shown-arguments.ts';
import { shellWord } from '../../mapping/script-arguments.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Fate, Plan, Primitive } from '../../plan/plan.ts';
import { createCommandMasker } from '../masked-commands.ts';

/** Maps each kind of notify script (master, backup and so on) to the text in MIGRATION.md that says when it runs. */
const notifyEventDescriptions: Readonly<Record<string, string>> = {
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
  const mask = createCommandMasker(plan);
  return getResourceLookupTables(plan).notifiers.flatMap(({ group, agent }) =>
    Object.entries(notifyEventDescriptions).flatMap(([event, when]) =>
      [...groupByKey(nodes, (node) => describeNotifyCommand(event, node, agent, mask))].flatMap(
        ([command, commandNodes]) => {
          const [name = group] = getNotifyAgentSettingForNode(agent.attributes['name'], commandNodes[0]);
          const of = commandNodes.length === nodes.length ? name : `${name} on ${commandNodes.join(', ')}`;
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
  for (const { agent } of getResourceLookupTables(plan).notifiers) {
    const readParameter = (parameter: string) =>
      getNotifyAgentSettingForNode(agent.attributes[parameter], plan.nodes[0]?.name);
    if (readParameter('notify').length === 0) continue;
    const { type = 'INSTANCE' } = agent.attributes;
    // A sync group has no priority, so its scripts get 0 as the priority argument.
    const priority = type === 'GROUP' ? ['0'] : readParameter('priority');
    const command = createCommandMasker(plan)(readParameter('notify').join(' '));
    return [command, type, ...readParameter('name'), 'MASTER', ...priority].join(' ');
  }
  return '';
}

/** The notify events on which a node gives up its VIPs. They run notify_backup, notify_fault and notify_stop. */
const releasingEvents = ['backup', 'fault', 'stop'];

/**
 * Finds nodes that have only some of the three scripts notify_backup, notify_fault and notify_stop. This is a risk: if
 * the node enters a state that has no script, nothing stops the services that notify_master started. Nodes that lack
 * the same scripts share one item of the result.
 */
export function findNodesMissingNotifyScripts(plan: Plan) {
  const nodes = plan.nodes.filter(({ file }) => file !== undefined).map(({ name }) => name);
  const formatScriptNames = (events: readonly string[]) =>
    events
      .map(getNotifyParameterName)
      .join(', ')
      .replace(/, (?=\w+$)/, ' and ');
  const { notifiers, locations } = getResourceLookupTables(plan);
  return notifiers.flatMap(({ group, agent }) => {
    const bans = (locations.get(group) ?? []).filter(({ kind }) => kind === 'avoids');
    const members = nodes.filter((name) => !bans.some(({ node }) => node === name));
    const hasScript = (node: string, event: string) => parseNotifyCommand(node, event, agent).length > 0;
    const hasAnyReleaseScript = members.some((node) =>
      releasingEvents.some((event) => hasScript(node, event)),
    );
    const incomplete = members
      .filter((node) => hasScript(node, 'backup') || (hasScript(node, 'master') && hasAnyReleaseScript))
      .map((node) => ({
        node,
        lacks: formatScriptNames(releasingEvents.filter((event) => !hasScript(node, event))),
      }))
      .filter(({ lacks }) => lacks !== '');
    return [...groupByKey(incomplete, ({ lacks }) => lacks)].map(([lacks, affectedNodes]) => {
      const [name = group] = getNotifyAgentSettingForNode(agent.attributes['name'], affectedNodes[0].node);
      const on =
        affectedNodes.length === members.length
          ? ''
          : ` on ${affectedNodes.map(({ node }) => node).join(', ')}`;
      return { of: `${name}${on}`, lacks };
    });
  });
}

/** True if a keepalived.conf directive defines a notify script, such as `notify` or `notify_master`. */
export function isNotifyScriptDirective({ path }: Pick<Fate, 'path'>): boolean {
  return /\/notify(?:_(?:master|backup|fault|stop|deleted))?$/.test(path);
}

/**
 * Formats the command line of a notify script, including the arguments that kp2pcm's notify agent appends.
 * Example: `/etc/up.sh 'two words' INSTANCE VI_1 STATE PRIORITY (as root)`.
 */
function describeNotifyCommand(
  event: string,
  node: string,
  { attributes }: Primitive,
  mask: (command: string) => string,
): string {
  const parameter = getNotifyParameterName(event);
  const command = getNotifyAgentSettingForNode(attributes[parameter], node);
  if (command.length === 0) return '';
  const [user] = getNotifyAgentSettingForNode(attributes[`${parameter}_user`] ?? attributes['user'], node);
  const name = getNotifyAgentSettingForNode(attributes['name'], node);
  const type = attributes['type'] ?? 'INSTANCE';
  const appendedArguments = event === 'any' ? [type, ...name, 'STATE PRIORITY'] : [];
  return [
    mask(command.join(' ')),
    ...appendedArguments,
    ...(user === undefined ? [] : [`(as ${hideFalseUser(user)})`]),
  ].join(' ');
}

const getNotifyParameterName = (event: string) => (event === 'any' ? 'notify' : `notify_${event}`);

/**
 * Lists the notify script of each event (master, backup and so on) for one node. The commands are read from the
 * parameters of an ocf:kp2pcm:notify resource. If an event has no script, its `argv` is empty.
 */
export function listNotifyCommands(node: string, agent: Primitive) {
  return Object.keys(notifyEventDescriptions).map((event) => ({
    id: agent.id,
    event,
    argv: parseNotifyCommand(node, event, agent),
  }));
}

/**
 * Returns the command that a node runs for a notify event, split into arguments and without quotes. Only single quotes
 * are understood. That is enough for the simple commands that kp2pcm looks for, such as `systemctl start haproxy`.
 */
function parseNotifyCommand(node: string, event: string, { attributes }: Primitive): string[] {
  const words = (attributes[getNotifyParameterName(event)] ?? '').matchAll(/'([^']*)'|(\S+)/g);
  const unquotedWords = [...words].map(([, quoted, word = '']) => quoted ?? word);
  return selectParameterValueForNode(unquotedWords, node);
}

/**
 * Splits a parameter of the ocf:kp2pcm:notify agent into shell words, and returns the words that apply to the given
 * node. Quotes are not removed, so the words can be joined into a shell command again.
 */
function getNotifyAgentSettingForNode(text = '', node = ''): string[] {
  return selectParameterValueForNode(text.match(shellWord) ?? [], node);
}

/**
 * Returns the part of an ocf:kp2pcm:notify parameter that applies to one node.
 * In such a parameter, `@NODE` starts the value for that node. For example, `up.sh @lb2 other.sh` means `other.sh` on
 * lb2, and `up.sh` on all other nodes. A leading `@@` is the escape for a literal `@`.
 */
function selectParameterValueForNode(words: readonly string[], node: string): string[] {
  const remainingWords = words.slice(words.indexOf(`@${node}`) + 1);
  const next = remainingWords.findIndex((word) => /^@(?!@)/.test(word));
  return (next < 0 ? remainingWords : remainingWords.slice(0, next)).map((word) =>
    word.replace(/^(['"]?)@@/, '$1@'),
  );
}
