import { expect, it } from 'vitest';
import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../src/collections/group-by-key.ts';
import type { Artefact } from '../../src/emit/output-files.ts';
import { escapeMarkdownIncludingBackticks } from '../../src/emit/render.ts';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { translateGiven } from '../../src/pipeline/check-and-translate.ts';
import { escapeToSingleLine } from '../../src/shell/quote-text.ts';
import { endSentence } from '../../src/text/phrases.ts';
import { runsEverything } from '../all-inputs.ts';
import { corpusCases } from '../corpus.ts';
import {
  fixtureSubjects,
  markPasswords,
  type Subject,
  secret,
  toNamedTestCases,
  transformFileTexts,
} from './subjects.ts';

const commandPassword = 'Zk3Pw9';

/** The plan quotes each of these arguments in another way, or they begin like something that is no password. */
const passwordArguments = [
  `--password=${commandPassword}`,
  `'--token=a ${commandPassword}'`,
  `--secret 'a ${commandPassword}'`,
  `--pass=ü${commandPassword}`,
  `--api-key=@${commandPassword}`,
  `mysql -pa;${commandPassword}`,
  `mysql -p*${commandPassword}`,
].join(' ');

/** Gives each quoted command passwords in options, and the file's VRRP password as a further argument. */
function addPasswordsToCommands(text: string): string {
  const vrrpPassword = new RegExp(`\\bauth_pass[ \\t]+(${secret}\\w*)\\s`).exec(text)?.[1] ?? '';
  return text.replace(
    /^([ \t]*(?:script|misc_path|notify\w*|quorum_up|quorum_down)[ \t]+"[^"\n]+)"/gm,
    `$1 ${vrrpPassword} ${passwordArguments}"`,
  );
}

function listEntriesAbout(
  { code, summary }: Diagnostic,
  linesByTitle: ReadonlyMap<string, readonly string[]>,
): string[] {
  const title = escapeMarkdownIncludingBackticks(escapeToSingleLine(endSentence(summary)));
  return (linesByTitle.get(title) ?? []).filter((line) => line.includes(`(${code}`));
}

/** Some configurations have thousands of warnings, so the report is not searched again for each of them. */
const indexLinesByTitle = (report: string) =>
  groupByKey(report.split('\n'), (line) => /^- (?:\[.\] )?\*\*[^:]*: (.*?[.?])\*\*/.exec(line)?.[1] ?? '');

function listDeadLinks(documents: readonly Artefact[]): string[] {
  const anchors = documents.flatMap(({ name, text }) => [
    name,
    ...[...text.matchAll(/^#+ (.+)/gm)].map(
      ([, heading = '']) => `${name}#${heading.toLowerCase().replaceAll(',', '').replaceAll(' ', '-')}`,
    ),
  ]);
  return documents.flatMap(({ name, text }) => [
    ...[...text.matchAll(/(?<!\\)\]\(([^)]*)\)/g)]
      .map(([, target = '']) => target.replace(/^#/, `${name}#`))
      .filter((target) => !anchors.includes(target)),
    // The name of a section that does not exist stays without a link.
    ...(text.match(/(?:[Ss]ee(?: also)?|section|under) “[^”]+”/g) ?? []),
  ]);
}

/** `~SEQ` makes thousands of VIPs from a few lines. Their translation takes many seconds, as does that of a huge file. */
const isSlow = ({ input: { nodes, files } }: Subject) =>
  nodes
    .map(({ path }) => files.read(path))
    .some((file) => file.kind === 'text' && (file.text.includes('~SEQ') || file.text.length > 20_000));

/** The corpus has some files twice: for one node, and for the two nodes that their `@id` lines name. */
const filesWithPair = new Set(corpusCases.flatMap(({ name, files }) => (name.includes(' @') ? files : [])));

const corpusSample = corpusCases
  .filter((one) => !(isSlow(one) || filesWithPair.has(one.name)))
  .filter((_, index) => index % 8 === 0);

const testCases = toNamedTestCases([...fixtureSubjects, ...(runsEverything ? corpusCases : corpusSample)]);

it.each(testCases)(
  'the report of %s has every warning once with its place and remedy, only links that work, and no password',
  (_name, { input }) => {
    const { plan, diagnostics } = translateGiven(
      transformFileTexts(markPasswords(input), addPasswordsToCommands),
    );
    if (!plan) return expect(diagnostics.map(({ severity }) => severity)).toContain('error');
    const documents = renderReportAndRunbook(plan);
    const report = documents.report.text;
    expect(
      (report + documents.runbook.text)
        .split('\n')
        .filter((line) => line.includes(secret) || line.includes(commandPassword)),
    ).toEqual([]);
    const linesByTitle = indexLinesByTitle(report);
    const byFirstLine = groupByKey(diagnostics, ({ code, summary }) => `${code}: ${summary}`);
    for (const warning of diagnostics.filter(({ severity }) => severity === 'warning')) {
      const entries = listEntriesAbout(warning, linesByTitle);
      const about = `${warning.code}: ${warning.summary}`;
      expect(entries, about).not.toEqual([]);
      // Two warnings can have the same first line and differ in the rest.
      const texts = (byFirstLine.get(about) ?? []).map(
        ({ detail, help, suggestion }) => `${detail} ${help ?? suggestion?.text}`,
      );
      expect(entries.length, about).toBeLessThanOrEqual(new Set(texts).size);
      for (const entry of entries)
        expect(entry).toMatch(/ Fix: | Reason: |fix are as above|Decide on fencing/);
      const file = warning.at && escapeMarkdownIncludingBackticks(escapeToSingleLine(warning.at.file));
      if (file)
        expect(
          entries.some((entry) => entry.includes(file)),
          about,
        ).toBe(true);
    }
    expect(listDeadLinks(Object.values(documents))).toEqual([]);
    expect(report.match(/.{0,40}(?:\bdocs\/[\w/-]+\.md|MIGRATION\.md)/g)).toBeNull();
  },
);
