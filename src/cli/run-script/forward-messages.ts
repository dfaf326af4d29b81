import { randomBytes } from 'node:crypto';
import { StringDecoder } from 'node:string_decoder';
import { ConnectionError } from '../collect/remote-shell.ts';
import type { CliIo } from '../session.ts';
import { type CarriedScript, storeRollbackScript } from './carried-script.ts';
import type { RelayConnection } from './relay-connection.ts';

/** A connection that is silent for this long is lost. The scripts give their own ssh the same time. */
const silenceLimitS = 15;

/** A paused script waits this long for the same command. */
export const pauseLimitS = 600;

/**
 * A full script stops when it loses the other nodes, and a second run continues from the state that it finds. A plain
 * script cannot do that, so it is paused at its next call of ssh, and the same command resumes it.
 */
export const isResumable = ({ isPlain, isCheck }: CarriedScript): boolean => isPlain && !isCheck;

/** The script's exit status, or the connection that was lost. */
type Outcome = number | { readonly relay: RelayConnection; readonly error: ConnectionError };

/**
 * Starts or resumes the script on the first host, and forwards all messages until it ends or a connection is lost.
 * @param hosts The index in `relays` for each name that the script may use.
 */
export async function runThroughRelays(
  script: CarriedScript,
  relays: readonly RelayConnection[],
  hosts: Readonly<Record<string, number>>,
  io: CliIo,
): Promise<Outcome> {
  const [first] = relays as [RelayConnection];
  const paused = first.pausedRuns.find((run) => relays.every(({ pausedRuns }) => pausedRuns.includes(run)));
  if (paused === undefined) {
    // A check must not end a paused migration.
    const lost = script.isCheck ? undefined : await waitForInterruptedRuns(relays, io);
    if (lost !== undefined) return lost;
    const run = randomBytes(6).toString('hex');
    const patienceS = isResumable(script) ? pauseLimitS : silenceLimitS;
    const start = { type: 'start', run, hosts, patienceS, isResumable: isResumable(script) } as const;
    for (const relay of relays) relay.send(relay === first ? { ...start, script: script.start } : start);
  } else {
    io.stderr.write('Resuming the interrupted run. Its output so far is repeated.\n');
    for (const relay of relays) relay.send({ type: 'resume', run: paused });
  }
  const heartbeat = setInterval(() => {
    for (const relay of relays) relay.send({ type: 'ping' });
  }, 1000);
  // The terminal on the node shows what is typed, hides passwords, and turns Ctrl-C into a signal for the script.
  if (io.stdin.isTTY) io.stdin.setRawMode?.(true);
  void forwardInput(first, io);
  try {
    const outcome = await Promise.race(
      relays.map((relay) => catchLoss(relay, forwardMessages(relay, relays, script, io))),
    );
    if (typeof outcome === 'number') await endRelays(relays);
    return outcome;
  } finally {
    clearInterval(heartbeat);
    if (io.stdin.isTTY) io.stdin.setRawMode?.(false);
    io.stdin.destroy?.();
  }
}

async function catchLoss<T>(relay: RelayConnection, work: Promise<T>): Promise<T | Exclude<Outcome, number>> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof ConnectionError) return { relay, error };
    throw error;
  }
}

async function waitForInterruptedRuns(
  relays: readonly RelayConnection[],
  io: CliIo,
): Promise<Outcome | undefined> {
  const notice = setTimeout(() => io.stderr.write('Waiting for an interrupted run to end.\n'), 2000);
  for (const relay of relays) relay.send({ type: 'retire' });
  const answers = await Promise.all(relays.map((relay) => catchLoss(relay, relay.receive())));
  clearTimeout(notice);
  return answers.find((answer) => 'error' in answer);
}

async function forwardInput(relay: RelayConnection, { stdin }: CliIo): Promise<void> {
  try {
    for await (const chunk of stdin)
      if (chunk.length > 0) relay.send({ type: 'input', data: Buffer.from(chunk).toString('latin1') });
  } catch {
    // An input that cannot be read has ended. That also happens when the run is over.
  }
  relay.send({ type: 'input', data: '' });
}

/** Handles the messages of one relay. Returns the script's exit status, which only the first relay may report. */
async function forwardMessages(
  relay: RelayConnection,
  relays: readonly RelayConnection[],
  script: CarriedScript,
  io: CliIo,
): Promise<number> {
  const decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
  const sender = relays.indexOf(relay);
  for (;;) {
    const message = await relay.receive(silenceLimitS);
    // Only the node that runs the script may have commands run on others.
    if (message.type === 'link' && (sender === 0 || (message.host === 0 && !('command' in message))))
      relays[message.host]?.send({ ...message, host: sender });
    if (sender !== 0) continue;
    if (message.type === 'rollback') io.stderr.write(storeRollbackScript(script, String(message.data)));
    if (message.type !== 'script') continue;
    for (const name of ['stdout', 'stderr'] as const) {
      const bytes = message[name];
      if (typeof bytes === 'string') io[name].write(decoders[name].write(Buffer.from(bytes, 'latin1')));
    }
    if (typeof message.status === 'number') return message.status;
  }
}

/** Waits until the relays have removed their directories, so that nothing is left when the command returns. */
async function endRelays(relays: readonly RelayConnection[]): Promise<void> {
  for (const relay of relays) relay.send({ type: 'end' });
  const timer = setTimeout(() => {
    for (const { shell } of relays) shell.close();
  }, 5000);
  await Promise.all(relays.map(({ shell }) => shell.ended));
  clearTimeout(timer);
}
