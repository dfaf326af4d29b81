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

/** Resources of ocf:kp2pcm:track on one node, with shorter times. Resource `a` has the attribute `kp_a`. */
export class TrackingStage extends AgentStage {
  readonly stateFolder = join(this.folder, 'state');
  private readonly started = new Map<string, { parameters: Parameters; shell: string | undefined }>();

  constructor() {
    super('track', { user: 'root', CRM_meta_on_node: 'lb1' });
    // No cluster runs here, whatever does on this machine.
    for (const name of ['crm_attribute', 'crm_mon', 'crmadmin', 'crm_resource', 'pidof'])
      this.program(`bin/${name}`, '#!/bin/sh\nexit 1\n');
    this.agent = this.program('track', replaceTime(agentText.track, '  sleep 10\n', ''));
  }

  /** Installs the watcher beside the agent, as the fast profile does. */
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

  /** Runs one monitor, as Pacemaker does, and waits until its check has ended. */
  check(resource: string): void {
    const { parameters, shell } = this.started.get(resource) ?? {};
    const monitored = this.of('monitor', resource, { CRM_meta_interval: '1000', ...parameters }, shell);
    expect(monitored).toEqual({ status: 0, log: '' });
    this.waitForCheck(resource);
  }

  /** On a busy machine a check may take longer than the agent waits. */
  private waitForCheck(resource: string): void {
    spawnSync('flock', ['-w', '20', join(this.stateFolder, `track-${resource}.state.lock`), 'true']);
  }

  /** Runs monitors until Pacemaker has received these values of the resource's attribute, and no others. */
  async told(resource: string, values: readonly string[]): Promise<void> {
    await expect.poll(() => this.valuesAfterCheck(resource)).toEqual(values);
  }

  /** Runs monitors until Pacemaker has received this value last. */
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
