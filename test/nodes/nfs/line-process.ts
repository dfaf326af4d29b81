import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** A program that runs in the background, is controlled by lines, and ends with its standard input. */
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
    /** Returns the lines that have not been read. */
    async stop(): Promise<string[]> {
      child.stdin.end();
      const rest: string[] = [];
      for await (const line of lines) rest.push(line);
      return rest;
    },
  };
}
