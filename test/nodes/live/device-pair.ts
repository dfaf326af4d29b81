// An active/active pair with the quorum device lb3.
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { copyOutputToNode, generateOutputFiles } from '../harness/bundle.ts';
import { startKeepalived, waitForVipsOnPreferredNodes } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';
import { printLine } from '../prove/watch.ts';
import { optionsByDirectory, setup } from './setups/active-active-setup.ts';

export const pair = ['lb1', 'lb2'];
export const [vipOfLb1, vipOfLb2] = ['192.0.2.50', '192.0.2.51'];
export const installedScripts = '/var/lib/kp2pcm/cluster/scripts';
export const passwordOptions = '--password-file /root/new/password --device-password-file /root/new/password';
const port = 8080;

/** Returns the commands in the code blocks of a section of the manual. */
export function readCommandsOfManual(page: string, heading: string): string[] {
  const text = readFileSync(new URL(`../../../docs/guide/${page}`, import.meta.url), 'utf8');
  const section = text.split(/^#{2,} /m).find((part) => part.startsWith(`${heading}\n`)) ?? '';
  const commands = [...section.matchAll(/```sh\n([\s\S]*?)```/g)].map(([, block = '']) => block.trim());
  if (commands.length === 0) throw new Error(`${page} has no commands under "${heading}"`);
  return commands;
}

export class DevicePair {
  readonly cluster: LiveCluster;

  private constructor(cluster: LiveCluster) {
    this.cluster = cluster;
  }

  static async boot(name: string): Promise<DevicePair> {
    return new DevicePair(await LiveCluster.boot(`${name}-${process.pid}`, [...pair, 'lb3']));
  }

  /** Migrates the pair. The scripts are in /root/new on lb1 afterwards. */
  async migrate(directory: keyof typeof optionsByDirectory): Promise<void> {
    const { cluster } = this;
    await this.startDevice();
    for (const node of pair) await this.startWebServer(node);
    await startKeepalived(cluster, setup, pair);
    const files = generateOutputFiles(setup, pair, optionsByDirectory[directory]);
    await copyOutputToNode(cluster, 'lb1', files, '/root/new');
    await this.runOrFail(`bash /root/new/migrate.sh --yes ${passwordOptions}`);
  }

  async startWebServer(node: string): Promise<void> {
    const { start } = await installWebServer(this.cluster, port);
    await this.cluster.run(node, `${start} &>/dev/null`);
  }

  async startDevice(): Promise<void> {
    await this.cluster.run(
      'lb3',
      'systemctl disable --now pacemaker corosync; systemctl enable --now pcsd corosync-qnetd',
    );
  }

  /** Replaces lb3. All test nodes get the same certificate authority from their image, so lb3 must create its own. */
  async reinstallDevice(): Promise<void> {
    await this.cluster.powerOff('lb3');
    await this.cluster.eraseNodeDisk('lb3');
    await this.cluster.powerOn('lb3');
    await this.cluster.run(
      'lb3',
      'rm -r /etc/corosync/qnetd/nssdb; corosync-qnetd-certutil -i -G; chgrp -R coroqnetd /etc/corosync/qnetd/nssdb',
    );
    await this.startDevice();
  }

  run(command: string, node = 'lb1'): Promise<CommandResult> {
    return this.cluster.tryRun(node, `exec 2>&1; ${command}`);
  }

  async runOrFail(command: string, node = 'lb1'): Promise<string> {
    const { status, stdout } = await this.run(command, node);
    expect(status, stdout).toBe(0);
    return stdout;
  }

  /** Sends HTTP requests to the VIPs during an action, and expects that none of them fails. */
  async expectNoFailedRequest(
    event: string,
    action: () => Promise<unknown>,
    [vip, ...others]: readonly string[] = [vipOfLb1, vipOfLb2],
  ): Promise<void> {
    if (vip === undefined) return void (await action());
    const [requests] = await countHttpRequestsDuring(this.cluster, vip, [port], () =>
      this.expectNoFailedRequest(event, action, others),
    );
    printLine(`${event}: ${requests?.failed} of ${requests?.sent} requests to ${vip} failed`);
    expect(requests?.sent).toBeGreaterThan(0);
    expect.soft(requests?.failed, `${event}, ${vip}`).toBe(0);
  }

  async waitForHttpAnswer(vip: string): Promise<void> {
    const request = `python3 -c 'import http.client as h; c = h.HTTPConnection("${vip}", ${port}, timeout=1); c.request("GET", "/"); c.getresponse()'`;
    await waitUntil(`${vip} answers`, 90, async () => (await this.run(request, 'client')).status === 0);
  }

  /** Waits until `check.sh --brief` on a node prints a line that matches the pattern. */
  async waitForBriefStatus(node: string, pattern: RegExp): Promise<void> {
    const readStatus = async () => (await this.run(`bash ${installedScripts}/check.sh --brief`, node)).stdout;
    await expect.poll(readStatus, { timeout: 120_000, interval: 1000 }).toMatch(pattern);
  }

  /** Waits for quorum, and runs the command of the manual that ends no-quorum-policy=ignore. check.sh must ask for it. */
  async restoreQuorumPolicy(command: string): Promise<void> {
    await waitUntil(
      'lb1 has quorum',
      120,
      async () => (await this.run('corosync-quorumtool -s')).status === 0,
    );
    expect((await this.run(`bash ${installedScripts}/check.sh`)).stdout).toContain(command);
    await this.runOrFail(command);
    await this.waitUntilHealthy();
  }

  async waitUntilHealthy(): Promise<void> {
    await this.waitForBriefStatus('lb1', /^OK /);
    await waitForVipsOnPreferredNodes(this.cluster, setup);
  }
}
