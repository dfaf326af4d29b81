// Usage: npm run tool -- quiet-diffs
// Makes typical small edits to the sample keepalived.conf, and prints how many lines change in each generated file.
import { readFileSync } from 'node:fs';
import { structuredPatch } from 'diff';
import { renderMarkdownTable } from '../../docs/generate/marked-blocks.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { planNodes } from '../memory-tree.ts';

type Configurations = Readonly<Record<string, string>>;

const folder = new URL('../../fixtures/start/haproxy-pair/', import.meta.url);
const [lb1 = '', lb2 = ''] = ['lb1', 'lb2'].map((name) =>
  readFileSync(new URL(`${name}.conf`, folder), 'utf8'),
);
const editBothNodes = (edit: (text: string) => string): Configurations => ({
  lb1: edit(lb1),
  lb2: edit(lb2),
});
const sshCheck = 'vrrp_script chk_ssh {\n    script "/usr/bin/killall -0 sshd"\n    weight -10\n}\n\n';

const changes: Readonly<Record<string, Configurations>> = {
  'a comment': { lb1: `# for the web shop\n${lb1}`, lb2 },
  'another priority': { lb1: lb1.replace('priority 150', 'priority 140'), lb2 },
  'a further address, on both nodes': editBothNodes((text) =>
    text.replace(/^.*10\.20\.0\.10.*\n/m, '$&        192.0.2.11/24 dev eth0\n'),
  ),
  'a further check, on both nodes': editBothNodes((text) =>
    text.replace('vrrp_instance', `${sshCheck}$&`).replace(/^ +chk_haproxy\n/m, '$&        chk_ssh\n'),
  ),
  'a third node': { lb1, lb2, lb3: lb2.replaceAll('lb2', 'lb3').replace('priority 100', 'priority 50') },
};

const generateOutputFiles = (configurations: Configurations) => {
  // A pull request collapses the runbook.
  const artefacts = emitArtefacts(planNodes(configurations).plan).filter(
    ({ name }) => !['plan.json', 'RUNBOOK.md'].includes(name),
  );
  return new Map(artefacts.map(({ name, text }) => [name, text]));
};

/**
 * Counts the lines that differ between two texts. A replaced line counts as one change, not as a removal plus an
 * addition.
 */
function countChangedLines(before: string, after: string): number {
  const { hunks } = structuredPatch('', '', before, after, '', '', { context: 0 });
  return hunks.reduce((sum, { oldLines, newLines }) => sum + Math.max(oldLines, newLines), 0);
}

/** Returns, for each sample edit of keepalived.conf, the number of lines that change in each generated file. */
export function measureOutputDiffSizes(): Map<string, Map<string, number>> {
  const sample = generateOutputFiles({ lb1, lb2 });
  return new Map(
    Object.entries(changes).map(([change, configurations]) => {
      const texts = generateOutputFiles(configurations);
      return [
        change,
        new Map([...sample].map(([name, text]) => [name, countChangedLines(text, texts.get(name) ?? '')])),
      ];
    }),
  );
}

/**
 * Renders a Markdown table of changed lines. It has a row per edit of keepalived.conf, a column per generated file, and
 * a column with the total.
 */
export function renderDiffSizeTable(): string {
  const diffs = measureOutputDiffSizes();
  const names = new Set([...diffs.values()].flatMap((lines) => [...lines.keys()]));
  const rows = [...diffs].map(([change, lines]) => {
    const counts = [...lines.values()];
    return [change, ...counts, counts.reduce((sum, count) => sum + count, 0)].map(String);
  });
  return renderMarkdownTable(['Change', ...names, 'All'], rows);
}

if (import.meta.main) process.stdout.write(`${renderDiffSizeTable()}\n`);
