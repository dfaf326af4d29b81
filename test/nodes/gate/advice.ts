// Does what check.sh advises, as an administrator would.
import { printLine } from '../prove/watch.ts';
import type { Pair } from './pair.ts';

/**
 * Runs the command that follows a finding in the output of check.sh. That command runs on the node of check.sh,
 * unless the advice names another. Throws if the finding or its command is missing, or if the command fails.
 */
export async function followAdvice(pair: Pair, node: string, stdout: string, finding: RegExp): Promise<void> {
  const text = stdout.split(/\n(?! )/).find((paragraph) => finding.test(paragraph)) ?? '';
  const [, place = node, command] =
    /(?:[Rr]un(?: on (\w+)| there)?|To undo it|To change that|, set): (.*)/.exec(text) ?? [];
  if (!command) throw new Error(`check.sh on ${node} has no command for ${finding}:\n${stdout}`);
  printLine(`        ${place}: ${command}`);
  await pair.cluster.run(place, command);
}
