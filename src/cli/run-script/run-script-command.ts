import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { collectFindings } from '../../collect/findings.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import {
  checkDestinations,
  findNearestLogins,
  getHostOfDestination,
  getShortHostName,
  listCollectedLogins,
} from '../collect/logins.ts';
import { ConnectionError, createRootLogin } from '../collect/remote-shell.ts';
import { type CliIo, type CommandResult, exitCodes, failWithUsageError, type Session } from '../session.ts';
import { type CarriedScript, readCarriedScript } from './carried-script.ts';
import { isResumable, pauseLimitS, runThroughRelays } from './forward-messages.ts';
import { RelayConnection } from './relay-connection.ts';

/** A host to log in to. `node` is its name in the script, and `name` is the `uname -n` that collect has found. */
interface Login {
  readonly destination: string;
  readonly node?: string;
  readonly name?: string;
}

const loginHelp =
  'name the login of each node before the script: kp2pcm run --login USER@HOST --login … SCRIPT';

/** Runs `kp2pcm run SCRIPT [OPTIONS]`. Unlike other commands, it prints while it runs. */
export async function runScriptCommand({ words, options, io }: Session): Promise<CommandResult> {
  const script = readCarriedScript(words, io);
  if (typeof script === 'string')
    return failWithUsageError(commandLineFindings.wrongUse, {
      summary: script,
      help: 'for example: kp2pcm run migration/migrate.sh --install',
    });
  const logins = chooseLogins(script, options.login, io);
  if (!Array.isArray(logins)) return logins;
  const opened: RelayConnection[] = [];
  try {
    const { reached, failures } = await connect(script, logins, opened, io);
    // check.sh and rollback.sh have work to do while a node is down. The other full scripts refuse by themselves.
    if (reached.size === 0 || failures.some(({ isFatal }) => isFatal))
      return { exitCode: exitCodes.toolMissing, diagnostics: failures.map(({ message }) => message) };
    for (const { message } of failures)
      io.stderr.write(`Warning: ${[message.summary, message.detail].filter(Boolean).join('. ')}\n`);
    return await runOnHosts(script, reached, words.includes('--brief'), io);
  } finally {
    for (const { shell } of opened) shell.close();
  }
}

function chooseLogins(
  { nodes, path }: CarriedScript,
  given: readonly string[] | undefined,
  io: CliIo,
): Login[] | CommandResult {
  if (given) return checkDestinations(given) ?? given.map((destination) => ({ destination }));
  const refuse = (summary: string) =>
    failWithUsageError(commandLineFindings.wrongUse, { summary, help: loginHelp });
  if (nodes === undefined) return refuse('the script does not have the names of its nodes');
  const collected = listCollectedLogins(path, io);
  const logins: Login[] = [];
  for (const node of nodes) {
    const found = findNearestLogins(node, path, collected);
    if (found.length > 1)
      return refuse(
        `${node} was collected as ${found.map(({ destination }) => destination).join(' and as ')}`,
      );
    logins.push({ destination: node, ...found[0], node });
  }
  return logins;
}

/** Logs in to one host after the other, because ssh and sudo may prompt. Adds each connection to `opened`. */
async function connect(
  script: CarriedScript,
  logins: readonly Login[],
  opened: RelayConnection[],
  io: CliIo,
) {
  const logIn = createRootLogin(io);
  const reached = new Map<RelayConnection, Login>();
  const failures: { readonly message: Diagnostic; readonly isFatal: boolean }[] = [];
  for (const login of logins) {
    const { destination, node, name } = login;
    try {
      const relay = new RelayConnection(destination, await logIn(destination));
      opened.push(relay);
      await relay.startRelay(script.command);
      reached.set(relay, login);
      if (name === undefined || getShortHostName(name) === getShortHostName(relay.name)) continue;
      const summary = escapeToSingleLine(
        `${destination} is the host ${relay.name}, but was collected as ${name}`,
      );
      failures.push({
        message: report(collectFindings.unreachable, { summary, help: loginHelp }),
        isFatal: true,
      });
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      const { detail, help } = error.explain(destination);
      const isGuessed = node !== undefined && name === undefined;
      const message = report(collectFindings.unreachable, {
        summary: `${destination} cannot be used: ${error.message}`,
        detail,
        help: isGuessed ? `kp2pcm collect has recorded no login for ${node}, so ${loginHelp}` : help,
      });
      // A host that answers, but refuses sudo or lacks Python, must not be taken for a node that is down.
      const isDown = /status 255$|not answered/.test(error.message);
      failures.push({ message, isFatal: !isDown || isResumable(script) });
      // A wrong password must not be tried on further hosts, which may lock the account.
      if (!isDown) break;
    }
  }
  return { reached, failures };
}

async function runOnHosts(
  script: CarriedScript,
  reached: ReadonlyMap<RelayConnection, Login>,
  isBrief: boolean,
  io: CliIo,
): Promise<CommandResult> {
  const relays = [...reached.keys()];
  // A later entry wins, so the more exact names come last.
  const namings: readonly ((relay: RelayConnection) => string)[] = [
    ({ destination }) => getHostOfDestination(destination),
    ({ name }) => getShortHostName(name),
    ({ name }) => name,
    (relay) => reached.get(relay)?.node ?? relay.name,
  ];
  const hosts = Object.fromEntries(
    namings.flatMap((getName) => relays.map((relay, index) => [getName(relay), index])),
  );
  const [first, ...others] = relays.map(({ destination }) => destination);
  const reach = others.length > 0 ? `, and reaches ${others.join(' and ')} through this machine` : '';
  if (!isBrief) io.stderr.write(`The script runs on ${first}${reach}.\n`);
  const outcome = await runThroughRelays(script, relays, hosts, io);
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
