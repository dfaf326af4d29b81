import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compareText } from '../../grammar/source/diagnostic.ts';
import { renderHuman } from '../../src/diagnostics/render-human.ts';
import { thisBuild } from '../../src/emit/build-identity.ts';
import type { Diagnostic, Plan } from '../../src/index.ts';
import { cases, type FixtureCase, runCliOnFixtureFromDirectory } from '../fixtures.ts';
import { diffMigrateScriptHeaders, extractScriptHeader } from './different-lines.ts';
import { summariseTranslation } from './short-form.ts';
import { keepOnlyOrdinaryWords, splitIntoSentences } from './wording.ts';

interface FixtureResult {
  readonly diagnostics: readonly Diagnostic[];
  readonly plan?: Plan;
  /** The contents of the output files, by file name. */
  readonly files: ReadonlyMap<string, string>;
}

/**
 * Runs `kp2pcm -o FOLDER` on a fixture and returns the messages, the plan and the output files. The working directory
 * is `/` instead of the fixture's directory, because the output must not depend on it.
 */
async function translateFixtureWithCli(fixture: FixtureCase): Promise<FixtureResult> {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-golden-'));
  try {
    const outputDirectory = join(folder, 'bundle');
    const result = await runCliOnFixtureFromDirectory(
      '/',
      fixture,
      '--diagnostics',
      'json',
      '-o',
      outputDirectory,
    );
    if (result.exitCode !== fixture.exitCode || result.stdout !== '')
      throw new Error(`${fixture.name} ends with ${result.exitCode}: ${result.stdout}${result.stderr}`);
    const names = existsSync(outputDirectory) ? readdirSync(outputDirectory) : [];
    // Replace the checksums of the script code with a placeholder, because they change whenever a template changes.
    const readOutputFile = (name: string): string =>
      readFileSync(join(outputDirectory, name), 'utf8')
        .replaceAll(thisBuild.scriptCode, 'CHECKSUM')
        .replaceAll(/(?<=^[A-Z]+_SHA256=).*/gm, 'CHECKSUM');
    const files = new Map(names.map((name) => [name, readOutputFile(name)]));
    const plan = files.get('plan.json');
    const { diagnostics } = JSON.parse(result.stderr);
    return { diagnostics, files, ...(plan && { plan: JSON.parse(plan) }) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Generates the contents of all golden files, which `npm run golden` writes. The keys are paths below fixtures/. */
export async function generateGoldenFiles(): Promise<Map<string, string>> {
  const runs = new Map<string, FixtureResult>();
  for (const fixture of cases) runs.set(fixture.name, await translateFixtureWithCli(fixture));
  const sample = runs.get('start/haproxy-pair')?.files ?? new Map<string, string>();
  const expected = new Map<string, string>();
  for (const { name, kept } of cases) {
    const { diagnostics, plan, files } = runs.get(name) as FixtureResult;
    expected.set(`${name}/expected.txt`, summariseTranslation(diagnostics, plan));
    for (const file of kept) {
      const text =
        file === 'scripts.diff'
          ? diffMigrateScriptHeaders(sample, files, kept.includes('MIGRATION.md'))
          : extractScriptHeader(files.get(file) ?? '');
      expected.set(`${name}/expected/${file}`, text);
    }
  }
  const names = collectNodeAndResourceNames([...runs.values()].flatMap(({ plan }) => plan ?? []));
  expected.set('messages.txt', renderMessagesFile(runs, names));
  expected.set('sentences.txt', renderSentencesFile(runs, names, [...expected.values()]));
  return expected;
}

/**
 * Collects the node and resource names of the plans. These names are ignored when sentences are compared, so that the
 * same sentence about two different nodes counts as one.
 */
function collectNodeAndResourceNames(plans: readonly Plan[]): ReadonlySet<string> {
  const ids = plans.flatMap(({ resources }) =>
    resources.map(({ id }) => id.replace(/^[a-z]+-|-clone$/g, '')),
  );
  return new Set([...ids, ...plans.flatMap(({ nodes }) => nodes.map(({ name }) => name))]);
}

/**
 * Renders fixtures/messages.txt, which shows the diagnostics of all fixtures in full. Diagnostics that differ only in
 * names and values are shown once.
 */
function renderMessagesFile(runs: ReadonlyMap<string, FixtureResult>, names: ReadonlySet<string>): string {
  const seen = new Map<string, string>();
  for (const [name, { diagnostics }] of runs)
    for (const diagnostic of diagnostics) {
      const [text = ''] = renderHuman([diagnostic]).split(/\n\n\d+ (?:error|warning|note)/);
      const key = `${diagnostic.code} ${keepOnlyOrdinaryWords(text, { names })}`;
      if (!seen.has(key)) seen.set(key, `${name}: ${text}`);
    }
  const byCode = [...seen].sort(([one], [other]) => compareText(one.slice(0, 5), other.slice(0, 5)));
  return `${byCode.map(([, text]) => text).join('\n\n')}\n`;
}

/**
 * Renders fixtures/sentences.txt, which lists the sentences of MIGRATION.md, RUNBOOK.md and plan.json that no other
 * golden file contains. Each sentence is listed once, under the first fixture that produces it.
 */
function renderSentencesFile(
  runs: ReadonlyMap<string, FixtureResult>,
  names: ReadonlySet<string>,
  otherGoldenTexts: readonly string[],
): string {
  const minWords = 3;
  const seen = new Set<string>();
  const takeUnseenSentences = (text: string) =>
    splitIntoSentences(text).filter((sentence) => {
      const wording = keepOnlyOrdinaryWords(sentence, { names, least: minWords });
      return wording !== '' && !seen.has(wording) && seen.add(wording);
    });
  otherGoldenTexts.forEach(takeUnseenSentences);
  return [...runs]
    .map(([name, { files }]) => {
      const newSentences = takeUnseenSentences(
        ['MIGRATION.md', 'RUNBOOK.md', 'plan.json'].map((file) => files.get(file)).join('\n'),
      );
      return newSentences.length > 0 ? `== ${name}\n${newSentences.join('\n')}\n` : '';
    })
    .filter(Boolean)
    .join('\n');
}
