import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { AgentStage } from './agent-stage.ts';
import { findWatcher } from './watching-process.ts';

type Parameters = Readonly<Record<string, string>>;

function replaceTime(text: string, usual: string, short: string): string {
  if (!text.includes(usual)) throw new Error(`the program lacks ${usual}`);
  return text.replace(usual, short);
}

/**
 * Runs resources of the agent ocf:kp2pcm:track in a temporary directory, with shortened delays. Each resource sets a
 * node attribute named after it. For example, resource `a` sets `kp_a`.
 */
export class TrackingStage extends AgentStage {
  readonly stateFolder = join(this.folder, 'state');
  private readonly started = new Map<string, { parameters: Parameters; shell: string | undefined }>();

  constructor() {
    super('track', { user: 'root', CRM_meta_on_node: 'lb1' });
    // Replace these tools with stubs that fail, so that the agent never sees a real cluster on this machine.
    for (const name of ['crm_attribute', 'crm_mon', 'crmadmin', 'crm_resource', 'pidof'])
      this.program(`bin/${name}`, '#!/bin/sh\nexit 1\n');
    this.agent = this.program('track', replaceTime(agentText.track, '  sleep 10\n', ''));
  }

  /**
   * Installs watcher.py next to the agent, as a migration with `--agents fast` does. The watcher's delays are shortened
   * for the tests.
   */
  installWatcher(): string {
    const idle = replaceTime(agentText['watcher.py'], 'IDLE_S = 10.0', 'IDLE_S = 0.8');
    return this.program('watcher.py', replaceTime(idle, '= 60.0, 5.0', '= 0.4, 0.2'));
  }

  of(action: string, resource: string, parameters: Parameters = {}, shell?: string) {
    return this.call(action, { name: `kp_${resource}`, ...parameters }, shell, resource);
  }

  start(resource: string, parameters: Parameters, shell?: string): void {
    this.started.set(resource, { parameters, shell });
    expect(this.of('start', resource, parameters, shell)).toEqual({ status: 0, log: '' });
    this.waitForCheck(resource);
  }

  /**
   * Runs the monitor action of a resource once, and waits until the check that it starts in the background has
   * finished.
   */
  check(resource: string): void {
    const { parameters, shell } = this.started.get(resource) ?? {};
    const monitored = this.of('monitor', resource, { CRM_meta_interval: '1000', ...parameters }, shell);
    expect(monitored).toEqual({ status: 0, log: '' });
    this.waitForCheck(resource);
  }

  /**
   * Waits until the resource's background check has released its lock file. On a busy machine, the agent can return
   * before the check has finished.
   */
  private waitForCheck(resource: string): void {
    spawnSync('flock', ['-w', '20', join(this.stateFolder, `track-${resource}.state.lock`), 'true']);
  }

  /** Repeats the monitor action until the history of the resource's node attribute is exactly `values`. */
  async told(resource: string, values: readonly string[]): Promise<void> {
    await expect.poll(() => this.valuesAfterCheck(resource)).toEqual(values);
  }

  /** Repeats the monitor action until the latest value of the resource's node attribute is `value`. */
  async toldLast(resource: string, value: string): Promise<void> {
    await expect.poll(() => this.valuesAfterCheck(resource).at(-1)).toBe(value);
  }

  private valuesAfterCheck(resource: string): string[] {
    this.check(resource);
    return this.attributes(`kp_${resource}`);
  }

  get watcher(): number | undefined {
    return findWatcher(this.stateFolder);
  }
}
