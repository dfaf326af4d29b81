import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { CommandResult } from '../../../src/cli/nodes/run-command.ts';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { translate } from '../../../src/translate.ts';
import { parseKp2pcmYaml } from '../../companion/companion-of.ts';
import { createMemoryTree } from '../../memory-tree.ts';
import { waitUntil } from '../harness/live-cluster.ts';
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
import type { Product } from './product.ts';
import { type Write, Writers } from './writers.ts';

/** What an event has cost the two clients. */
export interface Outcome {
  readonly event: string;
  readonly acknowledged: number;
  /** The writes that were refused or timed out. */
  readonly failed: number;
  /** The writes that were acknowledged, and that the node with the VIP lacks after the event. */
  readonly lost: number;
  /** The longest time in which no client could write. */
  readonly pauseS: number;
}

/** A pair with replicated data, to which two clients write all the time. */
export class DataPair {
  readonly product: Product;
  readonly nodes: DataNodes;
  readonly outcomes: Outcome[] = [];
  onOutcome = (_outcome: Outcome): void => undefined;
  #writers: Writers | undefined;
  #lost = new Set<number>();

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

  async destroy(): Promise<void> {
    this.#writers?.stop();
    await this.nodes.network.destroy();
  }

  #readFixture(): Record<string, string> {
    const root = fileURLToPath(
      new URL(`../../../fixtures/replicated/${this.product.fixture}/`, import.meta.url),
    );
    const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.startsWith('db') && statSync(root + path).isFile(),
    );
    return Object.fromEntries(paths.map((path) => [path, readFileSync(root + path, 'utf8')]));
  }

  /** Translates the fixture with the manual's kp2pcm.yaml, and copies the scripts to a directory on db1. */
  async installScripts(
    directory: string,
    edit = (text: string) => text,
    yaml = this.product.yaml,
  ): Promise<void> {
    const files = Object.entries(this.#readFixture()).map(([path, text]) => [path, edit(text)]);
    const { plan, diagnostics } = translate({
      nodes: nodeNames.map((name) => ({
        name,
        named: true,
        path: `${name}/etc/keepalived/keepalived.conf`,
        absoluteIncludes: 'own-tree',
      })),
      files: createMemoryTree(Object.fromEntries(files)),
      options: { companion: parseKp2pcmYaml(yaml) },
    });
    assert.ok(plan, JSON.stringify(diagnostics));
    const scripts = emitArtefacts(plan).filter(({ name }) => name.endsWith('.sh'));
    for (const { name, text } of [...scripts, { name: 'password', text: 'password\n' }])
      await writeFile(this.nodes, 'db1', `${directory}/${name}`, text, 600);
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

  async waitForWrites(): Promise<void> {
    await this.#writers?.waitForSuccess(120 * this.product.slowness);
  }

  async startKeepalived(primary: NodeName): Promise<void> {
    await run(this.nodes, primary, 'systemctl start keepalived');
    await this.waitOn(primary, `${holdsVip} && ${this.product.isPrimary}`);
    await run(this.nodes, peerOf(primary), 'systemctl start keepalived');
    await this.waitOn(peerOf(primary), this.product.isFollowing);
  }

  async findHolders(): Promise<NodeName[]> {
    const holds = await Promise.all(
      nodeNames.map(async (node) => (await this.nodes.isOn(node)) && succeeds(this.nodes, node, holdsVip)),
    );
    return nodeNames.filter((_, index) => holds[index]);
  }

  async #readRecords(node: NodeName): Promise<Set<number>> {
    return new Set((await run(this.nodes, node, this.product.listRecords)).split(/[\s\0]+/).map(Number));
  }

  /**
   * Causes an event, and counts the writes until both clients can write again.
   */
  async measure(event: string, cause: () => Promise<unknown>): Promise<Outcome> {
    const all = this.#writers?.writes ?? [];
    const [from, beganMs] = [all.length, Date.now()];
    await cause();
    await this.waitUntil('one node holds the VIP', 60, async () => (await this.findHolders()).length === 1);
    await this.waitForWrites();
    const until = all.length;
    const [holder = 'db1'] = await this.findHolders();
    const records = await this.#readRecords(holder);
    // An event can also lose writes that were acknowledged before it began.
    const lost = all
      .slice(0, until)
      .filter(
        ({ number, isAcknowledged }) => isAcknowledged && !records.has(number) && !this.#lost.has(number),
      );
    for (const { number } of lost) this.#lost.add(number);
    const outcome = { event, ...countWrites(all.slice(from, until), beganMs), lost: lost.length };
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

function countWrites(writes: readonly Write[], beganMs: number): Omit<Outcome, 'event' | 'lost'> {
  const times = [beganMs, ...writes.flatMap(({ isAcknowledged, timeMs }) => (isAcknowledged ? timeMs : []))];
  const longestMs = times.reduce(
    (longest, time, index) => Math.max(longest, time - (times[index - 1] ?? time)),
    0,
  );
  const acknowledged = times.length - 1;
  return { acknowledged, failed: writes.length - acknowledged, pauseS: Math.round(longestMs / 100) / 10 };
}
