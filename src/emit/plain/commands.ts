import type { Plan } from '../../plan/plan.ts';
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
  const viewOfStep = (step: ScriptCommand['step'], adapt: (words: CommandWord[]) => CommandWord[]) =>
    commands
      .filter((command) => command.step === step)
      .map((command) => ({
        comments: wrapText(explainCommand(command), lineWidth - '# '.length),
        lines: wrapWords(adapt(insertSecretVariables(plan, command.words))),
      }));
  return {
    clusterCommands: viewOfStep('cluster', adaptClusterCommand),
    planCommands: viewOfStep('configure', applyToFile),
  };
}

function explainCommand({ words, why, from }: ScriptCommand): string {
  // This command has the origin of its group, whose reason already stands above the command before it.
  const isGroupSettings = argvOf(words).join(' ').startsWith('pcs resource meta ');
  const reason = isGroupSettings ? 'when the group stays on a node, and when failures move it' : why;
  return visibleLine(from.length > 0 ? `${reason} (${placesInWords(from)})` : reason);
}

/** Name and token are written out, because the plain script has no variables for them. The cluster also starts. */
function adaptClusterCommand(words: CommandWord[]): CommandWord[] {
  const isNodeName = (word: CommandWord) => typeof word !== 'string' && word.variable.startsWith('NODE');
  const written = words.flatMap((word) => (isNodeName(word) ? [word] : argvOf([word])));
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
