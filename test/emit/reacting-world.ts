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
import { groupedBy } from '../../grammar/source/grouped.ts';
import { cibXml } from '../../src/emit/cib.ts';
import { requiredBy, watchedBy } from '../../src/emit/script-needs.ts';
import { formatIpAddress, parseIpAddress } from '../../src/keepalived/words/ip-address.ts';
import { contentsOf } from '../../src/plan/contents.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { CorosyncWorld } from './corosync-world.ts';

const rules = readFileSync(new URL('rules.sh', import.meta.url), 'utf8');

/** Nodes with a state: what the scripts do there has its effect, and Keepalived and Pacemaker answer it (rules.sh). */
export class ReactingWorld extends CorosyncWorld {
  /** Keepalived runs everywhere, and each address is on its best node. */
  constructor(plan: Plan) {
    super(plan);
    const nodes = plan.nodes.map(({ name }) => name);
    for (const name of ['on', 'boot', 'masked', 'started', 'corosync']) mkdirSync(join(this.folder, name));
    for (const node of nodes)
      for (const name of ['on', 'boot']) this.lay(`${name}/${node}-keepalived`, 'yes\n');
    this.lay('planned', plannedLines(plan));
    this.lay('planned-cib', cibXml(plan));
    const [[, ...needed] = []] = requiredBy(contentsOf(plan).primitives.map(({ agent }) => agent));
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
    this.lay('clones', cloned.join(''));
    const withVip = plan.instances.flatMap(({ group, addresses }) => (addresses.length > 0 ? group : []));
    const others = plan.resources.filter(({ kind, id }) => kind === 'group' && !withVip.includes(id));
    this.lay('groups-without-vip', others.map(({ id }) => `${id}\n`).join(''));
    this.lay('addresses', '');
    this.lay('asleep/status', 'State:\tT (stopped)\n');
    // No check fails.
    const values = watchedBy(plan).map(
      ([, name, , bad]) => `<attribute name="${name}" value="${bad === '0' ? 1 : 0}"/>\n`,
    );
    this.lay('attributes', values.join(''));
    const answers = `${this.folder}-answers`;
    mkdirSync(answers);
    const settings = `ALL_NODES='${nodes.join(' ')}'\nanswers='${answers}'\n`;
    this.lay('stand-ins', `${this.read('stand-ins')}\n${settings}${rules}`);
    this.layCluster({ name: plan.cluster.name, token: plan.cluster.tokenMs }, undefined, 'made');
    this.call('check.sh', 'react\necho "$no_configuration" >"$STUB_WORLD/cib"');
    this.lay('hook', 'answer_call "$@"\n');
    this.lay('calls', '');
  }

  /** From now on the scripts are those of another plan for the same nodes. */
  laySecondPlan(next: Plan): void {
    this.layScripts(next);
    this.lay('planned-next', plannedLines(next));
    this.lay('planned-cib', cibXml(next));
  }

  /** The nodes that have an address on an interface of their own. */
  holders(address: string): string[] {
    const lines = (this.read('addresses') ?? '').split('\n').map((line) => line.split(' '));
    return lines.flatMap(([node = '', held, place]) => (held === address && place !== 'lo' ? [node] : []));
  }

  /** Addresses of the plan. */
  get addresses(): string[] {
    return (this.read('planned') ?? '')
      .trim()
      .split('\n')
      .map((line) => line.split(' ')[0] ?? '');
  }

  /** Which of the two runs, or starts at boot, and where: `lb1-keepalived`. */
  units(which: 'on' | 'boot'): string[] {
    const names = readdirSync(join(this.folder, which)).sort();
    return names.filter(
      (name) => /-(?:keepalived|pacemaker)$/.test(name) && this.read(`${which}/${name}`) !== '',
    );
  }

  get isInMaintenance(): boolean {
    return Boolean(this.read('primitives')) && /^true/.test(this.read('maintenance-mode') ?? '');
  }

  /** The same nodes once more. */
  copy(): ReactingWorld {
    const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-nodes-'));
    execFileSync('cp', ['-a', '-T', this.folder, folder]);
    rmSync(join(folder, 'main'), { force: true });
    const world: ReactingWorld = Object.create(ReactingWorld.prototype);
    return Object.assign(world, this, { folder });
  }

  /** The same for two worlds in which a script does the same. */
  get state(): string {
    const hash = createHash('sha256');
    for (const name of readdirSync(this.folder, { recursive: true, encoding: 'utf8' }).sort()) {
      const path = join(this.folder, name);
      if (/^(?:bin|agents|calls|main|scratch|status|lock)\b|\.log$/.test(name) || !statSync(path).isFile())
        continue;
      hash.update(`${name}\0${readFileSync(path, 'utf8').replaceAll(this.folder, '')}\0`);
    }
    return hash.digest('hex');
  }

  /** From now on nothing goes wrong any more. */
  endFault(): void {
    for (const name of ['fault', 'fault-before', 'turns', 'main', 'work/full'])
      rmSync(join(this.folder, name), { force: true });
  }

  /** The notes get a disk of their own, which can be full. */
  limitNotes(): void {
    const work = join(this.folder, 'work');
    const saved = `${work}-saved`;
    mkdirSync(work, { recursive: true });
    execFileSync('cp', ['-a', work, saved]);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'none', work]);
    execFileSync('cp', ['-a', '-T', saved, work]);
    rmSync(saved, { recursive: true });
  }

  fillNotes(): void {
    spawnSync('dd', ['if=/dev/zero', `of=${join(this.folder, 'work/full')}`, 'bs=4k'], { stdio: 'ignore' });
  }

  override remove(): void {
    spawnSync('umount', ['--quiet', join(this.folder, 'work')], { stdio: 'ignore' });
    // Those of the first one, for all copies.
    rmSync(`${this.folder}-answers`, { recursive: true, force: true });
    super.remove();
  }
}

/** As the kernel prints it. */
function shown(text: string): string {
  const address = parseIpAddress(text);
  return address ? formatIpAddress(address.family, address.value) : text;
}

/** A line for each address, the best node first; those of a resource stand together. */
function plannedLines({ instances, constraints }: Plan): string {
  const lines = instances.flatMap(({ group, addresses }) => {
    const scores = constraints.flatMap((constraint) =>
      constraint.kind === 'prefers' && constraint.resource === group ? [constraint] : [],
    );
    const nodes = scores.sort((one, other) => other.score - one.score).map(({ node }) => node);
    const together = [...groupedBy(addresses, ({ resource }) => resource).values()].flat();
    return together.map(({ address, prefixLength, interfaces, resource }) => {
      const places = Object.entries(interfaces).map(([node, name]) => `${node}:${name}`);
      return [shown(address), places.join(';'), prefixLength, resource, group, ...nodes].join(' ');
    });
  });
  return `${lines.join('\n')}\n`;
}
