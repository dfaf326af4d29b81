import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { groupByKey } from '../src/collections/group-by-key.ts';
import { allowedImports } from './allowed-imports.ts';
import { readProjectFiles, root } from './project-files.ts';
import { listImports } from './source-files.ts';

const product = [
  ...readProjectFiles('grammar', '.ts'),
  ...readProjectFiles('src', '.ts'),
  ...readProjectFiles('src', '.tsx'),
];
const tests = readProjectFiles('test', '.ts');
const templates = ['.ts', '.hbs'].flatMap((suffix) => readProjectFiles('templates', suffix));
const buildScripts = ['.ts', '.mjs'].flatMap((suffix) => readProjectFiles('build', suffix));

/**
 * The source files that must run both in Node.js and in a browser: everything except the command line and the web page.
 */
const core = product.filter(({ path }) => !/^src\/(?:cli|page)\//.test(path));

const imports = listImports(product);

/**
 * Returns the source area of a file, which is usually its directory under src. For example, `src/mapping/rules.ts`
 * belongs to `mapping`. A file directly in src is an area of its own.
 */
function getSourceArea(path: string): string {
  const [top = '', second = '', ...rest] = path.split('/');
  if (top !== 'src') return top;
  return rest.length > 0 ? second : `src/${second}`;
}

/** The areas with general functions. Every source area except `grammar` and `page` may import them. */
const generalAreas = ['text', 'collections'];

describe('the source directories', () => {
  it('import only from the directories that allowedImports lists for them', () => {
    const violations = imports.filter(({ from, to }) => {
      const [own, other] = [getSourceArea(from), getSourceArea(to)];
      if (!to.includes('/') || !/^(?:grammar|src|templates|test)\//.test(to) || own === other) return false;
      if (generalAreas.includes(other)) return own === 'grammar' || own === 'page';
      return !(allowedImports[own] ?? []).includes(other);
    });
    expect(violations).toEqual([]);
  });

  it('have no import cycles, not even for types', () => {
    const importsByFile = groupByKey(imports, ({ from }) => from);
    const done = new Set<string>();
    const cycles: string[] = [];
    const visit = (path: string, importChain: readonly string[]): void => {
      if (importChain.includes(path))
        cycles.push([...importChain.slice(importChain.indexOf(path)), path].join(' → '));
      else if (!done.has(path)) {
        for (const { to } of importsByFile.get(path) ?? []) visit(to, [...importChain, path]);
        done.add(path);
      }
    };
    for (const { path } of product) visit(path, []);
    expect(cycles).toEqual([]);
  });

  it('all have an entry in allowedImports', () => {
    const areas = new Set(product.map(({ path }) => getSourceArea(path)));
    expect([...areas].sort()).toEqual(Object.keys(allowedImports).sort());
  });

  it('import only the listed npm packages', () => {
    const packages = new Set(
      imports
        .filter(({ to }) => !/^(?:grammar|src|templates|fixtures|build)\/|^node:/.test(to))
        .map(({ from, to }) => `${getSourceArea(from)}: ${to}`),
    );
    expect([...packages].sort()).toEqual([
      'cli: @exodus/bytes/encoding-lite.js',
      'cli: commander',
      'collect: @exodus/bytes/encoding-lite.js',
      'companion: yaml',
      'diff: diff',
      'emit: @noble/hashes/sha2.js',
      'emit: handlebars/runtime.js',
      'grammar: @exodus/bytes/encoding-lite.js',
      'grammar: chevrotain',
      'keepalived: unbash',
      'page: fflate',
      'page: marked',
      'page: preact',
      'page: preact/hooks',
    ]);
  });

  it('import child_process only in two files of src/cli', () => {
    const starting = imports.filter(({ to, typeOnly }) => !typeOnly && to === 'node:child_process');
    expect(starting.map(({ from }) => from)).toEqual([
      'src/cli/nodes/run-command.ts',
      'src/cli/verify/crm-simulation.ts',
    ]);
  });

  it('import files with their extension, so that Node.js can resolve them without a bundler', () => {
    const relative = imports.filter(({ to }) => /^(?:grammar|src|templates)\//.test(to));
    expect(
      relative.filter(
        ({ to }) =>
          !/\.(?:tsx?|hbs|json|checksum|(?:conf|sh|py)\?raw)$|^src\/cli\/nodes\/programs\/.*\?raw$/.test(to),
      ),
    ).toEqual([]);
  });
});

/**
 * The layers of src/mapping, from the lowest to the highest. Each layer lists files and directories. They may import
 * from lower layers, but not from other members of their own layer.
 */
const mappingLayers: readonly (readonly string[])[] = [
  // The lowest layer defines message codes, file paths, and the encoding of resource agent parameters.
  [
    'findings.ts',
    'checker-unit.ts',
    'profile.ts',
    'node-parameters.ts',
    'script-arguments.ts',
    'script-settings.ts',
  ],
  // This layer defines the result type of translation rules, and the default outcome for directives that no rule
  // handles.
  ['contribution.ts', 'default-outcomes'],
  // This layer computes facts about resource groups, health checks and services before any translation rule runs.
  ['model', 'carried-values.ts', 'failure-timeouts.ts', 'outcomes.ts'],
  // This layer decides which script becomes which service. Every rule gets the result.
  ['script-services/choice'],
  ['rule.ts', 'ordering.ts'],
  // This layer contains the translation rules, grouped by topic.
  ['addresses', 'placement', 'tracking', 'network', 'notify', 'lvs', 'systemd', 'needed-scripts.ts'],
  // These need a higher layer, because they build on other translation rules. `cluster-settings` estimates the
  // downtime from the agents chosen for the VIPs. `services` turns a service into Pacemaker resources.
  ['cluster-settings', 'services'],
  // A replicated resource takes part in the fencing race that `cluster-settings` sets up. The rules for replaced
  // scripts create their resources with `services`.
  ['replication', 'script-services/outcomes'],
  ['rules.ts'],
  ['build-plan.ts'],
];

describe('the layers of src/mapping', () => {
  const getMappingModule = (path: string) => /^src\/mapping\/((?:script-services\/)?[^/]+)/.exec(path)?.[1];
  const getLayerIndex = (part: string) => mappingLayers.findIndex((layer) => layer.includes(part));

  it('contain every file and directory of src/mapping', () => {
    const parts = new Set(product.flatMap(({ path }) => getMappingModule(path) ?? []));
    expect([...parts].sort()).toEqual(mappingLayers.flat().sort());
  });

  it('import only from lower layers', () => {
    const violations = imports.filter(({ from, to }) => {
      const [own, other] = [getMappingModule(from), getMappingModule(to)];
      return (
        own !== undefined &&
        other !== undefined &&
        own !== other &&
        getLayerIndex(other) >= getLayerIndex(own)
      );
    });
    expect(violations).toEqual([]);
  });
});

describe('the code outside src/cli and src/page', () => {
  it('imports no Node.js module, so that it runs in a browser', () => {
    const paths = new Set(core.map(({ path }) => path));
    expect(imports.filter(({ from, to }) => paths.has(from) && to.startsWith('node:'))).toEqual([]);
  });

  it('uses no clock, environment, locale, random numbers, console or process.exit', () => {
    const impure =
      /\b(?:process|console|performance|globalThis)\.\w|\bnew Date\b|\bDate\.|\bMath\.random\b|\.toLocale|\.localeCompare|\bIntl\./;
    const lines = core.flatMap(({ path, text }) =>
      text
        .split('\n')
        .filter((line) => impure.test(line) && !/^\s*(?:\/?\*|\/\/)/.test(line) && !line.includes("from '"))
        .map((line) => `${path}: ${line.trim()}`),
    );
    expect(lines).toEqual([]);
  });

  it('has shell quoting only in src/shell/quote-text.ts', () => {
    const quoting = /'\\\\''|\.replace(?:All)?\(\s*(?:\/'\/g?|"'")/;
    const places = product.filter(({ text }) => quoting.test(text)).map(({ path }) => path);
    expect(places).toEqual(['src/shell/quote-text.ts']);
  });
});

/**
 * Returns the maximum number of lines for a file. Product code has a high limit, because one long file on a topic is
 * easier to read than many small files.
 */
const getMaxLineCount = (path: string) =>
  path.startsWith('test/') ? 400 : path.startsWith('templates/') ? 300 : 700;

/** The files that may exceed the line limit, each with the reason why it is not split. */
const longFiles: Readonly<Record<string, string>> = {
  'templates/agents/vip': 'an OCF agent is one file by nature',
  'templates/agents/notify': 'the same',
  'templates/agents/watcher.py': 'a program that is installed as one file',
  'test/emit/sample-plans.ts': 'data: plans that no configuration gives',
};

describe('the project files', () => {
  it('contain exactly once each text that npm run tool -- mistakes replaces', () => {
    const read = (path: string) => readFileSync(new URL(path, root), 'utf8');
    const mistakes = [...read('test/tools/mistakes.txt').matchAll(/^(\S+) (\S+).*\n- (.*)$/gm)];
    const lost = mistakes.filter(
      ([, file = '', test = '', text = '']) =>
        read(file).split(text).length !== 2 || !existsSync(new URL(test, root)),
    );
    expect([mistakes.length > 50, lost.map(([all]) => all)]).toEqual([true, []]);
  });

  it('have no vague names such as utils, helpers or common', () => {
    const empty = /(?:^|[-/])(?:utils?|helpers?|common|misc|managers?|types|stuff|shared)(?:[-./]|$)/;
    expect(
      [...product, ...tests, ...templates, ...buildScripts].filter(({ path }) => empty.test(path)),
    ).toEqual([]);
  });

  it('include no build scripts in templates/', () => {
    const programs = ['.ts', '.mjs'].flatMap((suffix) => readProjectFiles('templates', suffix));
    expect(programs.map(({ path }) => path)).toEqual([
      'templates/agents/index.ts',
      'templates/scripts/index.ts',
    ]);
  });

  it('are named in kebab case', () => {
    const names = [...product, ...tests].map(({ path }) => path.split('/').at(-1) ?? '');
    expect(
      names.filter((name) => !/^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.(?:real\.test|test|d))?\.tsx?$/.test(name)),
    ).toEqual([]);
  });

  it('stay within the line limits, except for exactly those in longFiles', () => {
    const agents = readProjectFiles('templates/agents', '');
    const all = [...product, ...tests, ...templates, ...agents.filter(({ path }) => !path.endsWith('.ts'))];
    const long = all
      .filter(({ path, text }) => text.split('\n').length - 1 > getMaxLineCount(path))
      .map(({ path }) => path);
    expect(long.sort()).toEqual(Object.keys(longFiles).sort());
  });
});
