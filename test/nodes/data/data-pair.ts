import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { pause, waitUntil } from '../harness/live-cluster.ts';
import {
  type DataNodes,
  type NodeName,
  nodeNames,
  peerOf,
  run,
  runOnBoth,
  succeeds,
  vip,
  writeFile,
} from './data-nodes.ts';
import { otherRelease } from './manual.ts';
import type { Product } from './product.ts';
import { generateScripts, generateScriptsOfRelease, slowDownMonitors } from './scripts.ts';
import { countWrites, type WriteCounts } from './write-counts.ts';
import { Writers } from './writers.ts';

export interface Outcome extends WriteCounts {
  readonly event: string;
}

/** The check in keepalived.conf fails on a node that has this file. */
export const checkFailureFile = '/var/tmp/check-fails';

/** A pair with replicated data, to which two clients write all the time. */
export class DataPair {
  readonly product: Product;
  readonly nodes: DataNodes;
  readonly outcomes: Outcome[] = [];
  onOutcome = (_outcome: Outcome): void => undefined;
  #writers: Writers | undefined;
  #lost = new Set<number>();
  /** The first write and the start time of the next outcome. */
  #next = { from: 0, beganMs: 0 };

  constructor(product: Product, nodes: DataNodes) {
    this.product = product;
    this.nodes = nodes;
  }

