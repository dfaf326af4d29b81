import { collectLimits } from '../../collect/answers.ts';
import type { AskNode } from '../../collect/collect-node.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { spawn } from '../nodes/run-command.ts';
import type { CliIo } from '../session.ts';

/** The exit status of ssh, or what else has ended the connection, if a caller depends on that. */
type Ending = number | 'timeout' | 'no-password' | 'no-programs' | undefined;

/** The connection to a host has failed. The message is a clause, and `output` is the end of what the host has printed. */
export class ConnectionError extends Error {
  readonly output: string;
  readonly ending: Ending;

  constructor(message: string, output: string, ending?: Ending) {
    super(message);
    this.ending = ending;
    this.output = output;
  }

  /** Returns the cause and the remedy for a message. */
  explain(destination: string): { readonly detail: string | undefined; readonly help: string } {
    const detail = escapeToSingleLine(this.output.replace(/\s+/g, ' ').trim()) || undefined;
    if (/must have a tty/.test(this.output))
      return {
        detail,
        help: "sudo has the setting requiretty: add the line 'Defaults:USER !requiretty' for this account with visudo",
      };
    if (this.ending === 'no-programs')
      return {
        detail,
        help: "sudo probably has the setting noexec: add the line 'Defaults:USER !noexec' for this account with visudo",
      };
    if (this.ending === 'no-password')
      return { detail, help: 'run kp2pcm in a terminal, or log in as root or with sudo without a password' };
    if (/\bsudo(?:ers)?\b/.test(this.output))
      return { detail, help: 'log in as root, or with an account that may run bash with sudo: USER@HOST' };
    return {
      detail,
      help: `check that this command works: ssh -o RemoteCommand=none ${destination} bash --version`,
    };
  }
}

/**
 * The node gets no terminal, no agent and no X11, whatever ~/.ssh/config says. ssh may still ask for a password.
 * The log level keeps the banner of sshd out of error messages.
 */
const defaultSsh =
  'ssh -a -x -C -o LogLevel=ERROR -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3';

/**
 * Returns the words of KP_SSH, or else of `fallback`. ssh refuses a command if ~/.ssh/config has one too.
 * @param options Only ssh itself gets these, because another program may take no options.
 */
export function listSshWords(env: CliIo['env'], fallback: string, ...options: readonly string[]): string[] {
  const [program = '', ...given] = (env['KP_SSH']?.trim() || fallback).split(/\s+/);
  return [program, ...(program === 'ssh' ? [...options, '-o', 'RemoteCommand=none'] : []), ...given];
}

/** This leaves time to type a password, and ends the wait for a file on a dead NFS mount. */
const answerTimeoutS = 120;

/** These lines separate what kp2pcm expects from whatever the account's login files print. */
const marks = {
  login: 'kp2pcm-login',
  root: 'kp2pcm-root',
  direct: 'kp2pcm-direct',
  throughSudo: 'kp2pcm-through-sudo',
  password: 'kp2pcm-password',
  begin: 'kp2pcm-begin',
  end: 'kp2pcm-end',
} as const;

/**
 * bash reads a pipe byte by byte, so the shell that sudo starts continues with the next line. Nothing is sent before
 * one of the marks has arrived, so that sudo never takes code for a password, and bash never takes a password for code.
 * With -k, sudo does not remember the password for other commands of the account.
 *
 * sudo gets its input from a feeder, which can let go of the connection for `takeOverConnection`. The mark `root` is
 * followed by the process IDs of the feeder and of sudo.
 */
const startSudo = `exec 3<&0; exec 3< <(exec <&3 2>/dev/null; while IFS= read -r line && [[ $line != ${marks.direct} ]]; do
  printf '%s\\n' "$line"; [[ $line != ${marks.throughSudo} ]] || exec cat; done)
announce="echo; echo ${marks.root} $! $$"
if sudo -n bash --norc -s </dev/null &>/dev/null; then eval "$announce"; exec sudo -n bash --norc -s <&3
else exec sudo -k -S -p ${quoteText(marks.password)} bash --norc -c "$announce; exec bash --norc -s" <&3; fi`;

