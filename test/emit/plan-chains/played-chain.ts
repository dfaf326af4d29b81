import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { renderConfigurationXml } from '../../../src/emit/cib.ts';
import { emitScripts } from '../../../src/emit/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { contentOfCib } from '../targets/cib-content.ts';
import { changedByHand } from './changed-by-hand.ts';
import { type Event, type Step, translateSetup } from './random-chain.ts';

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const standIns = readFileSync(pathOf('stand-ins.sh'), 'utf8');

/** Maps each VIP to its node, interface and prefix length, for example `lb1 eth0/24`. */
type Places = ReadonlyMap<string, string>;

interface Run {
  readonly status: number | null;
  readonly output: string;
}

/** A simulated Pacemaker cluster whose CIB is a file. Tests apply several plans to it, one after another. */
class FileCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-chain-'));
  private events = 0;

  private readonly usesPcs: boolean;

  constructor(nodes: readonly string[], usesPcs: boolean) {
    this.usesPcs = usesPcs;
    const cib = execFileSync('cibadmin', ['--empty'], { encoding: 'utf8' });
    this.write('live.xml', cib);
    const up = nodes.flatMap((node) => ['--node-up', node]);
    const words = ['--simulate', '--quorum=1', '--xml-file', this.path('live.xml'), ...up];
    execFileSync('crm_simulate', [...words, '--save-output', this.path('live.xml')]);
    for (const name of ['addresses', 'started', 'bad']) this.write(name, '');
    mkdirSync(this.path('plan'));
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  read(name: string): string {
    return existsSync(this.path(name)) ? readFileSync(this.path(name), 'utf8') : '';
  }

  write(name: string, text: string): void {
    writeFileSync(this.path(name), text);
  }

  lines(name: string): string[][] {
    return this.read(name)
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => line.split(' '));
  }

  get places(): Places {
    return new Map(
      this.lines('addresses').map(([node, address = '', dev, length]) => [
        address,
        `${node} ${dev}/${length}`,
      ]),
    );
  }

  /** Runs the `configure` step of the plan's migrate.sh. Stubs replace the commands that would run on the nodes. */
  async migrate(plan: Plan, killBefore = '. 0', after = ''): Promise<Run> {
    const [script] = emitScripts(plan, ['migrate.sh']);
    const text = (script?.text ?? '').replace(
      /\nmain "\$@"\n$/,
      () => `\n${standIns}\nmain "$@"\n${after}\n`,
    );
    this.write('plan/migrate.sh', text);
    if (!this.usesPcs) this.writeConfiguration(plan);
    const env = {
      ...process.env,
      WORLD: this.folder,
      CLUSTER: pathOf('cluster.py'),
      KILL_BEFORE: killBefore,
      KP_WORK_DIR: this.path('work'),
      KP_LOCK_FILE: this.path('lock'),
    };
    return new Promise((resolve) => {
      const words = [
        '-c',
        'exec bash "$@" 2>&1',
        'bash',
        this.path('plan/migrate.sh'),
        '--yes',
        '--step',
        'configure',
      ];
      execFile('bash', words, { env, encoding: 'utf8' }, (error, output) =>
        resolve({ status: error ? Number(error.code ?? -1) : 0, output }),
      );
    });
  }

  /** Writes the CIB configuration that pcs would build for the plan, so that the test need not run the slow pcs. */
  private writeConfiguration(plan: Plan): void {
    // Render the configuration and replace each node id with the node's name, because crm_simulate uses names as ids.
    const configuration = renderConfigurationXml(plan).join('\n');
    this.write(
      'plan/configuration.xml',
      configuration.replaceAll(/<node id="\d+" uname=("[^"]*")/g, '<node id=$1 uname=$1'),
    );
  }

  happen(event: Event): void {
    if (event.kind === 'check') {
      const line = `${event.node} kp_check_web\n`;
      const bad = this.read('bad');
      this.write('bad', bad.includes(line) ? bad.replace(line, '') : bad + line);
    } else this.write('live.xml', changedByHand(this.read('live.xml'), event, `own-${++this.events}`));
    // Clear the record of resource starts after a refresh. Pacemaker then knows that the resources run, but no longer
    // knows the parameters with which they were started.
    if (event.kind === 'refresh') this.write('started', '');
    execFileSync(pathOf('cluster.py'), [this.folder, 'react']);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Parses the output of migrate.sh and returns the effect that it announces for each VIP, such as `stays`. */
function announced(output: string): Map<string, string> {
  const [, text = ''] = output.split('Effect on the VIPs:\n');
  const said = new Map<string, string>();
  for (const line of text.split(/^\S/m)[0]?.split('\n') ?? []) {
    const [, stay] = /^ {2}stay where they are, without downtime: (.*)/.exec(line) ?? [];
    for (const address of stay?.split(' ') ?? []) said.set(address, 'stays');
    const [, address = '', rest = ''] = /^ {2}(\d\S*) (.*)/.exec(line) ?? [];
    if (address !== '')
      said.set(address, rest.replace(/,? (with a short downtime|without downtime|due to).*/, ''));
  }
  return said;
}

/** Describes what really happened to a VIP, in the wording that migrate.sh uses to announce the effect. */
function happened(address: string, before: Places, after: Places, events: readonly string[][]): string {
  const [was, is] = [before.get(address)?.split(' '), after.get(address)?.split(' ')];
  if (!was && !is) return 'stays down';
  if (!was) return `is added on ${is?.[0]}`;
  if (!is) return `is removed from ${was[0]}`;
  if (was[0] !== is[0]) return `moves from ${was[0]} to ${is[0]}`;
  if (was[1] !== is[1]) return `on ${was[0]} becomes ${is[1]}`;
  const wasAway = events.some(([what, , own]) => what === 'down' && own === address);
  return wasAway ? `restarts on ${was[0]}` : 'stays';
}

/** Returns the content of a CIB as text for comparison, without the changes that the test made as an administrator. */
function planned(cib: string): string {
  const own = (value: unknown) => {
    if (!Array.isArray(value)) return value;
    return value.filter((item) => !`${item?.id ?? item}`.startsWith('own-'));
  };
  const content = contentOfCib(cib);
  const properties = Object.entries({ ...content.properties, 'maintenance-mode': '' }).sort();
  return JSON.stringify({ ...content, properties }, (key, value) => {
    if (key === 'failure-timeout') return '';
    // Sort the VIPs of a shared resource, because migrate.sh keeps their old order even if the new plan has another.
    return key === 'ip' || key === 'addresses' ? value.split(' ').sort().join(' ') : own(value);
  }).replaceAll('},{', '},\n{');
}

function differences(one: string, other: string): string {
  const [a, b] = [one.split('\n'), other.split('\n')];
  return [
    ...a.filter((line) => !b.includes(line)).map((line) => `- ${line}`),
    ...b.filter((line) => !a.includes(line)).map((line) => `+ ${line}`),
  ].join('\n');
}

/** Applies one plan change to the simulated cluster, and returns the problems that it finds afterwards. */
async function playStep(cluster: FileCluster, { setup, event, killBefore }: Step): Promise<string[]> {
  const { plan } = translateSetup(setup);
  if (!plan) throw new Error('no plan');
  if (event) cluster.happen(event);
  const before = cluster.places;
  const own = cluster.read('live.xml');
  const { status, output } = await cluster.migrate(plan, killBefore);
  cluster.write('output', output);
  const [after, events] = [cluster.places, cluster.lines('events')];
  const said = announced(output);
  const wrong: string[] = [];
  if (status !== 0) {
    if (status === -1 && !/finds no rest/.test(output)) {
      for (const [address, words] of said)
        if (words === 'stays' && happened(address, before, after, events) !== 'stays')
          wrong.push(
            `${address} was to stay, and in the interrupted run it ${happened(address, before, after, events)}`,
          );
      return wrong;
    }
    if (/would be down after the change/.test(output) && planned(own) === planned(cluster.read('live.xml')))
      return [];
    return [`exit ${status}: ${output.slice(-1500)}`];
  }
  for (const address of new Set([...said.keys(), ...before.keys(), ...after.keys()])) {
    const truth = happened(address, before, after, events);
    if ((said.get(address) ?? 'stays') !== truth)
      wrong.push(`${address}: said ${said.get(address)}, but it ${truth}`);
  }
  const fresh = planned(cluster.read('work/new.xml'));
  if (planned(cluster.read('live.xml')) !== fresh)
    wrong.push(
      `the configuration is not the plan's:\n${differences(fresh, planned(cluster.read('live.xml')))}`,
    );
  const wanted = plan.instances.flatMap(({ addresses }) => addresses);
  for (const { address, interfaces, prefixLength } of wanted) {
    const [node = '', place] = after.get(address)?.split(' ') ?? [];
    if (place !== `${interfaces[node]}/${prefixLength}`) wrong.push(`${address} is at ${node} ${place}`);
  }
  for (const address of new Set(after.keys()))
    if (cluster.lines('addresses').filter((line) => line[1] === address).length > 1)
      wrong.push(`${address} is in two places`);
  return wrong;
}

/**
 * Applies a sequence of plans to a simulated cluster. Stops at the first step with problems, and returns those
 * problems.
 */
export async function playChain(
  steps: readonly Step[],
  usesPcs: boolean,
): Promise<{ at: number; wrong: string[]; folder: string }> {
  const [first, ...changes] = steps;
  const cluster = new FileCluster(first?.setup.nodes ?? [], usesPcs);
  const { plan } = first ? translateSetup(first.setup) : {};
  if (!plan) throw new Error('no plan');
  const { status, output } = await cluster.migrate(plan, '. 0', 'end_maintenance');
  if (status !== 0) return { at: 0, wrong: [output], folder: cluster.folder };
  for (const [index, step] of changes.entries()) {
    const wrong = await playStep(cluster, step);
    if (wrong.length > 0) return { at: index + 1, wrong, folder: cluster.folder };
  }
  cluster.remove();
  return { at: steps.length, wrong: [], folder: '' };
}
