import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inject } from 'vitest';
import { type AgentName, agentText } from '../../templates/agents/index.ts';
import { killWatcherProcessGroup, readFileOrEmpty } from './watching-process.ts';

/** The OCF exit statuses that the tests expect from resource agents. */
export const ocfStatuses = { running: 0, notInstalled: 5, notConfigured: 6, notRunning: 7 } as const;

/**
 * Runs a resource agent in a temporary directory, with the environment variables that Pacemaker would set. A stub of
 * attrd_updater records the node attributes that the agent sets.
 */
export class AgentSandbox {
  readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-agent-'));
  /** The path of a file to which test scripts write their output. Every user may write to this file. */
  readonly record = join(this.folder, 'record');
  /** Extra environment variables for every call of the agent. */
  readonly variables: Record<string, string> = {};
  protected agent: string;
  private readonly defaultParameters: Readonly<Record<string, string>>;

  /** @param defaultParameters the resource parameters for every call of the agent, unless the call overrides them */
  constructor(agent: AgentName, defaultParameters: Readonly<Record<string, string>>) {
    this.agent = getAgentPath(agent);
    this.defaultParameters = defaultParameters;
    mkdirSync(join(this.folder, 'bin'));
    writeFileSync(this.record, '');
    chmodSync(this.record, 0o666);
    chmodSync(this.folder, 0o755);
    this.writeExecutable('bin/attrd_updater', `#!/bin/sh\necho "$*" >>${this.folder}/attributes\n`);
  }

  writeExecutable(name: string, text: string): string {
    const path = join(this.folder, name);
    // Replace the file atomically with a rename, because a background process may run the old version at any time.
    writeFileSync(`${path}.new`, text);
    chmodSync(`${path}.new`, 0o755);
    renameSync(`${path}.new`, path);
    return path;
  }

  /**
   * Runs one action of the agent, and returns its exit status and standard error. `instance` is the name of the
   * Pacemaker resource.
   */
  runAction(
    action: string,
    parameters: Readonly<Record<string, string>> = {},
    shell = '/bin/sh',
    instance = 'agent:0',
  ) {
    const parameterVariables = Object.entries({ ...this.defaultParameters, ...parameters }).map(
      ([key, value]) => [`OCF_RESKEY_${key}`, value],
    );
    const result = spawnSync(shell, [this.agent, action], {
      encoding: 'utf8',
      timeout: 30_000,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        PATH: `${this.folder}/bin:${process.env['PATH']}`,
        HA_RSCTMP: join(this.folder, 'state'),
        OCF_RESOURCE_INSTANCE: instance,
        ...this.variables,
        ...Object.fromEntries(parameterVariables),
      },
    });
    return { status: result.status, log: result.stderr };
  }

  runRecurringMonitor(parameters: Readonly<Record<string, string>> = {}, shell?: string) {
    return this.runAction('monitor', { CRM_meta_interval: '1000', ...parameters }, shell);
  }

  /** Returns the lines that the test scripts have written so far. */
  readRecordedLines(): string[] {
    return readFileSync(this.record, 'utf8').split('\n').slice(0, -1);
  }

  /** Waits until the test scripts have written at least this many lines, and returns them. Scripts may still run. */
  waitForFirstLines(count: number): string[] {
    waitUntil(
      () => this.readRecordedLines().length >= count,
      () => `Expected ${count} lines, but the scripts wrote ${JSON.stringify(this.readRecordedLines())}.`,
    );
    return this.readRecordedLines();
  }

  /**
   * Waits for at least this many lines, and then until all background processes of the agent have exited. So the result
   * also has any line that the test does not expect.
   */
  waitForRecordedLines(count: number): string[] {
    this.waitForFirstLines(count);
    // A process shows no environment during an exec. The locks of a notify runner have no such gap.
    const notifyFolders = join(this.folder, 'state/kp2pcm-notify');
    if (existsSync(notifyFolders))
      spawnSync(
        'sh',
        ['-c', 'for lock in pending turn; do for clone in *; do flock -w 60 $clone/$lock true; done; done'],
        { cwd: notifyFolders },
      );
    waitUntil(
      () => this.listRunningCommands().length === 0,
      () => `These processes of the agent still run: ${this.listRunningCommands().join(', ')}`,
    );
    return this.readRecordedLines();
  }

  /** Returns the command lines of the agent's processes and scripts. They all inherit the sandbox's PATH. */
  listRunningCommands(): string[] {
    return readdirSync('/proc')
      .filter((pid) => /^\d+$/.test(pid) && readFileOrEmpty(`/proc/${pid}/environ`).includes(this.folder))
      .map((pid) => readFileOrEmpty(`/proc/${pid}/cmdline`).replaceAll('\0', ' ').trim());
  }

  /**
   * Returns all values that the agent has set for a node attribute, oldest first. A deletion of the attribute appears
   * as the value `gone`.
   */
  getAttributeHistory(name = 'kp_test'): string[] {
    const path = join(this.folder, 'attributes');
    if (!existsSync(path)) return [];
    const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
    return lines.flatMap((line) => {
      if (line === '--refresh') return [];
      const [, attribute, value] = /^-n (\S+) (?:-U (\S+)|-D) -d 0$/.exec(line) ?? [];
      if (attribute === undefined) throw new Error(`attrd_updater ${line}`);
      return attribute === name ? [value ?? 'gone'] : [];
    });
  }

  close(): void {
    killWatcherProcessGroup(join(this.folder, 'state'));
    // Rename the directory before deleting it, so that background scripts cannot create new files in it during the
    // deletion.
    renameSync(this.folder, `${this.folder}.over`);
    rmSync(`${this.folder}.over`, { recursive: true });
  }
}

/** Blocks until the condition is true. The time limit only ends a test that would otherwise hang. */
function waitUntil(isDone: () => boolean, describeFailure: () => string): void {
  const deadline = performance.now() + 60_000;
  while (!isDone()) {
    if (performance.now() > deadline) throw new Error(describeFailure());
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  }
}

/** The names of all agents that are shell scripts. The only other installed file is watcher.py. */
export const shellAgents = Object.keys(agentText).filter((name) => name !== 'watcher.py') as (
  | AgentName
  | 'mail'
  | 'standby'
)[];

/** Returns the path of an agent's executable file. agent-folder.ts writes these files before the tests start. */
export function getAgentPath(name: keyof typeof agentText): string {
  return join(inject('agentFolder'), name);
}