/** bash 4.4 frees a buffer twice if it redirects a copy of the descriptor from which it reads its code. -c avoids that. */
const becomeRoot = `if ((EUID == 0)); then echo ${marks.root}; else exec bash --norc -c ${quoteText(startSudo)}; fi\n`;

/**
 * With log_input or log_output, sudo records its standard streams, and so would record passwords. The root shell
 * therefore opens the pipes of the ssh connection itself, and reads from them once the feeder has ended.
 */
const takeOverConnection = (input: string, output: string): string =>
  `if [[ -p ${input} && -p ${output} ]] && exec 3<${input} 4>${output}; then
echo ${marks.direct}; read -r; exec bash --norc -s <&3 >&4 3<&- 4>&-
else echo ${marks.throughSudo}; read -r; exec bash --norc -s; fi
`;

/** A shell on a host, behind one run of ssh. */
export class RemoteShell {
  /** Resolves when ssh has ended. */
  readonly ended: Promise<void>;
  readonly #child;
  #output = '';
  #errors = '';
  #failure: { readonly reason: string; readonly ending: Ending } | undefined;
  #wake = (): void => {};
  /** False if the account is root. */
  usesSudo = false;
  /** The number of bytes that the host may still send. */
  allowedBytes: number = collectLimits.answerBytes;

