import { dirname } from 'node:path';
import { quoteText } from '../../shell/quote-text.ts';
import type { Session } from '../session.ts';
import type { CarriedScript } from './carried-script.ts';

const defaultWorkDirectory = '/var/lib/kp2pcm/cluster';

/**
 * Returns the variables from which the scripts build the commands that they advise. These work on the workstation.
 * @param nodeLogins The destinations of all nodes, including those that are down.
 * @param destinationByName The destination for each name that the script may use.
 */
export function describeWorkstationCommands(
  script: CarriedScript,
  nodeLogins: readonly string[],
  destinationByName: readonly (readonly [string, string])[],
  { words: [given = ''], options, io: { env } }: Session,
): Record<string, string> {
  const run = `kp2pcm run${nodeLogins.map((destination) => ` --login ${quoteText(destination)}`).join('')}`;
  const directory = dirname(given) === '.' ? '' : quoteText(`${dirname(given)}/`);
  // A migrate.sh from standard output has no check.sh beside it, but puts one on the nodes. A plain one does not.
  const isLocal = script.path !== undefined && (script.hasSiblings || script.isPlain);
  const stored = quoteText(`${env['KP_WORK_DIR'] || defaultWorkDirectory}/scripts/`);
  const ssh = (env['KP_SSH']?.trim() || 'ssh').split(/\s+/).map(quoteText).join(' ');
  return {
    KP_RUN: isLocal ? `${options.login ? run : 'kp2pcm run'} ${directory}` : `${run} --on-node ${stored}`,
    KP_RUN_ON_NODE: `${run} --on-node`,
    KP_LOGINS: destinationByName
      .map(([name, destination]) => `${name} ${ssh} -t ${quoteText(destination)}`)
      .join('\n'),
  };
}
