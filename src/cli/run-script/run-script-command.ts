import { basename } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { collectFindings } from '../../collect/findings.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { checkDestinations, getHostOfDestination } from '../collect/logins.ts';
import { ConnectionError, createRootLogin, type LogIn, type RemoteShell } from '../collect/remote-shell.ts';
import { type CommandResult, exitCodes, failWithUsageError, type Session } from '../session.ts';
import { chooseLogins, isLoginOfNode, type Login, loginHelp, refuseLogins } from './choose-logins.ts';
import { findPausedRun, isResumable, pauseLimitS, runThroughRelays } from './forward-messages.ts';
import { allowAnyDomain, assignHosts, haveSameShortName } from './host-names.ts';
import { RelayConnection } from './relay-connection.ts';
import { readScriptToRun, type ScriptToRun } from './script-to-run.ts';
import { readStoredScript } from './stored-script.ts';
import { describeWorkstationCommands } from './workstation-commands.ts';

/** Runs `kp2pcm run SCRIPT [OPTIONS]`. Unlike other commands, it prints while it runs. */
export async function runScriptCommand(session: Session): Promise<CommandResult> {
  const { words, options, io } = session;
  const logIn = createRootLogin(io);
  const wrongUse = checkDestinations(options.login ?? []);
  if (wrongUse) return wrongUse;
  const fromNode = options.onNode ? await fetchScript(session, logIn) : undefined;
  if (fromNode && !(fromNode instanceof Map)) return fromNode;
  const script = readScriptToRun(words, io, fromNode);
  if (typeof script === 'string')
    return failWithUsageError(commandLineFindings.wrongUse, {
      summary: script,
      help: 'for example: kp2pcm run migration/migrate.sh --install',
    });
  const logins = chooseLogins(script, session);
  if (!Array.isArray(logins)) return logins;
  const opened: RelayConnection[] = [];
  try {
    const { reached, failures } = await connect(script, logins, opened, logIn);
    const [firstLogin] = reached.values();
    const hasNode = firstLogin && firstLogin.destination !== options.deviceLogin;
    // check.sh and rollback.sh have work to do while a node is down. The other full scripts refuse by themselves.
    if (!hasNode || failures.some(({ isFatal }) => isFatal))
      return { exitCode: exitCodes.toolMissing, diagnostics: failures.map(({ message }) => message) };
    for (const { message } of failures)
      io.stderr.write(`Warning: ${[message.summary, message.detail].filter(Boolean).join('. ')}\n`);
    return await runOnHosts(script, logins, reached, session);
  } finally {
    for (const { shell } of opened) shell.close();
  }
}

/** A host that answers, but refuses sudo or lacks Python, must not be taken for a node that is down. */
const isDown = ({ ending }: ConnectionError): boolean => ending === 255 || ending === 'timeout';

function reportUnusableHost(destination: string, error: ConnectionError, help?: string): Diagnostic {
  const summary = `${destination} cannot be used: ${error.message}`;
  return report(collectFindings.unreachable, {
    summary,
    ...error.explain(destination),
    ...(help && { help }),
  });
}

/** Reads the script of --on-node from the first node that can be reached. */
async function fetchScript(
  { words: [path = ''], options }: Session,
  logIn: LogIn,
): Promise<Map<string, string> | CommandResult> {
  if (!options.login) return refuseLogins('--on-node needs --login');
  const diagnostics: Diagnostic[] = [];
  for (const destination of options.login) {
    let shell: RemoteShell | undefined;
    try {
      shell = await logIn(destination);
      const files = await readStoredScript(shell, path);
      if (files.has(basename(path))) return files;
      return refuseLogins(
        `${destination} has no file '${path}'`,
        'give the absolute path of the script on the nodes',
      );
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      diagnostics.push(reportUnusableHost(destination, error));
      if (!isDown(error)) break;
    } finally {
      shell?.close();
    }
  }
  return { exitCode: exitCodes.toolMissing, diagnostics };
}

