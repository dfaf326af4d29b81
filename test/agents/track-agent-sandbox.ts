import { spawnSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { agentText } from '../../templates/agents/index.ts';
import { AgentSandbox } from './agent-sandbox.ts';
import { findWatcherPid } from './watching-process.ts';

type Parameters = Readonly<Record<string, string>>;
type TrackAgent = 'track' | 'track-script';

function shortenDelayInSource(text: string, original: string, replacement: string): string {
  if (!text.includes(original)) throw new Error(`the program lacks ${original}`);
  return text.replace(original, replacement);
}

/**
 * Runs resources of the agent `track` or `track-script` in a temporary directory, with shortened delays. Each resource
 * sets a node attribute named after it. For example, resource `a` sets `kp_a`.
 */
export class TrackAgentSandbox extends AgentSandbox {
  readonly stateFolder = join(this.folder, 'state');
  private readonly started = new Map<string, { parameters: Parameters; shell: string | undefined }>();

  constructor(agent: TrackAgent = 'track') {
    super(agent, { user: 'root', CRM_meta_on_node: 'lb1' });
    // Replace these tools with stubs that fail, so that the agent never sees a real cluster on this machine.
    for (const name of ['cibadmin', 'crm_attribute', 'crm_mon', 'crmadmin', 'crm_resource', 'pidof'])
      this.writeExecutable(`bin/${name}`, `#!/bin/sh\nexit ${name === 'pidof' ? 1 : 102}\n`);
    this.agent = this.writeExecutable(agent, shortenDelayInSource(agentText[agent], '  sleep 10\n', ''));
  }

  /**
   * Installs watcher.py next to the agent, as a migration with `--agents fast` does. The watcher's delays are shortened
   * for the tests.
   */
  installWatcher(): string {
    const idle = shortenDelayInSource(agentText['watcher.py'], 'IDLE_S = 10.0', 'IDLE_S = 0.8');
    return this.writeExecutable('watcher.py', shortenDelayInSource(idle, '= 60.0, 5.0', '= 0.15, 0.1'));
  }

  getStateFile(resource: string): string {
    const suffix = basename(this.agent) === 'track-script' ? '.script.state' : '';
    return join(this.stateFolder, `track-${resource}.state${suffix}`);
  }

  runResourceAction(action: string, resource: string, parameters: Parameters = {}, shell?: string) {
    return this.runAction(action, { name: `kp_${resource}`, ...parameters }, shell, resource);
  }

  startResource(resource: string, parameters: Parameters, shell?: string): void {
    this.started.set(resource, { parameters, shell });
    expect(this.runResourceAction('start', resource, parameters, shell)).toEqual({ status: 0, log: '' });
    this.waitForCheck(resource);
  }

  /**
   * Runs the monitor action of a resource once, and waits until the check that it starts in the background has
   * finished.
   */
  monitorAndWaitForCheck(resource: string): void {
    const { parameters, shell } = this.started.get(resource) ?? {};
    const monitored = this.runResourceAction(
      'monitor',
      resource,
      { CRM_meta_interval: '1000', ...parameters },
      shell,
    );
    expect(monitored).toEqual({ status: 0, log: '' });
    this.waitForCheck(resource);
  }

  /**
   * Waits until the resource's background check has released its lock file. On a busy machine, the agent can return
   * before the check has finished.
   */
  private waitForCheck(resource: string): void {
    spawnSync('flock', ['-w', '20', `${this.getStateFile(resource)}.lock`, 'true']);
  }

  /** Repeats the monitor action until the history of the resource's node attribute is exactly `values`. */
  async waitForAttributeHistory(resource: string, values: readonly string[]): Promise<void> {
    await expect.poll(() => this.monitorAndGetAttributeHistory(resource)).toEqual(values);
  }

  /** Repeats the monitor action until the latest value of the resource's node attribute is `value`. */
  async waitForAttributeValue(resource: string, value: string): Promise<void> {
    await expect.poll(() => this.monitorAndGetAttributeHistory(resource).at(-1)).toBe(value);
  }

  private monitorAndGetAttributeHistory(resource: string): string[] {
    this.monitorAndWaitForCheck(resource);
    return this.getAttributeHistory(`kp_${resource}`);
  }

  get watcherPid(): number | undefined {
    return findWatcherPid(this.stateFolder);
  }
}
