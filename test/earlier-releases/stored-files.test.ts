// What people have stored opens, whole, in every later release.
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { listCollectedLogins } from '../../src/cli/collect/logins.ts';
import type { CliIo } from '../../src/cli/session.ts';
import { emitArtefacts, judgePlan, type Plan, translate } from '../../src/index.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { extractStoredSite, readStoredFile, type StoredSite, storedSites } from './stored/archive.ts';

const workplace = useTemporaryDirectory();
const sites = Object.keys(storedSites) as StoredSite[];
const readPlan = (directory: string): Plan =>
  JSON.parse(readFileSync(workplace.path(directory, 'plan.json'), 'utf8'));
const readStoredPlan = (site: StoredSite): Plan => JSON.parse(readStoredFile(site, 'out/plan.json'));

/** Extracts a site, and keeps a copy of its output directory as `stored`. */
function openSite(site: StoredSite): void {
  extractStoredSite(site, workplace.path());
  cpSync(workplace.path('out'), workplace.path('stored'), { recursive: true });
}

async function succeed(command: string): Promise<string> {
  const { exitCode, stdout, stderr } = await workplace.kp2pcm(command.split(' '));
  expect(exitCode, stderr).toBe(0);
  return stdout + stderr;
}

/** Returns what the user has decided, and what a new release must therefore keep. */
const listDecisions = ({ agents = 'fast', nodes, cluster, instances }: Plan) => ({
  ...{ agents, name: cluster.name, quorum: cluster.quorumPolicy, device: cluster.quorumDevice?.host },
  nodes: nodes.map(({ name }) => name),
  vips: instances.flatMap(({ addresses }) => addresses.map(({ address }) => address)),
});

describe.each(sites)('an output directory of %s', (site) => {
  it('opens with diff, and keeps its settings and its VIPs when it is written again', async () => {
    openSite(site);
    expect(await succeed('diff stored out')).toContain('No difference.');
    // The first release did not record its input files.
    await succeed(site === '0.1.0' ? '-o out lb1.conf lb2.conf' : 'regenerate out');
    await succeed('regenerate --check out');
    expect(listDecisions(readPlan('out'))).toEqual(listDecisions(readPlan('stored')));
    const { stdout, stderr } = await workplace.kp2pcm(['diff', 'stored', 'out']);
    expect(stderr).toBe('');
    expect(stdout).toContain('stay where they are, without downtime: 192.0.2.50 192.0.2.51 2001:db8:77::50');
  });

  it('has a plan from which the library writes the report', () => {
    const report = emitArtefacts(readStoredPlan(site)).find(({ name }) => name === 'MIGRATION.md');
    expect(report?.text).toContain('2001:db8:77::50');
  });
});

it.each<StoredSite>(['1.0.0', '1.0.0 with --plain'])('the plan of %s keeps its ID', async (site) => {
  openSite(site);
  await succeed('regenerate out');
  expect(readPlan('out').planId).toBe(readPlan('stored').planId);
});

it('a plan without a list of warnings keeps its risk, and its verdict is provisional', () => {
  expect(judgePlan(readStoredPlan('0.4.0'))).toMatchObject({
    risks: [{ code: 'KP382' }],
    provisional: expect.stringContaining('kp2pcm regenerate'),
  });
  expect(judgePlan(readStoredPlan('0.6.0')).provisional).toBeUndefined();
});

it('kp2pcm.sha256 of 0.2.0 still shows an edited script', async () => {
  openSite('0.2.0');
  workplace.write({ 'out/check.sh': 'edited\n' });
  const { exitCode, stderr } = await workplace.kp2pcm(['regenerate', '--check', 'out']);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("edited or missing in 'out': check.sh\n")]);
});

// For such input, 1.0.0 has written the same files as are stored, with only one more warning.
it.each([
  ['router_id lb', 'router_id \xe4lb'],
  ['auth_pass Example1', 'auth_pass Ex\xe4mple'],
])(
  'a directory with Latin-1 in `%s` regenerates after iconv, with the same commands',
  async (ascii, latin1) => {
    openSite('1.0.0');
    const paths = ['lb1.conf', 'lb2.conf'].map((name) => workplace.path(name));
    for (const path of paths)
      writeFileSync(path, readFileSync(path, 'utf8').replace(ascii, latin1), 'latin1');
    const { exitCode, stderr } = await workplace.kp2pcm(['regenerate', 'out']);
    expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/KP063.*iconv/s)]);
    expect(readPlan('out')).toEqual(readPlan('stored'));

    for (const path of paths)
      writeFileSync(path, execFileSync('iconv', ['-f', 'latin1', '-t', 'utf-8', path]));
    await succeed('regenerate out');
    const converted = readPlan('out');
    expect(converted.planId).toBe(readPlan('stored').planId);
    for (const name of ['lb1.conf', 'lb2.conf']) workplace.write({ [name]: readStoredFile('1.0.0', name) });
    await succeed('regenerate out');
    const listWords = ({ commands }: Plan) => commands.map(({ words }) => words);
    expect(listWords(converted)).toEqual(listWords(readPlan('out')));
  },
);

