import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** Starts a program in the background. It reads and prints lines, and exits when its standard input is closed. */
export function startLineProcess([program = '', ...words]: readonly string[]) {
  const child = spawn(program, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    writeLine: (line: string): void => void child.stdin.write(`${line}\n`),
    async readLine(): Promise<string> {
      const { done, value } = await lines.next();
      if (done) throw new Error(`${words.at(-1)}: the program has ended.`);
      return value;
    },
    /** Closes the standard input, and returns the lines of output that have not been read yet. */
    async stop(): Promise<string[]> {
      child.stdin.end();
      const rest: string[] = [];
      for await (const line of lines) rest.push(line);
      return rest;
    },
  };
}
