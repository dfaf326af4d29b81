import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import {
  checkDestinations,
  findNearestLogins,
  getHostOfDestination,
  listCollectedLogins,
} from '../collect/logins.ts';
import { type CommandResult, failWithUsageError, type Session } from '../session.ts';
import { haveSameShortName } from './host-names.ts';
import type { ScriptToRun } from './script-to-run.ts';

/** A host to log in to. */
export interface Login {
  readonly destination: string;
  /** This is unknown for a host of --login. */
  readonly nameInScript?: string;
  /** The `uname -n` that collect has found. */
  readonly name?: string;
}

export const loginHelp =
  'name the login of each node before the script: kp2pcm run --login USER@HOST --login … SCRIPT';

export const refuseLogins = (summary: string, help = loginHelp): CommandResult =>
  failWithUsageError(commandLineFindings.wrongUse, { summary, help });

/** Returns the logins of the nodes, followed by that of the quorum device. */
export function chooseLogins(script: ScriptToRun, session: Session): Login[] | CommandResult {
  const { login, deviceLogin } = session.options;
  const logins =
    login?.map((destination): Login => ({ destination })) ?? findCollectedLogins(script, session);
  if (!Array.isArray(logins) || deviceLogin === undefined) return logins;
  if (script.device === undefined)
    return refuseLogins(
      'the script does not use a quorum device',
      'leave out --device-login, or translate with --quorum-device HOST',
    );
  const all = [...logins, { destination: deviceLogin, nameInScript: script.device }];
  return checkDestinations(all.map(({ destination }) => destination)) ?? all;
}

function findCollectedLogins({ nodes, path }: ScriptToRun, { io }: Session): Login[] | CommandResult {
  if (nodes === undefined || path === undefined)
    return refuseLogins('the script does not have the names of its nodes');
  const collected = listCollectedLogins(path, io);
  const logins: Login[] = [];
  for (const node of nodes) {
    const found = findNearestLogins(node, path, collected);
    if (found.length > 1)
      return refuseLogins(
        `${node} was collected as ${found.map(({ destination }) => destination).join(' and as ')}`,
      );
    logins.push({ destination: node, ...found[0], nameInScript: node });
  }
  return logins;
}

/**
 * True if a login leads to one of the script's nodes. --login can also name the quorum device, as the last one.
 * @param name The host's `uname -n`.
 */
export function isLoginOfNode(
  script: ScriptToRun,
  logins: readonly Login[],
  login: Login,
  name: string,
): boolean {
  const { nodes, nodeCount = logins.length, device } = script;
  if (login.nameInScript !== undefined) return login.nameInScript !== device;
  const names = [name, getHostOfDestination(login.destination)];
  if (logins.indexOf(login) >= nodeCount || names.some((one) => one === device)) return false;
  return nodes?.some((node) => names.some((one) => haveSameShortName(node, one))) ?? true;
}
