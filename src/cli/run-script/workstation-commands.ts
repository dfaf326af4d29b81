import { dirname } from 'node:path';
import { defaultWorkDirectory } from '../../plan/work-directory.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { listSshWords } from '../collect/remote-shell.ts';
import type { Session } from '../session.ts';
import type { RelayConnection } from './relay-connection.ts';
import type { ScriptToRun } from './script-to-run.ts';

/**
 * Returns the variables from which the scripts build the commands that they advise. These work on the workstation.
 * @param nodeLogins The destinations of all nodes, including those that are down.
 * @param hosts The index in `relays` for each name that the script may use.
 */
export function describeWorkstationCommands(
  script: ScriptToRun,
  nodeLogins: readonly string[],
  relays: readonly RelayConnection[],
  hosts: Readonly<Record<string, number>>,
  { words: [given = ''], options, io: { env } }: Session,
): Record<string, string> {
  const run = `kp2pcm run${nodeLogins.map((destination) => ` --login ${quoteText(destination)}`).join('')}`;
  const directory = dirname(given) === '.' ? '' : quoteText(`${dirname(given)}/`);
  // A migrate.sh from standard output has no check.sh beside it, but puts one on the nodes. A plain one does not.
  const isLocal = script.path !== undefined && (script.hasSiblings || script.isPlain);
  const stored = quoteText(`${env['KP_WORK_DIR'] || defaultWorkDirectory}/scripts/`);
  const ssh = listSshWords(env, 'ssh').map(quoteText).join(' ');
  const asRoot = relays.map(
    (one) => `${ssh} -t ${quoteText(one.destination)}${one.shell.usesSudo ? ' sudo' : ''}`,
  );
  return {
    KP_RUN: isLocal ? `${options.login ? run : 'kp2pcm run'} ${directory}` : `${run} --on-node ${stored}`,
    KP_RUN_ON_NODE: `${run} --on-node`,
    KP_LOGINS: Object.entries(hosts)
      .map(([name, index]) => `${name} ${asRoot[index]}`)
      .join('\n'),
  };
}