it('the report of a plan of 0.4.0 explains the page of the manual that the plan cites', () => {
  const texts = emitArtefacts(readStoredPlan('0.4.0')).flatMap(({ name, text }) =>
    name.endsWith('.md') ? text : [],
  );
  expect(texts.join('')).toContain('fencing.md in the manual');
  expect(texts.join('')).not.toContain('docs/fencing.md');
});

it('the library keeps the check script of a plan of 0.6.0 that it gets as the earlier plan', () => {
  const path = (node: string, name: string) => `${node}/etc/keepalived/${name}`;
  const paths = ['lb1', 'lb2'].flatMap((node) => [path(node, 'keepalived.conf'), path(node, 'check.sh')]);
  const { plan } = translate({
    nodes: ['lb1', 'lb2'].map((name) => ({
      name,
      named: true,
      path: path(name, 'keepalived.conf'),
      absoluteIncludes: 'own-tree',
    })),
    files: createMemoryTree(Object.fromEntries(paths.map((one) => [one, readStoredFile('0.6.0', one)]))),
    options: { manageServices: true, earlierPlan: readStoredPlan('0.6.0') },
  });
  expect(plan?.heldBackChecks).toEqual(['chk_web']);
});

it('kp2pcm.yaml of 0.8.0 keeps its services and its token, and its quotes still accept their warnings', async () => {
  openSite('0.8.0');
  expect(await succeed('regenerate out')).not.toMatch(/KP(?:303|390|394)\b.* to accept/);
  const { cluster, resources, warnings = [] } = readPlan('out');
  expect(cluster.tokenMs).toBe(3000);
  expect(resources.map(({ id }) => id)).toEqual(expect.arrayContaining(['proxy-clone', 'app']));
  const accepted = warnings.flatMap(({ code, accepted }) => (accepted === 'Reviewed.' ? code : []));
  expect(accepted.sort()).toEqual(['KP303', 'KP390', 'KP394']);
});

it.each<StoredSite>(['0.6.0', '0.7.0'])(
  'the directories that %s has collected give a new translation their facts and scripts',
  async (site) => {
    openSite(site);
    await succeed('-o new lb1/ lb2/');
    expect(readPlan('new')).toMatchObject({
      isCollected: true,
      release: '2.2.7',
      nodes: [{ addresses: ['192.0.2.1'] }, { addresses: ['192.0.2.2'] }],
      unreadScripts: [],
      offers: [{ agent: 'systemd:haproxy' }],
    });
  },
);

it('the logins that 0.7.0 has recorded are found', () => {
  openSite('0.7.0');
  // A record has the absolute paths of its site, which is now in another place.
  const records = 'state/kp2pcm/logins';
  for (const name of readdirSync(workplace.path(records))) {
    const text = readStoredFile('0.7.0', `${records}/${name}`);
    workplace.write({
      [`${records}/${name}`]: text.replaceAll(`/srv/stored/${storedSites['0.7.0']}`, workplace.path()),
    });
  }
  const io = { cwd: workplace.path(), env: { XDG_STATE_HOME: workplace.path('state') } } as unknown as CliIo;
  const logins = listCollectedLogins(workplace.path('out/migrate.sh'), io);
  expect(logins.map(({ destination }) => destination).sort()).toEqual(['root@lb1', 'root@lb2']);
});

describe('a document that only other programs read', () => {
  it.each<[schema: string, StoredSite, path: string]>([
    ...sites.map((site): [string, StoredSite, string] => ['plan', site, 'out/plan.json']),
    ['config', '0.1.0', 'config.json'],
    ['verify', '0.2.0', 'verify.json'],
  ])("is valid under today's %s.schema.json if %s wrote it", (name, site, path) => {
    const schema = readFileSync(new URL(`../../docs/${name}.schema.json`, import.meta.url), 'utf8');
    const validate = new Ajv2020({ allErrors: true }).compile(JSON.parse(schema));
    validate(JSON.parse(readStoredFile(site, path)));
    expect(validate.errors).toBeNull();
  });

  /** Lists each field with the type of its value, such as `.counts.error number`. */
  function listFields(value: unknown, path = ''): string[] {
    if (typeof value !== 'object' || value === null) return [`${path} ${typeof value}`];
    return Object.entries(value).flatMap(([key, part]) =>
      listFields(part, Array.isArray(value) ? `${path}[]` : `${path}.${key}`),
    );
  }

  it.each<[path: string, StoredSite, command: string, stream: 'stdout' | 'stderr']>([
    ['config.json', '0.1.0', '--emit config', 'stdout'],
    ['diagnostics.json', '0.1.0', '--diagnostics json', 'stderr'],
    ['survey.json', '0.3.0 with --plain', 'survey --format json', 'stdout'],
  ])('still has the format and all fields of the %s of %s', async (path, site, command, stream) => {
    openSite(site);
    const stored = JSON.parse(readStoredFile(site, path));
    const today = JSON.parse((await workplace.kp2pcm(`${command} lb1.conf lb2.conf`.split(' ')))[stream]);
    expect(today.format).toBe(stored.format);
    expect(new Set(listFields(stored)).difference(new Set(listFields(today)))).toEqual(new Set());
  });
});
