import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { renderConfigurationXml } from '../../../src/emit/targets/cib.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { allowEdits } from '../../script-loader.ts';
import { normaliseCib } from '../targets/cib-content.ts';
import { applyManualChangeToCib } from './changed-by-hand.ts';
import { type Event, type Step, translateSetup } from './random-chain.ts';

const resolveTestFilePath = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const stubFunctions = readFileSync(resolveTestFilePath('stand-ins.sh'), 'utf8');

/** Maps each VIP to its node, interface and prefix length, for example `lb1 eth0/24`. */
type VipLocations = ReadonlyMap<string, string>;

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
    this.writeStateFile('live.xml', cib);
    const up = nodes.flatMap((node) => ['--node-up', node]);
    const words = ['--simulate', '--quorum=1', '--xml-file', this.resolveFilePath('live.xml'), ...up];
    execFileSync('crm_simulate', [...words, '--save-output', this.resolveFilePath('live.xml')]);
    for (const name of ['addresses', 'started', 'bad']) this.writeStateFile(name, '');
    mkdirSync(this.resolveFilePath('plan'));
  }

  resolveFilePath(name: string): string {
    return join(this.folder, name);
  }

  readStateFile(name: string): string {
    return existsSync(this.resolveFilePath(name)) ? readFileSync(this.resolveFilePath(name), 'utf8') : '';
  }

  writeStateFile(name: string, text: string): void {
    writeFileSync(this.resolveFilePath(name), text);
  }

  readLinesAsWords(name: string): string[][] {
    return this.readStateFile(name)
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => line.split(' '));
  }

  get vipLocations(): VipLocations {
    return new Map(
      this.readLinesAsWords('addresses').map(([node, address = '', dev, length]) => [
        address,
        `${node} ${dev}/${length}`,
      ]),
    );
  }

  /** Runs the `configure` step of the plan's migrate.sh. Stubs replace the commands that would run on the nodes. */
  async runConfigureStep(plan: Plan, killBefore = '. 0', after = ''): Promise<Run> {
    const [script] = renderMigrationScripts(plan, ['migrate.sh']);
    const text = allowEdits(script?.text ?? '').replace(
      /\nmain "\$@"\n$/,
      () => `\n${stubFunctions}\nmain "$@"\n${after}\n`,
    );
    this.writeStateFile('plan/migrate.sh', text);
    if (!this.usesPcs) this.writeCibConfiguration(plan);
    const env = {
      ...process.env,
      WORLD: this.folder,
      CLUSTER: resolveTestFilePath('cluster.py'),
      KILL_BEFORE: killBefore,
      KP_WORK_DIR: this.resolveFilePath('work'),
      KP_LOCK_FILE: this.resolveFilePath('lock'),
    };
    return new Promise((resolve) => {
      const words = [
        '-c',
        'exec bash "$@" 2>&1',
        'bash',
        this.resolveFilePath('plan/migrate.sh'),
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
  private writeCibConfiguration(plan: Plan): void {
    // Render the configuration and replace each node id with the node's name, because crm_simulate uses names as ids.
    const configuration = renderConfigurationXml(plan).join('\n');
    this.writeStateFile(
      'plan/configuration.xml',
      configuration.replaceAll(/<node id="\d+" uname=("[^"]*")/g, '<node id=$1 uname=$1'),
    );
  }

  applyEvent(event: Event): void {
    if (event.kind === 'check') {
      const line = `${event.node} kp_check_web\n`;
      const bad = this.readStateFile('bad');
      this.writeStateFile('bad', bad.includes(line) ? bad.replace(line, '') : bad + line);
    } else
      this.writeStateFile(
        'live.xml',
        applyManualChangeToCib(this.readStateFile('live.xml'), event, `own-${++this.events}`),
      );
    // Clear the record of resource starts after a refresh. Pacemaker then knows that the resources run, but no longer
    // knows the parameters with which they were started.
    if (event.kind === 'refresh') this.writeStateFile('started', '');
    execFileSync(resolveTestFilePath('cluster.py'), [this.folder, 'react']);
  }

  deleteTemporaryFiles(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Parses the output of migrate.sh and returns the effect that it announces for each VIP, such as `stays`. */
function parseAnnouncedVipEffects(output: string): Map<string, string> {
  const [, text = ''] = output.split('Effect on the VIPs:\n');
  const effects = new Map<string, string>();
  for (const line of text.split(/^\S/m)[0]?.split('\n') ?? []) {
    const [, stay] = /^ {2}stay where they are, without downtime: (.*)/.exec(line) ?? [];
    for (const address of stay?.split(' ') ?? []) effects.set(address, 'stays');
    const [, address = '', rest = ''] = /^ {2}(\d\S*) (.*)/.exec(line) ?? [];
    if (address !== '')
      effects.set(address, rest.replace(/,? (with a short downtime|without downtime|due to).*/, ''));
  }
  return effects;
}

/** Describes what really happened to a VIP, in the wording that migrate.sh uses to announce the effect. */
function describeActualVipEffect(
  address: string,
  before: VipLocations,
  after: VipLocations,
  events: readonly string[][],
): string {
  const [was, is] = [before.get(address)?.split(' '), after.get(address)?.split(' ')];
  if (!was && !is) return 'stays down';
  if (!was) return `is added on ${is?.[0]}`;
  if (!is) return `is removed from ${was[0]}`;
  if (was[0] !== is[0]) return `moves from ${was[0]} to ${is[0]}`;
  if (was[1] !== is[1]) return `on ${was[0]} becomes ${is[1]}`;
  const wasDown = events.some(([what, , eventAddress]) => what === 'down' && eventAddress === address);
  return wasDown ? `restarts on ${was[0]}` : 'stays';
}

/** Returns the content of a CIB as text for comparison, without the changes that the test made as an administrator. */
function serializeCibWithoutManualChanges(cib: string): string {
  const dropManuallyAddedItems = (value: unknown) => {
    if (!Array.isArray(value)) return value;
    return value.filter((item) => !`${item?.id ?? item}`.startsWith('own-'));
  };
  const content = normaliseCib(cib);
  const properties = Object.entries({ ...content.properties, 'maintenance-mode': '' }).sort();
  return JSON.stringify({ ...content, properties }, (key, value) => {
    if (key === 'failure-timeout') return '';
    // Sort the VIPs of a shared resource, because migrate.sh keeps their old order even if the new plan has another.
    return key === 'ip' || key === 'addresses'
      ? value.split(' ').sort().join(' ')
      : dropManuallyAddedItems(value);
  }).replaceAll('},{', '},\n{');
}

function diffLines(one: string, other: string): string {
  const [a, b] = [one.split('\n'), other.split('\n')];
  return [
    ...a.filter((line) => !b.includes(line)).map((line) => `- ${line}`),
    ...b.filter((line) => !a.includes(line)).map((line) => `+ ${line}`),
  ].join('\n');
}

/** Applies one plan change to the simulated cluster, and returns the problems that it finds afterwards. */
async function applyAndVerifyPlanChange(
  cluster: FileCluster,
  { setup, event, killBefore }: Step,
): Promise<string[]> {
  const { plan } = translateSetup(setup);
  if (!plan) throw new Error('no plan');
  if (event) cluster.applyEvent(event);
  const before = cluster.vipLocations;
  const cibBefore = cluster.readStateFile('live.xml');
  const { status, output } = await cluster.runConfigureStep(plan, killBefore);
  cluster.writeStateFile('output', output);
  const [after, events] = [cluster.vipLocations, cluster.readLinesAsWords('events')];
  const announcedEffects = parseAnnouncedVipEffects(output);
  const problems: string[] = [];
  if (status !== 0) {
    if (status === -1 && !/finds no rest/.test(output)) {
      for (const [address, words] of announcedEffects)
        if (words === 'stays' && describeActualVipEffect(address, before, after, events) !== 'stays')
          problems.push(
            `${address} was to stay, and in the interrupted run it ${describeActualVipEffect(address, before, after, events)}`,
          );
      return problems;
    }
    if (
      /would be down after the change/.test(output) &&
      serializeCibWithoutManualChanges(cibBefore) ===
        serializeCibWithoutManualChanges(cluster.readStateFile('live.xml'))
    )
      return [];
    return [`exit ${status}: ${output.slice(-1500)}`];
  }
  for (const address of new Set([...announcedEffects.keys(), ...before.keys(), ...after.keys()])) {
    const actualEffect = describeActualVipEffect(address, before, after, events);
    if ((announcedEffects.get(address) ?? 'stays') !== actualEffect)
      problems.push(`${address}: said ${announcedEffects.get(address)}, but it ${actualEffect}`);
  }
  const fresh = serializeCibWithoutManualChanges(cluster.readStateFile('work/new.xml'));
  if (serializeCibWithoutManualChanges(cluster.readStateFile('live.xml')) !== fresh)
    problems.push(
      `the configuration is not the plan's:\n${diffLines(fresh, serializeCibWithoutManualChanges(cluster.readStateFile('live.xml')))}`,
    );
  const wanted = plan.instances.flatMap(({ addresses }) => addresses);
  for (const { address, interfaces, prefixLength } of wanted) {
    const [node = '', place] = after.get(address)?.split(' ') ?? [];
    if (place !== `${interfaces[node]}/${prefixLength}`) problems.push(`${address} is at ${node} ${place}`);
  }
  for (const address of new Set(after.keys()))
    if (cluster.readLinesAsWords('addresses').filter((line) => line[1] === address).length > 1)
      problems.push(`${address} is in two places`);
  return problems;
}

/**
 * Applies a sequence of plans to a simulated cluster. Stops at the first step with problems, and returns those
 * problems.
 */
export async function applyAndVerifyPlanSequence(
  steps: readonly Step[],
  usesPcs: boolean,
): Promise<{ at: number; wrong: string[]; folder: string }> {
  const [first, ...changes] = steps;
  const cluster = new FileCluster(first?.setup.nodes ?? [], usesPcs);
  const { plan } = first ? translateSetup(first.setup) : {};
  if (!plan) throw new Error('no plan');
  const { status, output } = await cluster.runConfigureStep(plan, '. 0', 'end_maintenance_mode');
  if (status !== 0) return { at: 0, wrong: [output], folder: cluster.folder };
  for (const [index, step] of changes.entries()) {
    const wrong = await applyAndVerifyPlanChange(cluster, step);
    if (wrong.length > 0) return { at: index + 1, wrong, folder: cluster.folder };
  }
  cluster.deleteTemporaryFiles();
  return { at: steps.length, wrong: [], folder: '' };
}

/** Updates a simulated cluster from one plan to another, and returns what has happened to each of its VIPs. */
export async function listEffectsOfUpdate(earlier: Plan, plan: Plan): Promise<string[]> {
  const cluster = new FileCluster(
    earlier.nodes.map(({ name }) => name),
    false,
  );
  try {
    const first = await cluster.runConfigureStep(earlier, '. 0', 'end_maintenance_mode');
    if (first.status !== 0) throw new Error(first.output);
    const before = cluster.vipLocations;
    const { status, output } = await cluster.runConfigureStep(plan);
    if (status !== 0) throw new Error(output);
    const [after, events] = [cluster.vipLocations, cluster.readLinesAsWords('events')];
    return [...before.keys()]
      .map((vip) => `${vip} ${describeActualVipEffect(vip, before, after, events)}`)
      .sort();
  } finally {
    cluster.deleteTemporaryFiles();
  }
}
