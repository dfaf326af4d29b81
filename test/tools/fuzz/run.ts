// The worker process of the fuzzer. It tests inputs until its time is up. main.ts starts it, and replaces it if it
// hangs or crashes.
// Usage: run.ts SEED SECONDS OUT STATE MODE
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type FuzzInput, findBugOrSlowTranslation, type Problem } from './check-input.ts';
import { Coverage } from './coverage.ts';
import { generateFuzzInputs, loadSeedInputs } from './inputs.ts';
import { minimiseFailingInput } from './minimise.ts';

type Check = (input: FuzzInput) => Problem | undefined | Promise<Problem | undefined>;

const [seed = '1', seconds = '60', out = 'fuzz-finds', state = '', mode = ''] = process.argv.slice(2);
const end = performance.now() + Number(seconds) * 1000;
const isDaemon = mode === 'daemon';
const daemon = isDaemon ? await import('./daemon-check.ts') : undefined;
const check: Check = daemon?.compareWithRealKeepalived ?? findBugOrSlowTranslation;
// Do not collect coverage when comparing with the real Keepalived. Coverage slows the code down, and Keepalived is too
// slow to try many inputs anyway.
const coverage = isDaemon ? undefined : new Coverage();
const pool = loadSeedInputs();
const countsByProblemKind = new Map<string, number>();
let inputs = 0;

for await (const input of generateFuzzInputs(Number(seed), pool)) {
  if (performance.now() > end) break;
  const problem = await recordAndCheckInput(input);
  inputs++;
  if (coverage?.hasNewCoverage() && inputs > 1) pool.push(input);
  if (problem) await saveFailingInput(input, problem);
  if (inputs % 50 === 0) writeFileSync(join(state, 'inputs'), String(inputs));
}
daemon?.cleanUpKeepalivedComparison();
writeFileSync(join(state, 'inputs'), String(inputs));
process.stdout.write(
  `seed ${seed}: ${inputs} inputs, pool of ${pool.length}, ${coverage?.size ?? 0} blocks reached\n`,
);
for (const [kind, times] of countsByProblemKind) process.stdout.write(`  ${times} × ${kind}\n`);

/**
 * Writes the input to current.json and then tests it. main.ts uses that file to detect a hang and to save the input
 * that caused a hang or crash.
 */
async function recordAndCheckInput(input: FuzzInput): Promise<Problem | undefined> {
  writeFileSync(join(state, 'current.json'), JSON.stringify(input));
  return check(input);
}

async function saveFailingInput(input: FuzzInput, problem: Problem): Promise<void> {
  const times = countsByProblemKind.get(problem.kind) ?? 0;
  countsByProblemKind.set(problem.kind, times + 1);
  if (times > 0) return;
  const smallest = await minimiseFailingInput(
    input,
    async (candidate) => (await recordAndCheckInput(candidate))?.kind === problem.kind,
  );
  const folder = join(out, `${seed}-${countsByProblemKind.size}`);
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(smallest)) writeFileSync(join(folder, name), text);
  const { details } = (await check(smallest)) ?? problem;
  writeFileSync(join(folder, 'problem.txt'), `${problem.kind}\n${details}\n`);
  process.stdout.write(`${problem.kind}: ${folder}\n`);
}
