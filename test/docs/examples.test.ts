import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { fillMarkedBlocks } from '../../docs/generate/marked-blocks.ts';
import { readCompanion } from '../../src/companion/companion.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { renderDowntimeTable, renderSizeTable, renderTierTable } from './readme-tables.ts';
import { generateTierSection } from './tier-sentences.ts';

// These tests run the examples of the manual with the configurations that the pages show.

const root = fileURLToPath(new URL('../../', import.meta.url));
const workplace = useTemporaryDirectory();

function readRepositoryFile(path: string): string {
  return readFileSync(`${root}${path}`, 'utf8');
}

/**
 * Returns the code blocks of a Markdown file that are in the given languages. Indented blocks lose their indentation.
 */
function findCodeBlocks(path: string, ...languages: string[]): string[] {
  return [...readRepositoryFile(path).matchAll(/^( *)```(\w*)\n([\s\S]*?)^\1```$/gm)]
    .filter(([, , language = '']) => languages.includes(language))
    .map(([, indentation, , text = '']) => text.replace(new RegExp(`^${indentation}`, 'gm'), ''));
}

/**
 * Writes the given MASTER configuration and a matching BACKUP configuration, under all file names that the manual uses.
 */
function writeMasterAndBackupConfigs(master: string): void {
  const backup = master.replace('state MASTER', 'state BACKUP').replace(/priority \d+/, 'priority 90');
  workplace.write({
    'keepalived.conf': master,
    'lb1.conf': master,
    'lb2.conf': backup,
    'lb1/etc/keepalived/keepalived.conf': master,
    'lb2/etc/keepalived/keepalived.conf': backup,
  });
}

const [firstPair = ''] = findCodeBlocks('docs/guide/migration.md', 'text');
const [haproxyPair = ''] = findCodeBlocks('docs/guide/services.md', 'text');
const [readmeExample = ''] = findCodeBlocks('README.md', 'text');
const translation = ['-o', 'migration/', 'lb1/', 'lb2/'];

/** Returns one side of the README's example. Side 0 is keepalived.conf, and side 1 has the pcs commands. */
const readSideOfExample = (index: number): string =>
  readmeExample
    .split('\n')
    .slice(2)
    .map((row) => row.split('|')[index] ?? '')
    .join('\n');

async function expectPageToShowOutput(path: string, name: string, output: string): Promise<void> {
  const filled = fillMarkedBlocks(readRepositoryFile(path), {
    ...generateTierSection(path),
    [name]: `\`\`\`\n${output.trimEnd()}\n\`\`\``,
  });
  await expect(filled).toMatchFileSnapshot(`${root}${path}`);
}

it('the pcs commands in the README are those that kp2pcm generates for its example', async () => {
  const splitCommands = (text: string) =>
    text
      .replaceAll('\\\n', '')
      .split('\n')
      .map((line) => line.trim().replace(/ +/g, ' '))
      .filter((line) => line.startsWith('pcs '));
  writeMasterAndBackupConfigs(readSideOfExample(0));
  const { stdout } = await workplace.kp2pcm(['lb1.conf', 'lb2.conf']);
  const shown = splitCommands(readSideOfExample(1));
  const [plan = ''] = /^plan\(\) \{$[\s\S]*?^\}$/m.exec(stdout) ?? [];
  expect(readmeExample).toContain(`${shown.length} of the ${splitCommands(plan).length} pcs commands`);
  expect(splitCommands(stdout)).toEqual(expect.arrayContaining(shown));
});

/** Runs the README's translation for production. */
async function translateAsInReadme(): Promise<void> {
  const [, words = ''] = /^kp2pcm (--quorum-device .+)$/m.exec(readRepositoryFile('README.md')) ?? [];
  expect((await workplace.kp2pcm(words.split(' '))).exitCode).toBe(0);
}

/** Makes the edit that the README's example of a pull request describes, and returns the output of its command. */
async function compareAsInReadme(): Promise<string> {
  const example = /set `(state BACKUP)` and `(\w+)` in both .* run `kp2pcm (diff .+?)`/;
  const [, state, keyword, words = ''] = example.exec(readRepositoryFile('README.md')) ?? [];
  writeMasterAndBackupConfigs(readSideOfExample(0).replace('state MASTER', `${state}\n${keyword}`));
  const { exitCode, stdout } = await workplace.kp2pcm(words.split(' '));
  expect(exitCode).toBe(1);
  return stdout;
}

it('the README has the real diff, tiers and sizes of the files, and the recorded downtimes', async () => {
  writeMasterAndBackupConfigs(readSideOfExample(0));
  await translateAsInReadme();
  const diff = await compareAsInReadme();
  const samples = ['lb1', 'lb2'].map((node) => `${root}fixtures/start/haproxy-pair/${node}.conf`);
  await workplace.kp2pcm(['-o', 'sample/', ...samples]);
  const filled = fillMarkedBlocks(readRepositoryFile('README.md'), {
    diff: `\`\`\`text\n${diff.trimEnd()}\n\`\`\``,
    tiers: renderTierTable(),
    sizes: renderSizeTable((name) => readFileSync(workplace.path('sample', name), 'utf8')),
    downtime: renderDowntimeTable(),
  });
  await expect(filled).toMatchFileSnapshot(`${root}README.md`);
});

