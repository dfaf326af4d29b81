import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { generateYamlReferenceSections } from '../../docs/generate/companion-reference.ts';
import { generateGrammarSections } from '../../docs/generate/grammar-blocks.ts';
import { generateGrammarDiagrams } from '../../docs/generate/grammar-diagrams.ts';
import { generateKeywordSections } from '../../docs/generate/keyword-reference.ts';
import { type Blocks, fillMarkedBlocks, renderJsonCodeBlock } from '../../docs/generate/marked-blocks.ts';
import { renderMessageList } from '../../docs/generate/message-list.ts';
import { renderPlanExample } from '../../docs/generate/plan-example.ts';
import { generateRulesSection } from '../../docs/generate/rules-table.ts';
import { generateSchemaFieldTables } from '../../docs/generate/schema-fields.ts';
import { commandDefinitions } from '../../src/cli/command-options.ts';
import { companionSchema } from '../../src/companion/companion.ts';
import { catalogue } from '../../src/diagnostics/catalogue.ts';
import { cases, runCliOnFixture } from '../fixtures.ts';
import { renderDiffSizeTable } from '../tools/quiet-diffs.ts';
import { getFixturePlan, getFixturePlans } from './fixture-plans.ts';
import { featuresByGuidePage, generateTierSection } from './tier-sentences.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const readRepositoryFile = (path: string) => readFileSync(`${root}${path}`, 'utf8');

/** An example for grammar/README.md that shows the main syntax features of keepalived.conf. */
const shownConfiguration = `$SITE=berlin            ! a definition
vrrp_instance $SITE {   # and its use
  priority 150!was 100
@lb2 priority 90
  virtual_ipaddress { "192.0.2.10/24" dev eth0 }
}
`;

/**
 * An example for grammar/README.md. Its second line needs every stage of the parser, and the first line defines a
 * variable for it.
 */
const shownLine = `$NET=192.0.2
@lb1 ~SEQ(i, 10, 11) virtual_server \${NET}.$i 80 { lb_algo rr } ! two of them
`;

function getSampleFixture() {
  const sample = cases.find(({ name }) => name === 'start/haproxy-pair');
  if (!sample) throw new Error('the sample of the documents is gone');
  return sample;
}

async function renderHelpAsCodeBlock() {
  const { stdout } = await runCliOnFixture({ ...getSampleFixture(), arguments: ['--help'] });
  return `\`\`\`\n${stdout.trimEnd()}\n\`\`\``;
}

async function renderExampleConfigJson() {
  const { stdout } = await runCliOnFixture({
    ...getSampleFixture(),
    arguments: ['--emit', 'config', 'lb1.conf'],
  });
  const isEmpty = (value: unknown) => value === null || value === false || `${value}` === '';
  return renderJsonCodeBlock(JSON.parse(stdout, (_, value) => (isEmpty(value) ? undefined : value)));
}

const blockGeneratorsByPage: Readonly<Record<string, () => Blocks | Promise<Blocks>>> = {
  'grammar/README.md': () => generateGrammarSections(shownConfiguration, shownLine),
  'CONTRIBUTING.md': () => ({ 'quiet-diffs': renderDiffSizeTable() }),
  'docs/reference/companion.md': generateYamlReferenceSections,
  'docs/reference/config-format.md': async () => ({
    ...generateSchemaFieldTables(JSON.parse(readRepositoryFile('docs/config.schema.json'))),
    example: await renderExampleConfigJson(),
  }),
  'docs/reference/keywords.md': generateKeywordSections,
  'docs/reference/messages.md': () => ({ messages: renderMessageList(catalogue) }),
  'docs/reference/plan-format.md': () => ({
    ...generateSchemaFieldTables(JSON.parse(readRepositoryFile('docs/plan.schema.json'))),
    example: renderPlanExample(getFixturePlan('start/haproxy-pair')),
  }),
  'docs/reference/rules.md': () => generateRulesSection([...getFixturePlans().values()]),
  'docs/reference/usage.md': async () => ({ help: await renderHelpAsCodeBlock() }),
};

/** examples.test.ts writes all blocks of these pages, because two tests must not write the same file. */
const pagesWithExamples = ['changes.md', 'migration.md'];

const pagesWithBlocks = new Set([
  ...Object.keys(blockGeneratorsByPage),
  ...Object.keys(featuresByGuidePage)
    .filter((name) => !pagesWithExamples.includes(name))
    .map((name) => `docs/guide/${name}`),
]);

