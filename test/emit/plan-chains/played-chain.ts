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

/** Where each address is: `lb1 eth0/24`. */
type Places = ReadonlyMap<string, string>;

interface Run {
  readonly status: number | null;
  readonly output: string;
}

/** Nodes whose cluster is a file, and which one plan after the other is brought to. */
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

  /** Runs migrate.sh of a plan, with the stand-ins for the nodes. */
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

  /** What pcs is known to make of the plan's commands. */
  private writeConfiguration(plan: Plan): void {
    // Pacemaker's ids of nodes in a simulation are their names.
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
    // Pacemaker has found what runs, and started nothing.
    if (event.kind === 'refresh') this.write('started', '');
    execFileSync(pathOf('cluster.py'), [this.folder, 'react']);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** What migrate.sh says that becomes of each address. */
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

/** What has become of it, in the same words. */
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

/** Without what people have set. */
function planned(cib: string): string {
  const own = (value: unknown) => {
    if (!Array.isArray(value)) return value;
    return value.filter((item) => !`${item?.id ?? item}`.startsWith('own-'));
  };
  const content = contentOfCib(cib);
  const properties = Object.entries({ ...content.properties, 'maintenance-mode': '' }).sort();
  return JSON.stringify({ ...content, properties }, (key, value) => {
    if (key === 'failure-timeout') return '';
    // A list that runs stays as it is, in another order too.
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

/** What is wrong after a step. */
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

/** What is wrong after the first step that something is wrong after. */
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
