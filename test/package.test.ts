import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readProjectFiles, root } from './source-files.ts';

const tests = readProjectFiles('test', '.ts');

describe('the package', () => {
  const read = (path: string) => readFileSync(new URL(path, root), 'utf8');

  it('names exact versions', () => {
    const { devDependencies, dependencies } = JSON.parse(read('package.json'));
    // Expect no runtime dependencies. The build bundles all libraries, so that users download only one package.
    expect(dependencies).toBeUndefined();
    expect(Object.values<string>(devDependencies).filter((range) => !/^\d+\.\d+\.\d+$/.test(range))).toEqual(
      [],
    );
  });

  it('is installed from wherever npm is told to: its lockfile holds no address', () => {
    expect(read('package-lock.json')).not.toMatch(/"resolved": *"https?:/);
  });

  it('says of every program that a test requires where to get it, and npm test requires none', () => {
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

  it('has a lockfile that npm ci accepts: with the packages of other platforms too', () => {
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
