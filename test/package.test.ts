import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readProjectFiles, root } from './project-files.ts';

const tests = readProjectFiles('test', '.ts');

it('every property test awaits fast-check, because it could otherwise end before its failure', () => {
  const calls = tests.flatMap(({ path, text }) =>
    [...text.matchAll(/^.*\bfc\.assert\(/gm)].map(([line]) => `${path}: ${line.trim()}`),
  );
  expect(calls.length).toBeGreaterThan(20);
  expect(calls.filter((call) => !/: await fc\.assert\($/.test(call))).toEqual([]);
});

describe('the npm package', () => {
  const read = (path: string) => readFileSync(new URL(path, root), 'utf8');

  it('has no runtime dependencies, and pins exact versions of its development dependencies', () => {
    const { devDependencies, dependencies } = JSON.parse(read('package.json'));
    // Expect no runtime dependencies. The build bundles all libraries, so that users download only one package.
    expect(dependencies).toBeUndefined();
    expect(
      Object.values<string>(devDependencies).filter(
        (range) => !/^(?:npm:[a-z]+@)?\d+\.\d+\.\d+$/.test(range),
      ),
    ).toEqual([]);
  });

  it('has no registry URLs in its lockfile, so that any registry can be used', () => {
    expect(read('package-lock.json')).not.toMatch(/"resolved": *"https?:/);
  });

  it('lists every program that a test requires in test/programs.txt, and only *.real.test.ts files require one', () => {
    const requiring = tests.filter(({ text }) => /^import \{.*\brequireTool\b/m.test(text));
    const requiredTools = requiring.flatMap(({ text }) =>
      [...text.matchAll(/requireTool\(\s*'[^']+'|\[[^\]]*\]\.every\(requireTool\)/g)].flatMap(([call]) =>
        [...call.matchAll(/'([^']+)'/g)].map(([, name]) => name),
      ),
    );
    const documentedTools = new Set(
      [...read('test/programs.txt').matchAll(/^([^#\s]\S*) \S+$/gm)].map(([, name]) => name),
    );
    expect(requiredTools.length).toBeGreaterThan(20);
    expect([...new Set(requiredTools)].filter((name) => !documentedTools.has(name))).toEqual([]);
    const withoutPrograms = /(?<!\.real)\.test\.ts$/;
    expect(requiring.filter(({ path }) => withoutPrograms.test(path)).map(({ path }) => path)).toEqual([]);
  });

  it('has the optional packages of all platforms in its lockfile, as npm ci requires', () => {
    const { packages } = JSON.parse(read('package-lock.json')) as {
      packages: Record<string, { optionalDependencies?: Record<string, string> }>;
    };
    const optional = Object.values(packages).flatMap(({ optionalDependencies = {} }) =>
      Object.keys(optionalDependencies),
    );
    expect(optional.length).toBeGreaterThan(20);
    expect(optional.filter((name) => !packages[`node_modules/${name}`])).toEqual([]);
  });
});
