import { accessSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import type { TestProject, Vitest } from 'vitest/node';
import { quoteText } from '../src/shell/quote-text.ts';
import { runsEverything } from './all-inputs.ts';

const folder = import.meta.dirname;

/**
 * Vitest's global setup. At the end of the test run, it prints a command to rerun each failed test, and a message about
 * tests that did not run.
 */
export default function printHintsAfterTestRun({ vitest }: TestProject): () => void {
  return () => {
    const lines = [...listRerunCommands(vitest), ...describeSkippedTests(vitest)];
    process.stdout.write(lines.map((line) => `${line}\n`).join(''));
  };
}

function listRerunCommands(vitest: Vitest): string[] {
  // Without this variable, Vitest finds neither the further inputs nor most of the live tests.
  const variable = runsEverything ? 'KP2PCM_ALL=1 ' : '';
  const commands = vitest.state.getTestModules().flatMap((module) =>
    [...module.children.allTests('failed')].map((test) => {
      const path = relative(process.cwd(), module.moduleId);
      const pattern = `^${test.fullName.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`;
      return `  ${variable}npx vitest run ${quoteText(path)} -t ${quoteText(pattern)}`;
    }),
  );
  return commands.length === 0 ? [] : ['Each failure alone:', ...commands];
}

function describeSkippedTests(vitest: Vitest): string[] {
  const missing = listMissingPrograms();
  const missingProgramsHint =
    missing.length > 0 ? ` Not installed here, and installed by .ci/run: ${missing.join(', ')}.` : '';
  if (vitest.projects.some(({ name }) => name === 'logic')) {
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    const files = names.filter((name) => name.endsWith('.real.test.ts')).length;
    return [
      'Left out: the tests that try all fixtures or many random inputs. `npm run test:sweeps` runs them.',
      `Left out: ${files} files of tests that ask real programs. \`npm run test:real\` runs them.${missingProgramsHint}`,
    ];
  }
  return missing.length > 0 ? [`Tests were skipped.${missingProgramsHint}`] : [];
}

/** Returns the programs and files that are listed in test/programs.txt but are not installed on this machine. */
function listMissingPrograms(): string[] {
  const lines = readFileSync(join(folder, 'programs.txt'), 'utf8').split('\n');
  const names = lines.flatMap((line) => (/^[^#\s]/.test(line) ? [line.replace(/ .*/, '')] : []));
  return names.filter((name) => !isInstalled(name));
}

function isInstalled(name: string): boolean {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin'];
  const paths = name.startsWith('/') ? [name] : folders.map((place) => join(place, name));
  return paths.some((path) => {
    try {
      accessSync(path);
      return true;
    } catch {
      return false;
    }
  });
}
