import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { noColours, terminalColours } from '../../src/diagnostics/render-human.ts';
import { diffArtefacts, type PlanChange } from '../../src/diff/compare-plans.ts';
import { type Comparison, renderMarkdown, renderText } from '../../src/diff/render.ts';
import { formatTerminalSafeJson } from '../../src/shell/quote-text.ts';

const changes: PlanChange[] = [
  {
    kind: 'changed',
    area: 'constraint',
    name: 'VI_1 prefers lb1',
    fields: [{ field: 'score', before: '100', after: '150' }],
  },
];
const artefacts = diffArtefacts(
  [{ name: 'migrate.sh', text: 'a\nb\n' }],
  [{ name: 'migrate.sh', text: 'a\nc\n' }],
);
const comparison: Comparison = {
  summary: [
    'VI_1 is now active on lb1. Before the change, it was active on lb2.',
    'The checks stay the same.',
  ],
  moves: ['192.0.2.50 moves from lb2 to lb1', 'stay where they are, without downtime: 192.0.2.60'],
  commands: [
    '- pcs constraint location VI_1 prefers lb1=100',
    '+ pcs constraint location VI_1 prefers lb1=150',
  ],
  changes,
  artefacts,
};
const emptyComparison: Comparison = { summary: [], commands: [], changes: [], artefacts: [] };

const expectedShortText = `Effect on the VIPs:
  192.0.2.50 moves from lb2 to lb1
  stay where they are, without downtime: 192.0.2.60

VI_1 is now active on lb1. Before the change, it was active on lb2.
The checks stay the same.

- pcs constraint location VI_1 prefers lb1=100
+ pcs constraint location VI_1 prefers lb1=150
`;
const patch = '--- a/migrate.sh\n+++ b/migrate.sh\n@@ -1,2 +1,2 @@\n a\n-b\n+c\n';

test('the text format shows the VIP moves, the summary and the commands, and file diffs only with --texts', () => {
  expect(renderText(comparison)).toBe(expectedShortText);
  expect(renderText(comparison, { texts: true })).toBe(`${expectedShortText}\n${patch}`);
});

test('the coloured diff differs from the plain one only in its colour codes', () => {
  const painted = renderText(comparison, { texts: true }, terminalColours);
  expect(painted).toContain('\x1b[32m+c\x1b[0m');
  expect(stripVTControlCharacters(painted)).toBe(renderText(comparison, { texts: true }, noColours));
});

test('the Markdown format lists the changes, and collapses the commands and the file diffs', () => {
  const folded = `### What changes in the Pacemaker migration

- Effect on the VIPs:
  - 192.0.2.50 moves from lb2 to lb1
  - stay where they are, without downtime: 192.0.2.60
- VI_1 is now active on lb1. Before the change, it was active on lb2.
- The checks stay the same.

<details><summary>2 changed commands</summary>

\`\`\`diff
- pcs constraint location VI_1 prefers lb1=100
+ pcs constraint location VI_1 prefers lb1=150
\`\`\`

</details>
`;
  expect(renderMarkdown(comparison)).toBe(folded);
  expect(renderMarkdown(comparison, { texts: true })).toBe(
    `${folded}\n<details><summary><code>migrate.sh</code> +1 −1</summary>\n\n\`\`\`diff\n${patch}\`\`\`\n\n</details>\n`,
  );
});

test('the JSON format contains the whole comparison', () => {
  expect(JSON.parse(formatTerminalSafeJson(comparison))).toEqual(comparison);
});

test('backticks in a generated file do not close its Markdown code block', () => {
  const diff = diffArtefacts([], [{ name: 'MIGRATION.md', text: '````sh\nx\n````\n' }]);
  const markdown = renderMarkdown({ ...emptyComparison, artefacts: diff }, { texts: true });
  const fences = markdown.split('\n').filter((line) => /^`{5}/.test(line));
  expect(fences).toEqual(['`````diff', '`````']);
});

test('Markdown and HTML characters in a name from the configuration are escaped', () => {
  const summary = ['</details> *x* `y` is a new address of VI_1.'];
  expect(renderMarkdown({ ...comparison, summary })).toContain(
    '- \\</details\\> \\*x\\* \\`y\\` is a new address of VI_1.\n',
  );
});

test('a very large Markdown diff stays within the size limit of a GitHub comment, and says what is omitted', () => {
  const text = 'a line of some length, to fill the room\n'.repeat(3000);
  const commands = Array.from(
    { length: 3000 },
    (_, index) => `+ pcs resource create vip-${index} ocf:heartbeat:IPaddr2`,
  );
  const diffs = diffArtefacts(
    [],
    [
      { name: 'small', text: 'x\n' },
      { name: 'plan.json', text },
    ],
  );
  const summary = Array.from({ length: 10 }, () => '*'.repeat(9000));
  const moves = Array.from({ length: 900 }, (_, index) => `2001:db8::${index} is added on lb1`);
  const all = { summary, moves, commands, changes, artefacts: diffs };
  const markdown = renderMarkdown(all, { texts: true });
  expect(markdown.length).toBeLessThan(65_536);
  expect(markdown).toMatch(/^and \d+ more$/m);
  expect(markdown).toMatch(/^ {2}- and \d+ more$/m);
  expect(markdown).toContain('<code>plan.json</code> +3000 −0: too long for a comment');
});

test('control characters of a generated file are made visible', () => {
  const hostile = {
    ...emptyComparison,
    artefacts: diffArtefacts([], [{ name: 'x', text: '\x1b[2Jgone\n' }]),
  };
  expect(renderText(hostile, { texts: true })).toContain('+<U+001B>[2Jgone');
  expect(renderMarkdown(hostile, { texts: true })).toContain('+<U+001B>[2Jgone');
});

test('the diff says whether nothing differs, or only comments, explanations and line numbers', () => {
  expect(renderText(emptyComparison)).toBe('No difference.\n');
  expect(
    renderText({ ...emptyComparison, artefacts }),
  ).toBe(`The cluster stays the same. Only comments, explanations or line numbers differ.
Files that differ: migrate.sh (+1 −1). Use --texts to see the changed lines.
`);
});

test('the diff lists edited files and ignored directives, whether or not the generated files differ', () => {
  const notices = { edited: ['m/migrate.sh'], losses: ['x is ignored: it is of the other family'] };
  const text =
    'These files are missing or were edited: m/migrate.sh.\nx is ignored: it is of the other family\n';
  expect(renderText({ ...emptyComparison, artefacts, ...notices })).toContain(
    `${text}The plan stays the same.\n`,
  );
  expect(renderText({ ...emptyComparison, ...notices })).toBe(`No difference.\n${text}`);
});
