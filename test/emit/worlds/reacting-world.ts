import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { groupByKey } from '../../../src/collections/group-by-key.ts';
import { listAgentRequirements, listChecksThatAffectPlacement } from '../../../src/emit/scripts/needs.ts';
import { renderCibXml } from '../../../src/emit/targets/cib.ts';
import { formatIpAddress, parseIpAddress } from '../../../src/keepalived/words/ip-address.ts';
import { getResourceLookupTables } from '../../../src/plan/contents.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { StubCorosyncCluster } from './corosync-world.ts';

const rules = readFileSync(new URL('rules.sh', import.meta.url), 'utf8');

/**
 * Simulated nodes that keep state. Commands of the scripts change that state, and rules.sh simulates how Keepalived and
 * Pacemaker react.
 */
export class ReactingWorld extends StubCorosyncCluster {
  readonly nodeNames: readonly string[];

  /** Sets up nodes on which Keepalived is running, with each VIP on its preferred node. */
  constructor(plan: Plan) {
    super(plan);
    const nodes = plan.nodes.map(({ name }) => name);
    this.nodeNames = nodes;
    for (const name of ['on', 'boot', 'masked', 'started', 'corosync']) mkdirSync(join(this.folder, name));
    for (const node of nodes)
      for (const name of ['on', 'boot']) this.writeFile(`${name}/${node}-keepalived`, 'yes\n');
    this.writeFile('planned', formatPlannedVips(plan));
    this.writeFile('planned-cib', renderCibXml(plan));
    const [[, ...needed] = []] = listAgentRequirements(
      getResourceLookupTables(plan).primitives.map(({ agent }) => agent),
    );
    for (const name of needed) {
      const path = name.startsWith('ocf:')
        ? name.replace('ocf', 'agents').replaceAll(':', '/')
        : `bin/${name}`;
      mkdirSync(dirname(join(this.folder, path)), { recursive: true });
      if (!existsSync(join(this.folder, path)))
        symlinkSync(relative(dirname(path), 'program'), join(this.folder, path));
    }
    const cloned = plan.resources.flatMap((resource) =>
      resource.kind === 'clone' ? [`${resource.of}\n`] : [],
    );
    this.writeFile('clones', cloned.join(''));
    const withVip = plan.instances.flatMap(({ group, addresses }) => (addresses.length > 0 ? group : []));
    const others = plan.resources.filter(({ kind, id }) => kind === 'group' && !withVip.includes(id));
    this.writeFile('groups-without-vip', others.map(({ id }) => `${id}\n`).join(''));
    this.writeFile('addresses', '');
    this.writeFile('asleep/status', 'State:\tT (stopped)\n');
    this.addResultsOfHealthyChecks(plan);
    const answers = `${this.folder}-answers`;
    mkdirSync(answers);
    const settings = `ALL_NODES='${nodes.join(' ')}'\nanswers='${answers}'\n`;
    this.writeFile('stand-ins', `${this.readFile('stand-ins')}\n${settings}${rules}`);
    this.writeCorosyncFiles({ name: plan.cluster.name, token: plan.cluster.tokenMs }, undefined, 'made');
    this.callScriptFunctions('check.sh', 'react\necho "$no_configuration" >"$STUB_WORLD/cib"');
    this.writeFile('hook', 'answer_call "$@"\n');
    this.writeFile('calls', '');
  }

  /** Gives each health check of the plan that has no result yet a node attribute that means success. */
  private addResultsOfHealthyChecks(plan: Plan): void {
    const known = this.readFile('attributes') ?? '';
    const values = listChecksThatAffectPlacement(plan)
      .filter(([, name]) => !known.includes(`name="${name}"`))
      .map(([, name, , bad]) => `<attribute name="${name}" value="${bad === '0' ? 1 : 0}"/>\n`);
    this.writeFile('attributes', known + values.join(''));
  }

  /** Replaces the scripts with those of another plan for the same nodes. */
  replaceScriptsWithNextPlan(next: Plan): void {
    this.writeGeneratedScripts(next);
    this.addResultsOfHealthyChecks(next);
    this.writeFile('planned-next', formatPlannedVips(next));
    this.writeFile('planned-cib', renderCibXml(next));
  }