/** Logs in to one host after the other, because ssh and sudo may prompt. Adds each connection to `opened`. */
async function connect(
  script: ScriptToRun,
  logins: readonly Login[],
  opened: RelayConnection[],
  logIn: LogIn,
) {
  const reached = new Map<RelayConnection, Login>();
  const failures: { readonly message: Diagnostic; readonly isFatal: boolean }[] = [];
  for (const login of logins) {
    const { destination, nameInScript, name } = login;
    try {
      const shell = await logIn(destination, (found) => isLoginOfNode(script, logins, login, found));
      const relay = new RelayConnection(destination, shell);
      opened.push(relay);
      await relay.startRelay(script.command);
      reached.set(relay, login);
      if (name === undefined || name === relay.name) continue;
      if (haveSameShortName(name, relay.name) && !logins.some((other) => other.name === relay.name)) continue;
      const summary = escapeToSingleLine(
        `${destination} is the host ${relay.name}, but was collected as ${name}`,
      );
      failures.push({
        message: report(collectFindings.unreachable, { summary, help: loginHelp }),
        isFatal: true,
      });
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      const isGuessed = nameInScript !== undefined && nameInScript !== script.device && name === undefined;
      const help = isGuessed
        ? `kp2pcm collect has recorded no login for ${nameInScript}, so ${loginHelp}`
        : undefined;
      failures.push({
        message: reportUnusableHost(destination, error, help),
        isFatal: !isDown(error) || isResumable(script),
      });
      // A wrong password must not be tried on further hosts, which may lock the account.
      if (!isDown(error)) break;
    }
  }
  return { reached, failures };
}

async function runOnHosts(
  script: ScriptToRun,
  logins: readonly Login[],
  reached: ReadonlyMap<RelayConnection, Login>,
  session: Session,
): Promise<CommandResult> {
  const { words, options, io } = session;
  const paused = findPausedRun([...reached.keys()]);
  if (typeof paused === 'string')
    return refuseLogins(
      paused,
      'let a running command end, and repeat an interrupted one with the same logins',
    );
  const relays = paused?.relays ?? [...reached.keys()];
  const named = relays.map((relay) => ({
    name: relay.name,
    address: getHostOfDestination(relay.destination),
    nameInScript: reached.get(relay)?.nameInScript,
  }));
  const isAllUp = reached.size === logins.length && reached.size >= (script.nodeCount ?? 2);
  const hosts = assignHosts([script.nodes ?? [], script.device ?? []].flat(), named);
  const commands = describeWorkstationCommands(
    script,
    logins.map(({ destination }) => destination).filter((one) => one !== options.deviceLogin),
    relays,
    hosts,
    session,
  );
  if (script.nodes === undefined && isAllUp) Object.assign(hosts, allowAnyDomain(named));
  const [first, ...others] = relays.map(({ destination }) => destination);
  const reach = others.length > 0 ? `, and reaches ${others.join(' and ')} through this machine` : '';
  if (!words.includes('--brief')) io.stderr.write(`The script runs on ${first}${reach}.\n`);
  const start = { ...script.start, variables: { ...script.start.variables, ...commands } };
  const outcome = await runThroughRelays({ ...script, start }, relays, hosts, paused?.run, io);
  if (typeof outcome === 'number') return { exitCode: outcome };
  const { relay, error } = outcome;
  const when = isResumable(script) ? `within ${pauseLimitS / 60} minutes` : 'again';
  const message = report(collectFindings.connectionLost, {
    summary: `the connection to ${relay.destination} is lost: ${error.message}`,
    detail: error.explain(relay.destination).detail,
    help: `run the same command ${when} to continue${script.isCheck ? '' : '; until then, failover may not be possible'}`,
  });
  return { exitCode: exitCodes.toolMissing, diagnostics: [message] };
}
