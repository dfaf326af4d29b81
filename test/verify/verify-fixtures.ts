/**
 * npm run tool -- verify:fixtures [FIXTURE|FOLDER…]
 * Runs `kp2pcm verify` on all fixtures, on the fixtures with a given prefix (`pairs/`), or on directories that each
 * hold the configurations of a cluster. SCENARIOS sets the number of scenarios. Every value of --agents is verified
 * unless AGENTS names one. The exit code is 1 if verify finds a difference that kp2pcm did not warn about.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../src/cli/dispatch-command.ts';
import { agentProfiles } from '../../src/plan/plan.ts';
import { buildTranslateInputForFixture, cases } from '../fixtures.ts';

interface Subject {
  readonly name: string;
  readonly cwd: string;
  readonly words: readonly string[];
}

function listFixtureSubjects(): Subject[] {
  return cases
    .filter((fixture) => fixture.exitCode === 0 && buildTranslateInputForFixture(fixture).nodes.length > 1)
    .map(({ name, folder, arguments: words }) => ({ name, cwd: folder, words }));
}

function readFolderSubject(path: string): Subject {
  const words = readdirSync(path).filter((name) => name.endsWith('.conf'));
  return { name: path, cwd: join(process.cwd(), path), words: words.sort() };
}

const requestedNames = process.argv.slice(2);
const fixtureSubjects = listFixtureSubjects();
const subjects = requestedNames.flatMap((word) => {
  const found = fixtureSubjects.filter(({ name }) => name.startsWith(word));
  return found.length > 0 ? found : [readFolderSubject(word)];
});
if (requestedNames.length === 0) subjects.push(...fixtureSubjects);
const { SCENARIOS: scenarios, AGENTS: onlyProfile } = process.env;
const runs = subjects.flatMap((subject) =>
  agentProfiles
    .filter((agents) => agents === (onlyProfile ?? agents))
    .map((agents) => ({ ...subject, agents })),
);
const options = scenarios === undefined ? [] : ['--scenarios', scenarios];
const counts = new Map<number, number>();
for (const [index, { name, cwd, words, agents }] of runs.entries()) {
  const sink = { write: (text: string) => void process.stdout.write(text), isTTY: false };
  process.stdout.write(`\n${name}, --agents ${agents} (${index + 1} of ${runs.length})\n`);
  const io = { stdout: sink, stderr: sink, stdin: process.stdin, cwd, env: process.env };
  const exitCode = await runCli(['verify', '--agents', agents, ...options, ...words], io);
  counts.set(exitCode, (counts.get(exitCode) ?? 0) + 1);
}
const exitCodeSummaries = [...counts].map(([exitCode, count]) => `${count} ended with ${exitCode}`);
process.stdout.write(
  `\n${runs.length} runs on ${subjects.length} clusters: ${exitCodeSummaries.join(', ')}\n`,
);
process.exitCode = counts.has(1) || counts.has(4) || counts.has(70) ? 1 : 0;
