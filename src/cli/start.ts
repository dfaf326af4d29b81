import { fstatSync, ftruncateSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ifReadable } from './if-readable.ts';
import { runCli } from './run.ts';
import { exitCodes } from './session.ts';

/** When the reader of a pipe has ended (`kp2pcm … | head`), that is not an error. */
function leave(error: NodeJS.ErrnoException): never {
  if (error.code === 'EPIPE') process.exit();
  process.stderr.write(`kp2pcm: cannot write the output: ${error.message}\n`);
  process.exit(exitCodes.wrongUse);
}

const sink = (stream: NodeJS.WriteStream & { readonly fd: number }) => ({
  write: (text: string) =>
    void (fstatSync(stream.fd).isFile() ? writeFile(stream, text) : stream.write(text)),
  isTTY: stream.isTTY ?? false,
});

/**
 * Writes a text into a file completely or not at all: half a script must not be started. Node's own stream writes the text
 * in one call, and does not check how much of it was written.
 */
function writeFile(stream: NodeJS.WriteStream & { readonly fd: number }, text: string): void {
  const { fd } = stream;
  const formerBytes = fstatSync(fd).size;
  try {
    writeFileSync(fd, text);
  } catch (error) {
    ftruncateSync(fd, formerBytes);
    stream.emit('error', error);
  }
}

/** Reads the page that the npm package has next to the program. */
function installedPage(): string | undefined {
  return ifReadable(() =>
    readFileSync(join(dirname(realpathSync(process.argv[1] ?? '')), 'kp2pcm.html'), 'utf8'),
  );
}

/**
 * Runs the command line on this process.
 *
 * @param page returns the page for browsers; the single executable has it inside
 */
export function start(page: () => string | undefined = installedPage): void {
  process.stdout.on('error', leave);
  // The generated file is still written, and the exit code shows the result.
  process.stderr.on('error', () => {});
  // No process.exit at the end: it would cut what a pipe has not taken yet.
  void runCli(process.argv.slice(2), {
    stdout: sink(process.stdout),
    stderr: sink(process.stderr),
    // Opened only when it is read: that takes 2 ms.
    get stdin() {
      return process.stdin;
    },
    cwd: process.cwd(),
    env: process.env,
    page,
  }).then((exitCode) => {
    process.exitCode = exitCode;
  });
}
