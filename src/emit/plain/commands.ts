import { nameAfterNodes } from '../../plan/cluster-name.ts';
import { contentsOf } from '../../plan/contents.ts';
import type { Place, Plan } from '../../plan/plan.ts';
import { visibleLine } from '../../shell/quote-text.ts';
import type { PcsDialect } from '../../translation.ts';
import { argvOf, type CommandWord, quoteWord, type ScriptCommand } from '../command-words.ts';
import { layOutCommands } from '../commands.ts';
import { wrapText } from '../escaped-text.ts';
import { placesInWords } from '../report-fates.ts';
import { insertSecretVariables } from '../secret-variables.ts';

const lineWidth = 120;

/** The plan's commands as the plain migrate.sh runs them, each below a comment with its reason and its origin. */
export function layOutPlainCommands(plan: Plan, pcs: PcsDialect) {
  const commands = layOutCommands(plan, pcs);
  // The real node names are known only when the script runs.
  const namesCluster =
    plan.nodes.some(({ variable }) => variable) && plan.cluster.name === nameAfterNodes(plan.nodes);
  const viewOfStep = (step: ScriptCommand['step'], adapt: (words: CommandWord[]) => CommandWord[]) =>
    commands
      .filter((command) => command.step === step)
      .map((command, index, all) => ({
        comments: wrapText(
          explainCommand(command, findPlaces(plan, command, all[index + 1])),
          lineWidth - '# '.length,
        ),
        lines: wrapWords(adapt(insertSecretVariables(plan, command.words))),
      }));
  return {
    clusterCommands: viewOfStep('cluster', (words) => adaptClusterCommand(words, namesCluster)),
    namesCluster,
    planCommands: viewOfStep('configure', applyToFile),
  };
}

/** The lines that a command comes from. A link monitor has those of its rule, and a rule without any those of its group. */
function findPlaces(
  plan: Plan,
  { words, from }: ScriptCommand,
  next: ScriptCommand | undefined,
): readonly Place[] {
  if (from.length > 0) return from;
  const [, noun, verb, resource = ''] = argvOf(words);
  if (noun === 'resource' && verb === 'create') return next?.from ?? [];
  return verb === 'location' ? (contentsOf(plan).byId.get(resource)?.origin.from ?? []) : [];
}

function explainCommand({ words, why }: ScriptCommand, from: readonly Place[]): string {
  // This command has the origin of its group, whose reason already stands above the command before it.
  const isGroupSettings = argvOf(words).join(' ').startsWith('pcs resource meta ');
  const reason = isGroupSettings ? 'these settings control failback, and how failures move the group' : why;
  return visibleLine(from.length > 0 ? `${reason} (${placesInWords(from)})` : reason);
}

/** Writes out the values for which the plain script has no variable, such as the token. The cluster also starts. */
function adaptClusterCommand(words: CommandWord[], namesCluster: boolean): CommandWord[] {
  const isKept = (word: CommandWord) =>
    typeof word !== 'string' &&
    (word.variable === 'CLUSTER_NAME' ? namesCluster : word.variable.startsWith('NODE'));
  const written = words.flatMap((word) => (isKept(word) ? [word] : argvOf([word])));
  return words[2] === 'setup' ? [...written, '--start', '--wait=120'] : written;
}

function applyToFile([program = '', ...rest]: CommandWord[]): CommandWord[] {
  return program === 'pcs' ? [program, '-f', 'new.xml', ...rest] : ['CIB_file=new.xml', program, ...rest];
}

/** Breaks words into lines that leave room for an indentation and a backslash. `taken` is used up on the first line. */
export function wrapWords(words: readonly CommandWord[], taken = 0): CommandWord[][] {
  const width = lineWidth - 3;
  const lines: CommandWord[][] = [[]];
  let room = width - taken;
  for (const [index, word] of words.entries()) {
    const needed = quoteWord(word).length + 1;
    // `op monitor interval=10s` is easier to read in one piece.
    const together =
      word === 'op'
        ? words
            .slice(index, index + 4)
            .map(quoteWord)
            .join(' ').length + 1
        : needed;
    if (index > 0 && together > room) {
      lines.push([]);
      room = width;
    }
    lines.at(-1)?.push(word);
    room -= needed;
  }
  return lines;
}
