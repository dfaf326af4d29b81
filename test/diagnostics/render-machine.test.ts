import { expect, test } from 'vitest';
import { catalogue } from '../../src/diagnostics/catalogue.ts';
import {
  renderGithubAnnotations,
  renderJson,
  renderSarif,
} from '../../src/diagnostics/render-for-programs.ts';
import { createManyDiagnostics, misspelt, plain } from './sample-diagnostics.ts';

const options = { version: '1.2.3', findings: catalogue, pathOf: (file: string) => `ha/${file}` };

test('JSON output contains every diagnostic with all its fields, and merges none', () => {
  const document = JSON.parse(renderJson([misspelt, plain, ...createManyDiagnostics(50, 'note')]));
  expect(document.format).toBe('kp2pcm.diagnostics/1');
  expect(document.counts).toEqual({ error: 1, warning: 1, note: 50 });
  expect(document.diagnostics).toHaveLength(52);
  expect(document.diagnostics[0]).toEqual(misspelt);
  expect(document.diagnostics[1]).toEqual(plain);
});

test('JSON output has an empty list if there are no diagnostics', () => {
  expect(JSON.parse(renderJson([])).diagnostics).toEqual([]);
});

test('a GitHub annotation has the repository path of the file, its lines and its columns', () => {
  expect(renderGithubAnnotations([misspelt], (file) => `ha/${file}`)).toBe(
    "::warning file=ha/lb1.conf,line=3,endLine=3,col=5,endColumn=14,title=KP101%3A unknown keyword 'prioritty'::" +
      "Keepalived ignores the line.%0Ahelp: did you mean 'priority'?\n",
  );
});

test('GitHub annotations after the tenth warning repeat the position and code in their text', () => {
  const lines = renderGithubAnnotations([
    ...createManyDiagnostics(9, 'warning'),
    plain,
    misspelt,
    misspelt,
  ]).split('\n');
  expect(lines[10]).toMatch(/::Keepalived ignores the line\./);
  expect(lines[11]).toMatch(
    /::lb1\.conf:3: KP101: unknown keyword 'prioritty'%0AKeepalived ignores the line\./,
  );
});

test('text from the configuration cannot inject a GitHub workflow command', () => {
  const evil = 'x\n::set-output name=a::b\r\n%0A::error::y';
  const hostile = { ...misspelt, summary: evil, detail: evil };
  const lines = renderGithubAnnotations([hostile]).split('\n');
  expect(lines).toHaveLength(2);
  expect(lines[0]).toMatch(/^::warning file=/);
  expect(lines[0]).toContain('%250A%3A%3Aerror');
});

test('commas and colons in a file name are escaped in a GitHub annotation', () => {
  const at = { file: 'a,line=9:b.conf', line: 1, column: 1, endLine: 1, endColumn: 2 };
  expect(renderGithubAnnotations([{ ...plain, at }])).toContain('file=a%2Cline=9%3Ab.conf,line=1,');
});

test('SARIF has a rule for each code that occurs and a result for each diagnostic', () => {
  const { runs } = JSON.parse(renderSarif([misspelt, plain], options));
  const [run] = runs;
  expect(run.tool.driver.rules.map(({ id }: { id: string }) => id)).toEqual(['KP101', 'KP402']);
  expect(run.results).toHaveLength(2);
  expect(run.results[0]).toMatchObject({
    ruleId: 'KP101',
    ruleIndex: 0,
    level: 'warning',
    locations: [
      {
        physicalLocation: {
          artifactLocation: { uri: 'ha/lb1.conf' },
          region: { startLine: 3, startColumn: 5, endLine: 3, endColumn: 14 },
        },
      },
    ],
    relatedLocations: [{ message: { text: 'the other node has it right' } }],
    fixes: [{ artifactChanges: [{ replacements: [{ insertedContent: { text: 'priority' } }] }] }],
  });
  expect(run.tool.driver.rules[1].shortDescription.text).toBe('two files are given for one node');
});

test('SARIF percent-encodes file names as URIs', () => {
  const at = { file: 'a b/ü%\ud800.conf', line: 1, column: 1, endLine: 1, endColumn: 2 };
  const { runs } = JSON.parse(renderSarif([{ ...plain, at }], { version: '1', findings: [] }));
  const { uri } = runs[0].results[0].locations[0].physicalLocation.artifactLocation;
  expect(uri).toBe('a%20b/%C3%BC%25%EF%BF%BD.conf');
});
test('SARIF has a location for each result and help for each rule, as GitHub requires', () => {
  const { at: _nowhere, ...general } = plain;
  const { runs } = JSON.parse(renderSarif([general], { ...options, mainFile: 'lb1.conf' }));
  const [{ physicalLocation }] = runs[0].results[0].locations;
  expect(physicalLocation.artifactLocation.uri).toBe('ha/lb1.conf');
  expect(physicalLocation.region.startLine).toBe(1);
  expect(runs[0].tool.driver.rules[0].help.text).toMatch(/configuration/);
});

test('SARIF doubles the braces in each message, but not in the text that a fix inserts', () => {
  const [text, doubled] = ['group { {0} }', 'group {{ {{0}} }}'];
  const at = { file: 'lb1.conf', line: 1, column: 1, endLine: 1, endColumn: 2 };
  const diagnostic = { ...plain, summary: text, help: text, notes: [{ text, at }], suggestion: { text, at } };
  const findings = catalogue.map((finding) => ({ ...finding, title: text, explanation: text }));
  const [run] = JSON.parse(renderSarif([diagnostic], { version: '1', findings })).runs;
  const message = { text: doubled };
  expect(run.tool.driver.rules).toMatchObject([
    { shortDescription: message, fullDescription: message, help: message },
  ]);
  const lines = run.results[0].message.text.split('\n');
  expect([lines[0], lines.at(-1)]).toEqual([doubled, `help: ${doubled}`]);
  expect(run.results[0]).toMatchObject({
    relatedLocations: [{ message }],
    fixes: [
      {
        description: { text: `write ${doubled}` },
        artifactChanges: [{ replacements: [{ insertedContent: { text } }] }],
      },
    ],
  });
});
