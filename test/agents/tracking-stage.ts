import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { AgentStage } from './agent-stage.ts';
import { watchingProcess } from './watching-process.ts';

/** How long the agent's process waits, and shorter times for tests. */
const times: readonly (readonly [string, string])[] = [
  ['KEPT_S = 10', 'KEPT_S = 0.8'],
  ['LOOK_S, LOOK_AGAIN_S = 60, 5', 'LOOK_S, LOOK_AGAIN_S = 0.4, 0.2'],
];

/** Resources of ocf:kp2pcm:track on one node, and the process that looks after them. Resource `a` has the attribute `kp_a`. */
export class TrackingStage extends AgentStage {
  readonly stateFolder = join(this.folder, 'state');

  constructor() {
    super('track', { user: 'root', CRM_meta_on_node: 'lb1' });
    // No cluster runs here, whatever does on this machine.
    for (const name of ['crm_mon', 'crmadmin', 'crm_resource'])
      this.program(`bin/${name}`, '#!/bin/sh\nexit 1\n');
    let text: string = agentText.track;
    for (const [usual, short] of times) {
      if (!text.includes(usual)) throw new Error(`the agent lacks ${usual}`);
      text = text.replace(usual, short);
    }
    this.agent = join(this.folder, 'track');
    writeFileSync(this.agent, text);
    chmodSync(this.agent, 0o755);
  }

  of(action: string, resource: string, parameters: Readonly<Record<string, string>> = {}, shell?: string) {
    return this.call(action, { name: `kp_${resource}`, ...parameters }, shell, resource);
  }

  start(resource: string, parameters: Readonly<Record<string, string>>, shell?: string): void {
    expect(this.of('start', resource, parameters, shell)).toEqual({ status: 0, log: '' });
  }

  /** Waits until Pacemaker has been told these values of the resource's attribute, one after the other, and no others. */
  async told(resource: string, values: readonly string[]): Promise<void> {
    await expect.poll(() => this.attributes(`kp_${resource}`)).toEqual(values);
  }

  /** Waits until it has been told this value last, whatever came before. */
  async toldLast(resource: string, value: string): Promise<void> {
    await expect.poll(() => this.attributes(`kp_${resource}`).at(-1)).toBe(value);
  }

  get watching(): number | undefined {
    return watchingProcess(this.stateFolder);
  }
}