  /** Lists the nodes that hold a VIP on an interface other than lo. */
  listNodesWithVip(address: string): string[] {
    const lines = (this.readFile('addresses') ?? '').split('\n').map((line) => line.split(' '));
    return lines.flatMap(([node = '', held, place]) => (held === address && place !== 'lo' ? [node] : []));
  }

  /** The VIPs of the plan. */
  get vips(): string[] {
    return (this.readFile('planned') ?? '')
      .trim()
      .split('\n')
      .map((line) => line.split(' ')[0] ?? '');
  }

  /**
   * Lists the Keepalived and Pacemaker units that are running (`on`) or enabled (`boot`), in the form `lb1-keepalived`.
   */
  listSystemdUnits(which: 'on' | 'boot'): string[] {
    const names = readdirSync(join(this.folder, which)).sort();
    return names.filter(
      (name) => /-(?:keepalived|pacemaker)$/.test(name) && this.readFile(`${which}/${name}`) !== '',
    );
  }

  get isInMaintenance(): boolean {
    return Boolean(this.readFile('primitives')) && /^true/.test(this.readFile('maintenance-mode') ?? '');
  }

  /** Returns an independent copy of the simulated nodes in their current state. */
  copy(): this {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-nodes-'));
    execFileSync('cp', ['-a', '-T', this.folder, folder]);
    rmSync(join(folder, 'main'), { force: true });
    const world: this = Object.create(Object.getPrototypeOf(this));
    return Object.assign(world, this, { folder });
  }

  /**
   * A hash of the files that hold the state of the simulated nodes. If two simulations have the same hash, a script
   * behaves the same way in both.
   */
  get stateHash(): string {
    const hash = createHash('sha256');
    for (const name of readdirSync(this.folder, { recursive: true, encoding: 'utf8' }).sort()) {
      const path = join(this.folder, name);
      if (/^(?:bin|agents|calls|main|scratch|status|lock)\b|\.log$/.test(name) || !statSync(path).isFile())
        continue;
      hash.update(`${name}\0${readFileSync(path, 'utf8').replaceAll(this.folder, '')}\0`);
    }
    return hash.digest('hex');
  }

  /** Removes the injected fault, so that later commands succeed. */
  removeInjectedFault(): void {
    for (const name of ['fault', 'fault-before', 'turns', 'main', 'work/full'])
      rmSync(join(this.folder, name), { force: true });
  }

  /** Moves the state files to a small tmpfs, so that a test can fill up their disk. */
  moveStateFilesToSmallDisk(): void {
    const work = join(this.folder, 'work');
    const saved = `${work}-saved`;
    mkdirSync(work, { recursive: true });
    execFileSync('cp', ['-a', work, saved]);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'none', work]);
    execFileSync('cp', ['-a', '-T', saved, work]);
    rmSync(saved, { recursive: true });
  }

  fillStateFileDisk(): void {
    spawnSync('dd', ['if=/dev/zero', `of=${join(this.folder, 'work/full')}`, 'bs=4k'], { stdio: 'ignore' });
  }

  override remove(): void {
    spawnSync('umount', ['--quiet', join(this.folder, 'work')], { stdio: 'ignore' });
    // Remove the cache of query results too. All copies of these simulated nodes share the cache of the original.
    rmSync(`${this.folder}-answers`, { recursive: true, force: true });
    super.remove();
  }
}

/** Formats an IP address as the kernel prints it. */
function formatAddressLikeKernel(text: string): string {
  const address = parseIpAddress(text);
  return address ? formatIpAddress(address.family, address.value) : text;
}

/** Returns one line for each VIP, with its nodes in order of preference. VIPs of the same resource are adjacent. */
function formatPlannedVips({ instances, constraints }: Plan): string {
  const lines = instances.flatMap(({ group, addresses }) => {
    const scores = constraints.flatMap((constraint) =>
      constraint.kind === 'prefers' && constraint.resource === group ? [constraint] : [],
    );
    const nodes = scores.sort((one, other) => other.score - one.score).map(({ node }) => node);
    const together = [...groupByKey(addresses, ({ resource }) => resource).values()].flat();
    return together.map(({ address, prefixLength, interfaces, resource }) => {
      const places = Object.entries(interfaces).map(([node, name]) => `${node}:${name}`);
      return [
        formatAddressLikeKernel(address),
        places.join(';'),
        prefixLength,
        resource,
        group,
        ...nodes,
      ].join(' ');
    });
  });
  return `${lines.join('\n')}\n`;
}
