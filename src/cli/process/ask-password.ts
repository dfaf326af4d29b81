import { openSync, writeSync } from 'node:fs';
import { ReadStream } from 'node:tty';
import { tryReadOrUndefined } from '../if-readable.ts';

const keys = { interrupt: '\x03', endOfFile: '\x04', eraseLine: '\x15', erase: ['\x7f', '\b'] };

/**
 * Reads a password from the terminal without showing it. Like ssh and sudo, it uses /dev/tty, so that standard input
 * and output can be redirected. Returns undefined if there is no terminal, or if the user ends the input.
 */
export async function askPassword(prompt: string): Promise<string | undefined> {
  const descriptor = tryReadOrUndefined(() => openSync('/dev/tty', 'r+'));
  if (descriptor === undefined) return undefined;
  const terminal = new ReadStream(descriptor).setRawMode(true).setEncoding('utf8');
  writeSync(descriptor, prompt);
  const typed: string[] = [];
  const lastKey = await new Promise<string>((resolve) => {
    for (const event of ['end', 'error']) terminal.on(event, () => resolve(keys.endOfFile));
    terminal.on('data', (text: string) => {
      for (const key of text) {
        if (['\r', '\n', keys.interrupt, keys.endOfFile].includes(key)) return resolve(key);
        if (key === keys.eraseLine) typed.length = 0;
        else if (keys.erase.includes(key)) typed.pop();
        else typed.push(key);
      }
    });
  });
  writeSync(descriptor, '\n');
  terminal.setRawMode(false).destroy();
  if (lastKey === keys.interrupt) process.kill(process.pid, 'SIGINT');
  return lastKey === '\r' || lastKey === '\n' ? typed.join('') : undefined;
}
