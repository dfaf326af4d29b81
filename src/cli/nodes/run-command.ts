import { spawn, spawnSync } from 'node:child_process';

export { spawn, spawnSync };

/** The exit status and output of a finished command. `status` is 137 if any signal killed the command. */
export interface CommandResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command with the given standard input, and waits until it exits. A non-zero exit status does not reject the
 * promise.
 * @param onOutput Is called with each piece of the standard output, as soon as it arrives.
 */
export function runCommand(
  argv: readonly string[],
  input = '',
  onOutput?: (text: string) => void,
): Promise<CommandResult> {
  const [program = '', ...args] = argv;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: 'pipe' });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      onOutput?.(text);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += text;
    });
    // Ignore write errors, because a command may exit without reading its standard input.
    child.stdin.on('error', () => undefined);
    child.on('error', reject);
    child.on('close', (code, signal) => resolve({ status: code ?? (signal ? 137 : 1), stdout, stderr }));
    child.stdin.end(input);
  });
}

/** Runs a command and returns its standard output. Throws if the exit status is not 0. */
export async function runCommandOrThrow(argv: readonly string[], input = ''): Promise<string> {
  const result = await runCommand(argv, input);
  if (result.status !== 0)
    throw new Error(`${argv.join(' ')}\nended with ${result.status}\n${result.stderr}${result.stdout}`);
  return result.stdout;
}