it('the kp2pcm commands of the README succeed in their order', async () => {
  writeMasterAndBackupConfigs(readSideOfExample(0));
  // The live tests run `collect`, `run` and `rehearse`, which need nodes.
  const commands = [...readRepositoryFile('README.md').matchAll(/(?<=^|`)kp2pcm ([^>#`\n]+)/gm)]
    .map(([, words = '']) => words.trim())
    .filter((command) => !/^(?:collect|run|migrates|has) /.test(command));
  expect(commands.map((command) => command.split(' ')[0])).toEqual(
    expect.arrayContaining(['keepalived.conf', '--emit', '--quorum-device', 'diff', 'regenerate', 'page']),
  );
  for (const command of commands) {
    const { exitCode } = await workplace.kp2pcm(command.split(' '));
    expect({ command, exitCode }).toEqual({ command, exitCode: 0 });
  }
});

it('docs/guide/migration.md shows the real output of the translation', async () => {
  writeMasterAndBackupConfigs(firstPair);
  const { stdout, stderr } = await workplace.kp2pcm(translation);
  await expectPageToShowOutput('docs/guide/migration.md', 'translation', stdout + stderr);
});

it('docs/guide/changes.md shows the real output of diff', async () => {
  writeMasterAndBackupConfigs(firstPair);
  await workplace.kp2pcm(translation);
  writeMasterAndBackupConfigs(
    firstPair.replace(/ +192\.0\.2\.10\/24\n/, (line) => line + line.replace('.10', '.11')),
  );
  const { stdout } = await workplace.kp2pcm(['diff', 'migration/', 'lb1/', 'lb2/']);
  await expectPageToShowOutput('docs/guide/changes.md', 'diff', stdout);
});

it('docs/guide/changes.md adds a VIP with the same commands as the plan', async () => {
  writeMasterAndBackupConfigs(firstPair.replace('192.0.2.10', '192.0.2.30'));
  const { stdout } = await workplace.kp2pcm(['--emit', 'pcs', 'lb1.conf', 'lb2.conf']);
  const plan = stdout.replace(/ \\\n */g, ' ').replaceAll('vip-192.0.2.30', 'vip-new');
  const block = findCodeBlocks('docs/guide/changes.md', 'sh').find((text) => text.includes('vip-new')) ?? '';
  const commands = block
    .replace(/ --force --group .*/, '')
    .trim()
    .split('\n');
  expect(commands).toHaveLength(2);
  for (const command of commands) expect(plan).toContain(command.replace(/^pcs /, ''));
});

it.each([
  ['guide/migration', firstPair],
  ['guide/services', haproxyPair],
  ['guide/fencing', firstPair],
  ['guide/changes', firstPair],
  ['reference/cluster', firstPair],
  ['guide/upgrading', firstPair],
])('the kp2pcm commands of docs/%s.md succeed', async (page, configuration) => {
  writeMasterAndBackupConfigs(configuration);
  if (page === 'guide/fencing')
    workplace.write({ 'kp2pcm.yaml': findCodeBlocks('docs/guide/fencing.md', 'yaml').join('') });
  await workplace.kp2pcm(translation);
  // Collect the kp2pcm commands that the page shows. Skip `collect` and `run`, which need nodes, and `verify`, which
  // needs Pacemaker's tools. Also skip commands with an absolute path, because that file exists only on a cluster node.
  const commands = findCodeBlocks(`docs/${page}.md`, 'sh', 'console')
    .flatMap((block) => [...block.matchAll(/^(?:\$ )?kp2pcm ([^>#\n]+)/gm)])
    .map(([, words = '']) => words.trim())
    .filter((command) => !/^(?:collect|run|verify|\/)/.test(command));
  expect(commands).not.toEqual([]);
  for (const command of commands) {
    const { exitCode } = await workplace.kp2pcm(command.split(' '));
    expect({ command, exitCode }).toEqual({ command, exitCode: 0 });
  }
});

it.each(['reference/companion', 'guide/database', 'guide/fencing', 'reference/cluster', 'guide/services'])(
  'each kp2pcm.yaml in docs/%s.md is valid',
  (page) => {
    const files = findCodeBlocks(`docs/${page}.md`, 'yaml');
    expect(files).not.toEqual([]);
    expect(files.flatMap((text) => readCompanion(text, 'kp2pcm.yaml').diagnostics)).toEqual([]);
  },
);

it('the README links to the index, and the index to every page of the manual', () => {
  expect(readRepositoryFile('README.md')).toContain('](docs/README.md)');
  const pages = ['guide', 'reference', 'design'].flatMap((folder) =>
    readdirSync(`${root}docs/${folder}`).map((name) => `${folder}/${name}`),
  );
  expect(pages.filter((name) => !readRepositoryFile('docs/README.md').includes(`](${name})`))).toEqual([]);
});

it('the README links only a few pages of the manual', () => {
  const pages = new Set(readRepositoryFile('README.md').match(/\]\(docs\/\w+\/[\w-]+\.md/g));
  expect(pages).toContain('](docs/guide/migration.md');
  expect(pages.size).toBeLessThanOrEqual(8);
});