  constructor(destination: string, { env, cwd }: CliIo) {
    const [program = '', ...options] = listSshWords(env, defaultSsh, '-T');
    const child = spawn(program, [...options, destination, 'bash', '--norc', '-s'], { env, cwd });
    this.#child = child;
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
      this.allowedBytes -= Buffer.byteLength(text);
      if (this.allowedBytes < 0)
        this.close(`it has sent more than ${collectLimits.answerBytes / 1024 / 1024} MiB`);
      else if (text.includes('\n')) this.#wake();
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      const parts = (this.#errors + text).split(marks.password);
      this.#errors = parts.join('').slice(-500);
      // sudo prints its prompt on standard error.
      if (parts.length > 1) this.#output += `\n${marks.password}\n`;
      this.#wake();
    });
    // A failed write means that ssh has ended, and its exit status says more.
    child.stdin.on('error', () => undefined);
    child.on('error', () => this.close(`${program} cannot be started`));
    this.ended = new Promise((resolve) => {
      child.on('close', (status, signal) => {
        this.close(`${program} has ended with ${signal ?? `status ${status}`}`, status ?? undefined);
        resolve();
      });
    });
  }

  write(text: string): void {
    this.#child.stdin.write(text);
  }

  /** Ends ssh. A read that finds no more output then throws a ConnectionError with the first reason. */
  close(reason = 'the connection was closed', ending?: Ending): void {
    this.#failure ??= { reason, ending };
    for (const stream of [this.#child.stdin, this.#child.stdout, this.#child.stderr]) stream.destroy();
    this.#child.kill();
    this.#wake();
  }

  /**
   * Returns the output up to the end of the first line that matches.
   * @param showsOutput Puts the output into the error. A refused login may give its reason there.
   */
  async readThrough(line: RegExp, timeoutS = answerTimeoutS, showsOutput = false): Promise<string> {
    const timer = setTimeout(
      () => this.close(`it has not answered within ${timeoutS} s`, 'timeout'),
      timeoutS * 1000,
    );
    let passed = '';
    for (;;) {
      const match = line.exec(this.#output);
      const end = match ? match.index + match[0].length : this.#output.lastIndexOf('\n') + 1;
      passed += this.#output.slice(0, end);
      this.#output = this.#output.slice(end);
      if (match || this.#failure !== undefined) clearTimeout(timer);
      if (match) return passed;
      if (this.#failure !== undefined) {
        const shown = showsOutput ? (passed + this.#output).slice(-500) : '';
        throw new ConnectionError(this.#failure.reason, `${shown}\n${this.#errors}`, this.#failure.ending);
      }
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Runs code, and returns the lines that it prints. */
  readonly ask: AskNode = async (code) => {
    // The braces keep bash from running code that has arrived only in part.
    this.write(`{ echo; echo ${marks.begin}\n${code}\necho ${marks.end}; } </dev/null\n`);
    const lines = (await this.readThrough(new RegExp(`^${marks.end}\n`, 'm'))).split('\n');
    return lines.slice(lines.indexOf(marks.begin) + 1, -2);
  };
}

/**
 * Starts a root shell on a host, or throws a ConnectionError. Await each call before the next one, because ssh and sudo
 * may prompt.
 * @param isNode Gets the host's name. Only nodes share a password: a quorum device may belong to somebody else.
 */
export type LogIn = (destination: string, isNode?: (name: string) => boolean) => Promise<RemoteShell>;

/** The password of sudo is kept in memory for the same account on the next node, and asked for again if that refuses it. */
export function createRootLogin(io: CliIo): LogIn {
  const passwordByAccount = new Map<string, string>();
  return async (destination, isNode = () => true) => {
    const shell = new RemoteShell(destination, io);
    shell.write(`echo; echo "${marks.login} $USER $HOSTNAME"\n`);
    const [, user = '', name = ''] = await readMark(shell, marks.login);
    shell.write(becomeRoot);
    const account = /^(.*)@/.exec(destination)?.[1] ?? user;
    const passwords = isNode(name) ? passwordByAccount : new Map<string, string>();
    for (let attempt = 0; ; attempt++) {
      const [mark, feeder, sudo] = await readMark(shell, marks.root, marks.password);
      if (mark === marks.root) {
        shell.usesSudo = feeder !== undefined;
        if (shell.usesSudo && !(await leaveSudoStreams(shell, Number(feeder), Number(sudo))))
          io.stderr.write(
            `Warning: the connection to ${destination} has to pass through sudo. If sudo has the setting log_input ` +
              'or log_output there, it records all passwords and secrets, except for its own password.\n',
          );
        break;
      }
      const refusal = attempt > 0 ? 'That password was refused. ' : '';
      const password =
        (attempt === 0 ? passwords.get(account) : undefined) ??
        (await io.askPassword?.(`${refusal}Password for sudo on ${destination}: `));
      if (password === undefined) shell.close('sudo needs a password, and none was entered', 'no-password');
      else shell.write(`${password}\n`);
      if (password !== undefined) passwords.set(account, password);
    }
    shell.write('export LC_ALL=C PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; cd /\n');
    return shell;
  };
}

/** Returns the words of the next line that begins with one of the marks. */
async function readMark(shell: RemoteShell, ...expected: readonly string[]): Promise<string[]> {
  const line = new RegExp(`^(?:${expected.join('|')})(?: .*)?\n`, 'm');
  return (await shell.readThrough(line, answerTimeoutS, true)).split('\n').at(-2)?.split(' ') ?? [];
}

/** Returns false if root cannot open the pipes, as in a container without the capability CAP_SYS_PTRACE. */
async function leaveSudoStreams(shell: RemoteShell, feeder: number, sudo: number): Promise<boolean> {
  try {
    shell.write(takeOverConnection(`/proc/${feeder}/fd/0`, `/proc/${sudo}/fd/1`));
    const [mark] = await readMark(shell, marks.direct, marks.throughSudo);
    shell.write(`${mark}\n`);
    await shell.ask(':');
    return mark === marks.direct;
  } catch (error) {
    // bash exits with 126 if it may not execute a program.
    if (error instanceof ConnectionError && error.ending === 126)
      throw new ConnectionError(
        'the shell that sudo starts may not run programs',
        error.output,
        'no-programs',
      );
    throw error;
  }
}
