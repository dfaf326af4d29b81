import { expect, it, vi } from 'vitest';
import { Checksums, readProject } from './checksums.ts';
import { databaseByAgent, InputFinder } from './inputs.ts';
import { listParts, type Part } from './parts.ts';

const project = readProject();
const finder = new InputFinder(project);
const parts = listParts();

function getPart(name: string): Part {
  const part = parts.find((other) => other.name === name);
  if (!part) throw new Error(`There is no part ${name}.`);
  return part;
}

const listInputs = ({ command, generateScripts }: Part): string[] =>
  finder.listInputs(command, generateScripts !== undefined);

it.each([
  [
    'live/vmac',
    'test/nodes/live/vmac.test.ts test/nodes/harness/test-image.sh vitest.config.ts test/setup.ts',
  ],
  ['live/vmac', 'templates/agents/vmac templates/agents/parts/ocf-agent.sh templates/migrate.sh.hbs'],
  ['live/vmac', 'src/cli/nodes/programs/inside.sh build/precompile.mjs package-lock.json'],
  ['live/watchdog', 'docs/guide/fencing.md'],
  ['live/secrets', 'test/nodes/live/archived/1.0.0-secrets.tar.gz'],
  ['live/like-rhel', 'test/nodes/other-systems/imitate-rhel.sh'],
  [
    'gate/default',
    'src/cli/main.ts build/build.mjs src/collect/node-functions.sh test/tools/with-release.sh',
  ],
  ['gate/lvs', 'test/nodes/harness/in-kernel.sh test/nodes/harness/slow-clock.c'],
  [
    'data/redis/events',
    'templates/agents/redis templates/agents/parts/redis-settings.sh docs/guide/database.md',
  ],
  ['data/postgresql/events', 'templates/agents/pgsqlms fixtures/replicated/postgresql/kp2pcm.yaml'],
  ['kernel/machines', 'src/cli/bundle/program.ts fixtures/companion/nfs-three-nodes/node1/etc/exports'],
  ['kernel/networks', 'test/nodes/prove/networks.ts'],
  ['inputs/verify/fixtures', 'fixtures/pairs/crossed/web1.conf'],
  ['inputs/docs/ci', 'docs/guide/ci.md'],
  ['mistakes/logic', 'test/tools/mistakes.txt test/architecture.test.ts'],
])('%s depends on %s', (name, paths) => {
  const inputs = listInputs(getPart(name));
  expect(paths.split(' ').filter((path) => !inputs.includes(path))).toEqual([]);
});

it.each(['gate/default', 'live/vmac'])('%s depends on no manual, other test or agent of Redis', (name) => {
  const unrelated = /^docs\/|^[A-Z]+\.md$|(?<!live\/vmac)\.test\.ts$|^templates\/agents\/(?:parts\/)?redis/;
  expect(listInputs(getPart(name)).filter((path) => unrelated.test(path))).toEqual([]);
});

it('each part with a migration depends on the translator, and on the scripts or all their templates', () => {
  const withoutMigration = ['live/harness', 'live/no-reboot', 'live/real-answers', 'kernel/vrf'];
  const templates = [...project.keys()].filter((path) => /^templates\/(?!agents\/)/.test(path));
  const migrating = parts.filter(
    ({ name }) => !name.startsWith('inputs/') && !withoutMigration.includes(name),
  );
  for (const part of migrating) {
    const needed = new Set(['src/emit/render.ts', ...(part.generateScripts ? [] : templates)]);
    expect([...needed.difference(new Set(listInputs(part)))], part.name).toEqual([]);
  }
});

it('a fixture gets the agent of a database only if its input names that database', () => {
  const outputs = [...project].filter(([path]) => /^fixtures\/.*\/expected\.txt$/.test(path));
  for (const [agent, database] of Object.entries(databaseByAgent)) {
    const users = outputs.filter(([, text]) => text.includes(agent.replace('templates/agents/', 'kp2pcm:')));
    expect(users, agent).not.toEqual([]);
    for (const [output] of users) {
      const directory = output.replace('expected.txt', '');
      const inputs = [...project].filter(
        ([path]) => path.startsWith(directory) && !/expected|case\.md/.test(path),
      );
      expect(inputs.map(([, text]) => text).join(), output).toMatch(database);
    }
  }
});

it('a checksum changes with an input, the command, the scripts and the selected release, and with nothing else', () => {
  const files = { 'test/a.ts': "import './b.ts'; // A note.\n// c.ts\n", 'test/b.ts': '', 'test/c.ts': '' };
  const part = { name: 'a/a', command: ['test/a.ts'], generateScripts: () => 'old' };
  const identify = ({ edits = {}, changes = {}, env = {} }) =>
    new Checksums(new Map(Object.entries({ ...files, ...edits })), env).identify({ ...part, ...changes });
  const isKept = (change: Parameters<typeof identify>[0]) => identify(change) === identify({});
  expect(isKept({ edits: { 'test/b.ts': ';' } })).toBe(false);
  expect(isKept({ changes: { command: ['test/a.ts', '--quick'] } })).toBe(false);
  expect(isKept({ changes: { generateScripts: () => 'new' } })).toBe(false);
  expect(isKept({ env: { KP2PCM_RELEASE: '/old' } })).toBe(false);
  expect(isKept({ edits: { 'test/c.ts': ';', 'README.md': '' }, env: { KP2PCM_CORPUS: '/more' } })).toBe(
    true,
  );
});

it('no scripts are generated for a result whose files have changed', () => {
  const part = { name: 'a/a', command: ['test/a.ts'], generateScripts: vi.fn() };
  expect(new Checksums(new Map([['test/a.ts', '']])).matches(part, '00000000-00000000')).toBe(false);
  expect(part.generateScripts).not.toHaveBeenCalled();
});
