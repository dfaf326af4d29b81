import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inject } from 'vitest';
import { type AgentName, agentText } from '../../templates/agents/index.ts';
import { endWatcher } from './watching-process.ts';

/** What Pacemaker makes of an agent's exit status. */
export const statuses = { running: 0, notInstalled: 5, notConfigured: 6, notRunning: 7 } as const;

/** A directory in which an agent runs as in Pacemaker, with an attrd_updater that records its arguments. */
export class AgentStage {
  readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-agent-'));
  /** What scripts of the test write to, whatever user they run as. */
  readonly record = join(this.folder, 'record');
  /** Further variables in the environment of each call. */
  readonly variables: Record<string, string> = {};
  protected agent: string;
  private readonly usual: Readonly<Record<string, string>>;

  /** @param usual parameters that a call has if it does not say otherwise */
  constructor(agent: AgentName, usual: Readonly<Record<string, string>>) {
    this.agent = agentFile(agent);
    this.usual = usual;
    mkdirSync(join(this.folder, 'bin'));
    writeFileSync(this.record, '');
    chmodSync(this.record, 0o666);
    chmodSync(this.folder, 0o755);
    this.program('bin/attrd_updater', `#!/bin/sh\necho "$*" >>${this.folder}/attributes\n`);
  }

  program(name: string, text: string): string {
    const path = join(this.folder, name);
    // The one before may still run, and be called at any time.
    writeFileSync(`${path}.new`, text);
    chmodSync(`${path}.new`, 0o755);
    renameSync(`${path}.new`, path);
    return path;
  }

  /** @param instance the resource's name */
  call(
    action: string,
    parameters: Readonly<Record<string, string>> = {},
    shell = '/bin/sh',
    instance = 'agent:0',
  ) {
    const reskey = Object.entries({ ...this.usual, ...parameters }).map(([key, value]) => [
      `OCF_RESKEY_${key}`,
      value,
    ]);
    const result = spawnSync(shell, [this.agent, action], {
      encoding: 'utf8',
      timeout: 30_000,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        PATH: `${this.folder}/bin:${process.env['PATH']}`,
        HA_RSCTMP: join(this.folder, 'state'),
        OCF_RESOURCE_INSTANCE: instance,
        ...this.variables,
        ...Object.fromEntries(reskey),
      },
    });
    return { status: result.status, log: result.stderr };
  }

  monitor(parameters: Readonly<Record<string, string>> = {}, shell?: string) {
    return this.call('monitor', { CRM_meta_interval: '1000', ...parameters }, shell);
  }

  /** The lines of the record, once there are so many; a little later, to see one too many. */
  recorded(lines: number): string[] {
    const read = () => readFileSync(this.record, 'utf8').split('\n').slice(0, -1);
    for (let tries = 0; tries < 100 && read().length < lines; tries++) pause(100);
    pause(300);
    return read();
  }

  /** The values of an attribute that attrd_updater has received so far; `gone` where it deleted it. */
  attributes(name = 'kp_test'): string[] {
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
    endWatcher(join(this.folder, 'state'));
    // Scripts in the background may still write to the old name.
    renameSync(this.folder, `${this.folder}.over`);
    rmSync(`${this.folder}.over`, { recursive: true });
  }
}

export function pause(milliseconds: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
}

/** The installed files that are shell scripts. */
export const shellAgents = Object.keys(agentText).filter((name) => name !== 'watcher.py') as (
  | AgentName
  | 'mail'
)[];

/** An agent as it is installed; agent-folder.ts has written it. */
export function agentFile(name: keyof typeof agentText): string {
  return join(inject('agentFolder'), name);
}
