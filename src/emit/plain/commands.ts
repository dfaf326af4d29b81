import { buildDefaultClusterName } from '../../plan/cluster-name.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Place, Plan } from '../../plan/plan.ts';
import type { PcsDialect } from '../../plan/translate-options.ts';
import { wrapText } from '../../text/wrap-text.ts';
import {
  buildPcsCommandsForAnyAgentRelease,
  explainForcedParameters,
} from '../commands/release-parameters.ts';
import { replaceSecretsWithVariables } from '../commands/secret-variables.ts';
import {
  type CommandWord,
  formatReasonWithConfigLines,
  quoteWord,
  replaceVariablesWithDefaults,
  type ScriptCommand,
} from '../commands/words.ts';
import { copyScriptPart } from './copied-functions.ts';

const lineWidth = 120;

/**
 * Formats the pcs commands of a plan for the migrate.sh that `--plain` generates. Each command gets a
 * comment that says why it is needed and which lines of keepalived.conf it comes from.
 */
export function formatPcsCommandsWithComments(plan: Plan, pcs: PcsDialect) {
  const commands = buildPcsCommandsForAnyAgentRelease(plan, pcs);
  // By default, the cluster name is built from the node names. keepalived.conf does not always show a node's name, so
  // kp2pcm may have to guess it. In that case, migrate.sh must build the cluster name at run time, when the real node
  // names are known.
  const namesCluster =
    plan.nodes.some(({ variable }) => variable) && plan.cluster.name === buildDefaultClusterName(plan.nodes);
  const layOutStep = (
    step: ScriptCommand['step'],
    adapt: (words: CommandWord[]) => CommandWord[],
    subject?: ScriptCommand['subject'],
  ) =>
    commands
      .filter((command) => command.step === step && command.subject === subject)
      .map((command, index, all) => ({
        comments: wrapText(
          formatCommandComment(command, findSourceLinesOfCommand(plan, command, all[index + 1])),
          lineWidth - '# '.length,
        ),
        lines: wrapShellArguments(adapt(replaceSecretsWithVariables(plan, command.words))),
      }));
  return {
    clusterCommands: layOutStep('cluster', (words) =>
      replaceShellVariablesInPcsSetupCommand(words, namesCluster),
    ),
    namesCluster,
    clusterNameWord: namesCluster
      ? { variable: 'CLUSTER_NAME', value: plan.cluster.name, suffix: '' }
      : plan.cluster.name,
    quorumDevice: plan.cluster.quorumDevice?.host ?? null,
    deviceLoginCode: copyScriptPart('quorum-device-login'),
    // The first command is the login. The template has its own line for it, which passes on the password from step 1.
    deviceCommands: layOutStep('cluster', (words) => ['quietly', ...words], 'quorum-device').slice(1),
    forceComment: explainForcedParameters(plan).flatMap((text) => wrapText(text, lineWidth - '# '.length)),
    planCommands: layOutStep('configure', addCibFileOptionToCommand),
  };
}

/**
 * Returns the lines of keepalived.conf that a pcs command comes from, so that a comment in the script can cite them.
 */
function findSourceLinesOfCommand(
  plan: Plan,
  { words, from }: ScriptCommand,
  nextCommand: ScriptCommand | undefined,
): readonly Place[] {
  if (from.length > 0) return from;
  const [, noun, verb, resource = ''] = replaceVariablesWithDefaults(words);
  // A resource that monitors a network link has no source lines in keepalived.conf. Use the source lines of the link's
  // location rule instead, which is the next pcs command.
  if (noun === 'resource' && verb === 'create') return nextCommand?.from ?? [];
  // If this command adds a location rule for a resource group, cite the lines of keepalived.conf that the group was
  // translated from.
  return verb === 'location' ? (getResourceLookupTables(plan).byId.get(resource)?.origin.from ?? []) : [];
}

function formatCommandComment({ words, why }: ScriptCommand, from: readonly Place[]): string {
  // In the generated script, each pcs command has a comment that explains it. By default, `pcs resource group add` and
  // the following `pcs resource meta` would get the same comment. To avoid the repetition, give `pcs resource meta` a
  // different text.
  const isGroupSettings = replaceVariablesWithDefaults(words).join(' ').startsWith('pcs resource meta ');
  const reason = isGroupSettings ? 'these settings control failback, and how failures move the group' : why;
  return formatReasonWithConfigLines({ why: reason, from });
}

/**
 * Adapts the command `pcs host auth` or `pcs cluster setup` for the migrate.sh that `--plain` generates.
 * That script does not define shell variables such as TOKEN, so their values are written directly into the command.
 * `pcs cluster setup` also gets the option --start, so that it starts the new cluster.
 */
function replaceShellVariablesInPcsSetupCommand(
  words: CommandWord[],
  keepsClusterNameVariable: boolean,
): CommandWord[] {
  const isKept = (word: CommandWord) =>
    typeof word !== 'string' &&
    (word.variable === 'CLUSTER_NAME' ? keepsClusterNameVariable : word.variable.startsWith('NODE'));
  const inlinedWords = words.flatMap((word) =>
    isKept(word) ? [word] : replaceVariablesWithDefaults([word]),
  );
  return words[2] === 'setup'
    ? ['quietly', ...inlinedWords, '--start', '--wait=120']
    : ['with_password', ...inlinedWords];
}

function addCibFileOptionToCommand([program = '', ...rest]: CommandWord[]): CommandWord[] {
  return program === 'pcs' ? [program, '-f', 'new.xml', ...rest] : ['CIB_file=new.xml', program, ...rest];
}

/**
 * Splits arguments into lines that leave room for indentation and a backslash. `usedColumns` is the number of columns
 * already used on the first line.
 */
export function wrapShellArguments(words: readonly CommandWord[], usedColumns = 0): CommandWord[][] {
  const width = lineWidth - 3;
  const lines: CommandWord[][] = [[]];
  let room = width - usedColumns;
  for (const [index, word] of words.entries()) {
    const wordWidth = quoteWord(word).length + 1;
    // An operation such as `op monitor interval=10s` is kept on one line, because that is easier to read.
    const unbreakableWidth =
      word === 'op'
        ? words
            .slice(index, index + 4)
            .map(quoteWord)
            .join(' ').length + 1
        : wordWidth;
    if (index > 0 && unbreakableWidth > room) {
      lines.push([]);
      room = width;
    }
    lines.at(-1)?.push(word);
    room -= wordWidth;
  }
  return lines;
}
