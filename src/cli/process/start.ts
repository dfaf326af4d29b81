import { fstatSync, ftruncateSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runCli } from '../dispatch-command.ts';
import { tryReadOrUndefined } from '../if-readable.ts';
import { exitCodes } from '../session.ts';
import { askPassword } from './ask-password.ts';
import { runWithSignalsDeferred } from './defer-signals.ts';

/**
 * Exits after a failed write to standard output. A pipe that its reader closed early, as `head` does, is not an error,
 * and must not interrupt the script of `kp2pcm run`.
 */
function exitOnWriteError(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') return;
  process.stderr.write(`kp2pcm: cannot write the output: ${error.message}\n`);
  process.exit(exitCodes.wrongUse);
}

const createOutputWriter = (stream: NodeJS.WriteStream & { readonly fd: number }) => ({
  write: (text: string) =>
    void (fstatSync(stream.fd).isFile() ? writeAllOrNothing(stream, text) : stream.write(text)),
  isTTY: stream.isTTY ?? false,
});

/**
 * Writes text to an output stream that is redirected to a file. If the write fails halfway, the partial text is removed
 * again, so that nobody can run half a script. Node's own write method does not check for partial writes.
 */
function writeAllOrNothing(stream: NodeJS.WriteStream & { readonly fd: number }, text: string): void {
  const { fd } = stream;
  const previousSize = fstatSync(fd).size;
  try {
    writeFileSync(fd, text);
  } catch (error) {
    ftruncateSync(fd, previousSize);
    stream.emit('error', error);
  }
}

/** Reads the browser page kp2pcm.html, which the npm package installs next to the program. */
function readInstalledHtmlPage(): string | undefined {
  return tryReadOrUndefined(() =>
    readFileSync(join(dirname(realpathSync(process.argv[1] ?? '')), 'kp2pcm.html'), 'utf8'),
  );
}

/**
 * Runs kp2pcm with the command line arguments and the standard streams of this process.
 * @param readHtmlPage Returns the text of kp2pcm.html, for `kp2pcm page`. The standalone executable of kp2pcm has that
 * file built in, so it passes its own function.
 */
export function start(readHtmlPage: () => string | undefined = readInstalledHtmlPage): void {
  process.stdout.on('error', exitOnWriteError);
  // Ignore failed writes to standard error, so that standard output is still written and the exit code stays
  // meaningful.
  process.stderr.on('error', () => {});
  // Only set the exit code. Calling process.exit would discard output that a pipe has not yet consumed.
  void runCli(process.argv.slice(2), {
    stdout: createOutputWriter(process.stdout),
    stderr: createOutputWriter(process.stderr),
    // Standard input is opened only on demand, because opening it takes 2 ms.
    get stdin() {
      return process.stdin;
    },
    askPassword,
    cwd: process.cwd(),
    env: process.env,
    page: readHtmlPage,
    withoutInterruption: runWithSignalsDeferred,
  }).then((exitCode) => {
    process.exitCode = exitCode;
  });
}