describe('the generated parts of the documents', () => {
  it.each([...pagesWithBlocks])('%s is what `npm run docs` would write', async (path) => {
    const blocks = { ...(await blockGeneratorsByPage[path]?.()), ...generateTierSection(path) };
    await expect(fillMarkedBlocks(readRepositoryFile(path), blocks)).toMatchFileSnapshot(`${root}${path}`);
  });
});

it('the help names each option of a translation, also those that only docs/reference/usage.md explains', async () => {
  const help = await renderHelpAsCodeBlock();
  const flags = Object.values(commandDefinitions.translate.options).flatMap((rows) => Object.keys(rows));
  const names = flags.map((flag) => /--[\w-]+/.exec(flag)?.[0] ?? flag);
  expect(names).toContain('--vmac');
  expect(names.filter((name) => !help.includes(name))).toEqual([]);
});

it('the schema of kp2pcm.yaml is what `npm run docs` would write', async () => {
  const schema = `${JSON.stringify(companionSchema(), null, 2)}\n`;
  await expect(schema).toMatchFileSnapshot(`${root}docs/companion.schema.json`);
});

describe('the railroad diagrams of the grammar', () => {
  it.each([...generateGrammarDiagrams()])('%s is what `npm run docs` would draw', async (rule, drawing) => {
    await expect(drawing).toMatchFileSnapshot(`${root}grammar/diagrams/${rule}.svg`);
  });

  it('are all shown in grammar/README.md', () => {
    for (const rule of generateGrammarDiagrams().keys())
      expect(readRepositoryFile('grammar/README.md')).toContain(`![${rule}](diagrams/${rule}.svg)`);
  });
});

const documents = [
  ...readdirSync(root).filter((name) => name.endsWith('.md')),
  ...readdirSync(`${root}docs`, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
  'grammar/README.md',
];

describe('the links of the documents', () => {
  it.each(documents)('point to existing files and headings in %s', (path) => {
    const links = [...readRepositoryFile(path).matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1] ?? '');
    const broken = links.filter((link) => {
      if (/^https?:/.test(link)) return false;
      const [file = '', anchor] = link.split('#');
      const target = file === '' ? path : posix.join(posix.dirname(path), file);
      if (!existsSync(`${root}${target}`)) return true;
      return anchor !== undefined && !listHeadingAnchors(readRepositoryFile(target)).includes(anchor);
    });
    expect(broken).toEqual([]);
  });
});

it("the manual's example of adding a VIP to a group places it after another VIP, not at the end of the group", () => {
  const commands = documents.flatMap((path) => [
    ...readRepositoryFile(path).matchAll(
      /pcs resource create [^`\n]*:IPaddr2 [^`\n]*--group (\S+) ?([^`\n]*)/g,
    ),
  ]);
  expect(commands.map(([, , place]) => /^--after vip-[\d.]+$/.test(place ?? ''))).toEqual([true]);
});

it.each([
  [
    'guide/operation',
    'how to move a group without leaving a constraint',
    /leaves no constraint[\s\S]{1,30}pcs node standby lb1/,
  ],
  [
    'guide/operation',
    'a move with a lifetime, which overrides weighted checks until it expires',
    /--move .*--lifetime=PT1H[\s\S]*During that hour, a check with a weight cannot move the group/,
  ],
  [
    'guide/operation',
    'that unattended upgrades can restart Corosync on all nodes',
    /unattended-upgrades.* restart Corosync on all nodes/,
  ],
  [
    'guide/operation',
    'which keepalived.conf to use for a new machine',
    /translated the current plan.* backup .* before the migration/,
  ],
  [
    'reference/scripts',
    'how to change Corosync links in a running cluster',
    /links \| They never change.* migrate\.sh prints the command that adds it/,
  ],
  [
    'guide/changes',
    'which constraints an update removes',
    /warns about both:[\s\S]*constraints on that resource are removed too.* groups are merged/,
  ],
  [
    'guide/database',
    'how to move the promoted instance with pcs 0.10',
    /`--master`, and you must run `pcs resource clear /,
  ],
  [
    'guide/ci',
    'the permission that the SARIF upload needs in a private repository',
    /^permissions:\n(?: .*\n)* {2}actions: read$/m,
  ],
  [
    'guide/ci',
    'the pr:NUMBER filter, and that the token variable must not be protected',
    /`pr:NUMBER`[\s\S]*Do not protect the variable/,
  ],
])('docs/%s.md explains %s', (name, _, words) => {
  expect(readRepositoryFile(`docs/${name}.md`)).toMatch(words);
});

/** Returns the link anchors that GitHub generates for the headings of a Markdown document. */
function listHeadingAnchors(document: string): string[] {
  return [...document.matchAll(/^#+ (.+)$/gm)].map((match) =>
    (match[1] ?? '')
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}