  async setUp(): Promise<void> {
    await this.product.install(this.nodes);
    for (const [path, text] of Object.entries(this.#readFixture())) {
      const [node, ...rest] = path.split('/');
      const mode = path.endsWith('.sh') ? 755 : 644;
      await writeFile(this.nodes, node as NodeName, `/${rest.join('/')}`, text, mode);
    }
    await runOnBoth(this.nodes, 'systemctl enable keepalived 2>&1; sync -f /etc');
    await this.startKeepalived('db1');
    this.#writers = new Writers(this.nodes.network, this.product.pace);
    await this.waitForWrites();
  }

  /** Lets the clients write to a pair that an earlier run has set up. Their numbers are higher than that run's. */
  async resume(): Promise<void> {
    const [holder] = await this.findHolders();
    assert.ok(holder, 'no node holds the VIP');
    const last = [...(await this.#readRecords(holder))].reduce((one, other) => Math.max(one, other));
    this.#writers = new Writers(this.nodes.network, this.product.pace, (index) => [
      vip,
      last + (index + 1) * 200_000,
    ]);
    this.#next = { from: 0, beganMs: Date.now() };
  }

  stopClients(): void {
    this.#writers?.stop();
  }

  /** Stops the clients, and leaves the nodes up. */
  async keepRunning(): Promise<void> {
    this.stopClients();
    await this.nodes.network.keepRunning();
    // The clients would otherwise print their last write into a closed pipe.
    await pause(1000);
  }

  async destroy(): Promise<void> {
    this.stopClients();
    await this.nodes.network.destroy();
  }

  #readFixture(): Record<string, string> {
    if (this.product.files) return this.product.files;
    const root = fileURLToPath(
      new URL(`../../../fixtures/replicated/${this.product.fixture}/`, import.meta.url),
    );
    const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.startsWith('db') && statSync(root + path).isFile(),
    );
    const { editFixture = String } = this.product;
    const files = Object.fromEntries(
      paths.map((path) => [path, editFixture(readFileSync(root + path, 'utf8'))]),
    );
    for (const node of nodeNames) {
      const path = `${node}/etc/keepalived/keepalived.conf`;
      const text = files[path] ?? '';
      const [, check] = /^ +script "(.*)"$/m.exec(text) ?? [];
      if (!check) continue;
      files[path] = text.replace(check, '/etc/keepalived/alive.sh');
      files[`${node}/etc/keepalived/alive.sh`] = `#!/bin/sh\n[ ! -e ${checkFailureFile} ] && exec ${check}\n`;
    }
    return files;
  }

  /** Translates the fixture with the manual's kp2pcm.yaml, and copies the scripts to a directory on db1. */
  async installScripts(
    directory: string,
    { edit = (text: string) => text, yaml = this.product.yaml, release = otherRelease } = {},
  ): Promise<void> {
    const files = Object.fromEntries(
      Object.entries(this.#readFixture()).map(([path, text]) => [path, edit(text)]),
    );
    const scripts = release ? generateScriptsOfRelease(release, files, yaml) : generateScripts(files, yaml);
    const factor = this.product.pace.protocol === 'nfs' ? this.product.slowness : 1;
    for (const { name, text } of [...scripts, { name: 'password', text: 'password\n' }])
      await writeFile(this.nodes, 'db1', `${directory}/${name}`, slowDownMonitors(text, factor), 600);
  }

  runScript(directory: string, command: string): Promise<CommandResult> {
    return this.nodes.tryRun('db1', `cd ${directory} && bash ${command} 2>&1`);
  }

  waitUntil(description: string, seconds: number, condition: () => Promise<boolean>): Promise<void> {
    return waitUntil(description, seconds * this.product.slowness, condition);
  }

  waitOn(node: NodeName, script: string, seconds = 90): Promise<void> {
    return this.waitUntil(`${node}: ${script}`, seconds, () =>
      succeeds(this.nodes, node, `sleep 0.5; ${script}`),
    );
  }

  async waitForWrites(seconds = 120): Promise<void> {
    await this.#writers?.waitForSuccess(seconds * this.product.slowness);
  }

  async startKeepalived(primary: NodeName): Promise<void> {
    await run(this.nodes, primary, 'systemctl start keepalived');
    await this.waitOn(primary, `${holdsVip} && ${this.product.isPrimary}`);
    await run(this.nodes, peerOf(primary), 'systemctl start keepalived');
    await this.waitOn(peerOf(primary), this.product.isFollowing);
  }

  findHolders(): Promise<NodeName[]> {
    return this.findNodes(holdsVip);
  }

  /** Returns the nodes on which a script succeeds. */
  async findNodes(script: string): Promise<NodeName[]> {
    const holds = await Promise.all(
      nodeNames.map(async (node) => (await this.nodes.isOn(node)) && succeeds(this.nodes, node, script)),
    );
    return nodeNames.filter((_, index) => holds[index]);
  }

  /** Waits until a node has the write that was acknowledged last. */
  async waitForLastWrite(node: NodeName): Promise<void> {
    const last = this.#writers?.writes.filter(({ isAcknowledged }) => isAcknowledged).at(-1);
    await this.waitOn(node, `${this.product.listRecords} | grep -x ${last?.number}`);
  }

  async #readRecords(node: NodeName): Promise<Set<number>> {
    return new Set((await run(this.nodes, node, this.product.listRecords)).split(/[\s\0]+/).map(Number));
  }

  /**
   * Causes an event, and counts the writes until both clients can write again.
   */
  async measure(event: string, cause: () => Promise<unknown>): Promise<Outcome> {
    this.#next = { from: this.#writers?.writes.length ?? 0, beganMs: Date.now() };
    await cause();
    await this.waitUntil('one node holds the VIP', 60, async () => (await this.findHolders()).length === 1);
    await this.waitForWrites();
    const [holder = 'db1'] = await this.findHolders();
    return this.recordOutcome(event, await this.countWrites(holder));
  }

  /** Counts the writes since the last outcome. Without a primary, a loss shows only in a later outcome. */
  async countWrites(primary: NodeName | undefined): Promise<WriteCounts> {
    const all = this.#writers?.writes ?? [];
    const { from, beganMs } = this.#next;
    const until = all.length;
    this.#next = { from: until, beganMs: Date.now() };
    const records = primary && (await this.#readRecords(primary));
    // An event can also lose writes that were acknowledged before it began.
    const lost = all
      .slice(0, until)
      .filter(
        ({ number, isAcknowledged }) =>
          isAcknowledged && records && !records.has(number) && !this.#lost.has(number),
      );
    for (const { number } of lost) this.#lost.add(number);
    return countWrites(all.slice(from, until), lost, beganMs);
  }

  recordOutcome(event: string, counts: WriteCounts): Outcome {
    const outcome = { ...counts, event };
    this.outcomes.push(outcome);
    this.onOutcome(outcome);
    return outcome;
  }

  /** Ignores the writes that are missing now. The reset between two events under Keepalived is not measured. */
  async forgetLostWrites(primary: NodeName): Promise<void> {
    await this.waitForWrites();
    const written = [...(this.#writers?.writes ?? [])];
    const records = await this.#readRecords(primary);
    this.#lost = new Set(written.flatMap(({ number }) => (records.has(number) ? [] : number)));
  }

  /** Checks that the VIP and the only primary are on this node, and that the replica has the same data. */
  async expectHealthyPair(primary: NodeName): Promise<void> {
    const { product, nodes } = this;
    await this.waitOn(peerOf(primary), product.isFollowing);
    assert.deepEqual(await this.findHolders(), [primary]);
    assert.ok(await succeeds(nodes, primary, product.isPrimary));
    assert.ok(!(await succeeds(nodes, peerOf(primary), product.isPrimary)));
    await this.waitUntil('both nodes have the same data', 30, async () => {
      if (product.haveSameData) return product.haveSameData(nodes);
      // The clients go on writing, so the replica must lie between two readings of the primary.
      const before = await this.#readRecords(primary);
      const copy = await this.#readRecords(peerOf(primary));
      const after = await this.#readRecords(primary);
      return (
        [...before].every((number) => copy.has(number)) && [...copy].every((number) => after.has(number))
      );
    });
  }
}

export const holdsVip = `ip -o addr show dev eth0 | grep -F ' ${vip}/'`;

/** Turns the timeout of a wait into `false`. */
export const succeedsInTime = (wait: Promise<void>): Promise<boolean> =>
  wait.then(
    () => true,
    () => false,
  );
