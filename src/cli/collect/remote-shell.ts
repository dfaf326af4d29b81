import { collectLimits } from '../../collect/answers.ts';
import type { AskNode } from '../../collect/collect-node.ts';
import { spawn } from '../nodes/run-command.ts';
import type { CliIo } from '../session.ts';

/** The connection to a host has failed. The message is a clause, and `output` is the end of ssh's error output. */
export class ConnectionError extends Error {
  readonly output: string;

  constructor(message: string, output: string) {
    super(message);
    this.output = output;
  }
}

/** The node gets no terminal, no agent and no X11, whatever ~/.ssh/config says. ssh may still ask for a password. */
const defaultSsh = 'ssh -T -a -x -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3';

/** This leaves time to type a password, and ends the wait for a file on a dead NFS mount. */
const answerTimeoutS = 120;

/** bash reads a pipe byte by byte, so the shell that sudo starts continues with the second line. */
const preamble = `((EUID == 0)) || exec sudo -n bash --norc -s
export LC_ALL=C PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; cd /
`;

/** These lines separate an answer from whatever the account's login files print. */
const [beginMark, endMark] = ['kp2pcm-begin', 'kp2pcm-end'];

/** Starts a root shell on a host. One connection serves all questions, so that the user logs in only once. */
export function openRemoteShell(
  destination: string,
  { env, cwd }: CliIo,
): { readonly ask: AskNode; readonly close: () => void } {
  const [program = '', ...options] = (env['KP_SSH']?.trim() || defaultSsh).split(/\s+/);
  const child = spawn(program, [...options, destination, 'bash', '--norc', '-s'], { env, cwd });
  let [output, errors, receivedBytes] = ['', '', 0];
  let failure: string | undefined;
  let wake = (): void => {};
  const close = (): void => {
    for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
    child.kill();
  };
  const fail = (reason: string): void => {
    failure ??= reason;
    close();
    wake();
  };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    receivedBytes += Buffer.byteLength(text);
    if (receivedBytes > collectLimits.answerBytes)
      fail(`it has sent more than ${collectLimits.answerBytes / 1024 / 1024} MiB`);
    else if (text.endsWith('\n')) wake();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors = (errors + text).slice(-500);
  });
  // A failed write means that ssh has ended, and its exit status says more.
  child.stdin.on('error', () => undefined);
  child.on('error', () => fail(`${program} cannot be started`));
  child.on('close', (status, signal) => fail(`${program} has ended with ${signal ?? `status ${status}`}`));
  child.stdin.write(preamble);
  const ask: AskNode = async (code) => {
    output = '';
    // The braces keep bash from running code that has arrived only in part.
    child.stdin.write(`{ echo; echo ${beginMark}\n${code}\necho ${endMark}; } </dev/null\n`);
    const timer = setTimeout(
      () => fail(`it has not answered within ${answerTimeoutS} s`),
      answerTimeoutS * 1000,
    );
    while (failure === undefined && !output.endsWith(`\n${endMark}\n`))
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    clearTimeout(timer);
    if (failure !== undefined) throw new ConnectionError(failure, errors.trim());
    const lines = output.split('\n');
    return lines.slice(lines.indexOf(beginMark) + 1, -2);
  };
  return { ask, close };
}
