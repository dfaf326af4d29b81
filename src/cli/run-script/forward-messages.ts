import { randomBytes } from 'node:crypto';
import { StringDecoder } from 'node:string_decoder';
import { ConnectionError } from '../collect/remote-shell.ts';
import type { CliIo } from '../session.ts';
import type { RelayConnection } from './relay-connection.ts';
import { type ScriptToRun, storeRollbackScript } from './script-to-run.ts';

/** A connection that is silent for this long is lost. The scripts give their own ssh the same time. */
const silenceLimitS = 15;

/** A paused script waits this long for the same command. */
export const pauseLimitS = 600;

/**
 * A full script stops when it loses the other nodes, and a second run continues from the state that it finds. A plain
 * script cannot do that, so it is paused at its next call of ssh, and the same command resumes it.
 */
export const isResumable = ({ isPlain, isCheck }: ScriptToRun): boolean => isPlain && !isCheck;

/** The script's exit status, or the connection that was lost. */
type Outcome = number | { readonly relay: RelayConnection; readonly error: ConnectionError };

/** A run that waits for the workstation, with its relays in the order in which it was started. */
interface PausedRun {
  readonly run: string;
  readonly relays: readonly RelayConnection[];
}

/** Looks for a paused run of the same command. Returns the obstacle as a clause if the command must not go on. */
export function findPausedRun(relays: readonly RelayConnection[]): PausedRun | string | undefined {
  const places = relays.flatMap((relay) => relay.runs.map((place) => ({ ...place, relay })));
  if (places.some(({ isAttended }) => isAttended)) return 'the same command is still running on these nodes';
  for (const { run, hostCount } of places) {
    const members = places.filter((place) => place.run === run).sort((a, b) => a.position - b.position);
    if (members.length === hostCount) return { run, relays: members.map(({ relay }) => relay) };
    if (members.length === relays.length) return `the interrupted run needs all of its ${hostCount} logins`;
  }
  // A relay may be gone, for example after a reboot. The rest of its run is then ended.
  return undefined;
}

/**
 * Starts or resumes the script on the first host, and forwards all messages until it ends or a connection is lost.
 * @param hosts The index in `relays` for each name that the script may use.
 * @param paused The run to resume.
 */
export async function runThroughRelays(
  script: ScriptToRun,
  relays: readonly RelayConnection[],
  hosts: Readonly<Record<string, number>>,
  paused: string | undefined,
  io: CliIo,
): Promise<Outcome> {
  const [first] = relays as [RelayConnection];
  if (paused === undefined) {
    // A check must not end a paused migration.
    const lost = script.isCheck ? undefined : await waitForInterruptedRuns(relays, io);
    if (lost !== undefined) return lost;
    const run = randomBytes(6).toString('hex');
    const patienceS = isResumable(script) ? pauseLimitS : silenceLimitS;
    const start = { type: 'start', run, hosts, patienceS, isResumable: isResumable(script) } as const;
    for (const [position, relay] of relays.entries())
      relay.send({
        ...start,
        position,
        hostCount: relays.length,
        ...(relay === first && { script: script.start }),
      });
  } else {
    io.stderr.write('Resuming the interrupted run. Its output so far is repeated.\n');
    for (const relay of relays) relay.send({ type: 'resume', run: paused });
  }
  const heartbeat = setInterval(() => {
    for (const relay of relays) relay.send({ type: 'ping' });
  }, 1000);
  // The terminal on the node shows what is typed, hides passwords, and turns Ctrl-C into a signal for the script.
  if (io.stdin.isTTY) io.stdin.setRawMode?.(true);
  const input: InputFlow = { onConsumed: () => {} };
  void forwardInput(first, input, io);
  try {
    const outcome = await Promise.race(
      relays.map((relay) => catchLoss(relay, forwardMessages(relay, relays, script, input, io))),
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

interface InputFlow {
  onConsumed: () => void;
}

/** Sends a chunk only when the last one is consumed, so that `yes | kp2pcm run …` cannot fill the memory of the node. */
async function forwardInput(relay: RelayConnection, flow: InputFlow, { stdin }: CliIo): Promise<void> {
  try {
    for await (const chunk of stdin) {
      if (chunk.length === 0) continue;
      relay.send({ type: 'input', data: Buffer.from(chunk).toString('latin1') });
      await new Promise<void>((resolve) => {
        flow.onConsumed = resolve;
      });
    }
  } catch {
    // An input that cannot be read has ended. That also happens when the run is over.
  }
  relay.send({ type: 'input', data: '' });
}

/** Handles the messages of one relay. Returns the script's exit status, which only the first relay may report. */
async function forwardMessages(
  relay: RelayConnection,
  relays: readonly RelayConnection[],
  script: ScriptToRun,
  input: InputFlow,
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
    if (message.type === 'consumed') input.onConsumed();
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
