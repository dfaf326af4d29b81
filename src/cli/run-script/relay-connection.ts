import { quoteText } from '../../shell/quote-text.ts';
import { ConnectionError, type RemoteShell } from '../collect/remote-shell.ts';
import relaySource from './relay.py?raw';
import type { MessageFromRelay, MessageToRelay, ResumableRun } from './relay-protocol.ts';

/** RHEL 8 has Python only as platform-python. */
const findPython = 'command -v python3 || command -v /usr/libexec/platform-python';

/** The source follows on standard input, so that `ps` shows one short line. */
const loader = 'import json, sys; exec(json.loads(sys.stdin.buffer.readline()))';

/** A host has no Python. */
class MissingPythonError extends ConnectionError {
  override explain(): ReturnType<ConnectionError['explain']> {
    return { detail: undefined, help: 'install the package python3 there, which pcs needs too' };
  }
}

/** The connection to relay.py on one host. */
export class RelayConnection {
  readonly destination: string;
  readonly shell: RemoteShell;
  /** The host's `uname -n`. */
  name = '';
  runs: readonly ResumableRun[] = [];

  constructor(destination: string, shell: RemoteShell) {
    this.destination = destination;
    this.shell = shell;
  }

  /** Replaces the shell with the relay, which changes nothing until it gets a further message. */
  async startRelay(command: string): Promise<void> {
    const [python] = await this.shell.ask(findPython);
    if (!python) throw new MissingPythonError('it has no python3', '');
    this.shell.write(`exec ${quoteText(python)} -Ic ${quoteText(loader)} kp2pcm-run\n`);
    this.shell.write(`${JSON.stringify(relaySource)}\n`);
    this.send({ type: 'hello', command });
    const hello = await this.receive();
    if (hello.type !== 'hello' || typeof hello.name !== 'string' || !Array.isArray(hello.runs))
      throw new ConnectionError('its answer is not valid', '');
    this.name = hello.name;
    this.runs = hello.runs;
  }

  send(message: MessageToRelay): void {
    this.shell.write(`${JSON.stringify(message)}\n`);
  }

  async receive(timeoutS?: number): Promise<MessageFromRelay> {
    const line = await this.shell.readThrough(/\n/, timeoutS);
    // The limit of collect is for all answers together. Here it only has to keep one message from filling the memory.
    this.shell.allowedBytes += Buffer.byteLength(line);
    try {
      return { ...JSON.parse(line) };
    } catch {
      throw new ConnectionError('its answer is not valid', line.slice(0, 500));
    }
  }
}
