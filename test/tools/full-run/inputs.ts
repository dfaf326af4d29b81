// Finds the files that a command of `test:all` can read. In doubt, a file counts, because a missed input would keep a
// result valid that no longer says anything.
import { posix } from 'node:path';

/** The text of each file of the project, by its path. */
export type Project = ReadonlyMap<string, string>;

const toolScript = 'test/tools/tool.sh';
const vitestConfig = 'vitest.config.ts';
const settingsOfProject = ['package.json', 'package-lock.json', 'tsconfig.json'];
const buildScripts = ['build/build.mjs', 'build/package/prepare.mjs'];

/**
 * A plan can get these agents only if its input names the database. Every other agent counts for each part that
 * translates. A test compares this table with the plans of all fixtures.
 */
export const databaseByAgent: Readonly<Record<string, RegExp>> = {
  'templates/agents/redis': /redis|valkey/i,
  'templates/agents/pgsqlms': /pgsql|postgres/i,
  'templates/agents/replica-guard': /redis|valkey|pgsql|postgres/i,
};

const isProduct = (path: string): boolean => /^(?:build|grammar|src|templates)\//.test(path);
const isModule = (path: string): boolean => /\.(?:tsx?|[cm]js)$/.test(path);
const canNameFiles = (path: string): boolean =>
  isModule(path) || /^templates\/agents\/|^(?:test|build)\/.*\.(?:sh|py)$/.test(path);

const omitCommentsAndTypes = (path: string, text: string): string =>
  text.replace(isModule(path) ? /^[ \t]*(?:\/\/|\/?\*).*|^import type [^;]*;/gm : /^[ \t]*#.*/gm, '');

export class InputFinder {
  readonly #project: Project;
  readonly #paths: readonly string[];
  readonly #directories = new Set<string>();
  /** Helpers add the directory to the name of a program or a page, as in `getHarnessFilePath('sbd.sh')`. */
  readonly #pathsByName: ReadonlyMap<string, string[]>;
  readonly #namedByPath = new Map<string, readonly string[]>();

  constructor(project: Project) {
    this.#project = project;
    this.#paths = [...project.keys()];
    for (let path of this.#paths)
      while (path !== '.') {
        path = posix.dirname(path);
        this.#directories.add(path);
      }
    this.#pathsByName = Map.groupBy(
      this.#paths.filter((path) => !isModule(path) && !/^(?:\.|fixtures\/|templates\/)/.test(path)),
      (path) => posix.basename(path),
    );
  }

  #listBelow(directory: string): string[] {
    return this.#paths.filter((path) => directory === '.' || path.startsWith(`${directory}/`));
  }

  #readCode(path: string): string {
    return omitCommentsAndTypes(path, this.#project.get(path) ?? '');
  }

  /** Lists the directories that a word in the code of the test file `from` can stand for. */
  #findDirectories(from: string, word: string, places: readonly string[]): string[] {
    const directories = places.filter((path) => this.#directories.has(path));
    if (/^\/|^\.\/?$/.test(word)) return [];
    // On test nodes, a bare word belongs to a shell command. The helpers there that start from the root or from the
    // manual get the name of each file from their callers.
    if (from.startsWith('test/nodes/'))
      return directories.filter((path) => word.includes('/') && !/^(?:\.$|docs\b)/.test(path));
    const canBeRelative = word.includes('/') || this.#project.get(from)?.includes('import.meta');
    return directories.filter((path) => canBeRelative || path === word);
  }

  /** Lists the files that a word in the code of `from` can stand for. */
  #resolve(from: string, word: string): string[] {
    const places = [posix.dirname(from), '.'].map((base) => posix.join(base, word).replace(/\/$/, ''));
    const files = places.filter((path) => this.#project.has(path));
    // The product reads no test and no page of the manual, although its messages name pages.
    if (isProduct(from))
      return files.filter((path) => /[./]/.test(word) && (word.startsWith('.') || isProduct(path)));
    if (files.length > 0) return files;
    return [
      ...this.#findDirectories(from, word, places).flatMap((directory) => this.#listBelow(directory)),
      ...(this.#pathsByName.get(posix.basename(word)) ?? []),
    ];
  }

  /** Lists the words that can be paths. Of a path with a variable, it keeps the fixed directory or the fixed end. */
  #listPathWords(code: string): string[] {
    const words = code.replace(/(?:\$\w+|[})])\//g, ' ./').matchAll(/(['`]?)([\w./-]+)(?=(\$?))/g);
    return [...words].flatMap(([, quote, word = '', variable]) => {
      if (!quote && !/\w\/|\/\w/.test(word) && !this.#pathsByName.has(word)) return [];
      return variable && word.includes('/') ? word.replace(/[^/]*$/, '') : word;
    });
  }

  #findNamed(path: string): string[] {
    const directory = posix.dirname(path);
    if (path.endsWith('.hbs')) return this.#listBelow(`${directory}/partials`);
    if (!canNameFiles(path)) return [];
    const code = this.#readCode(path);
    const named = this.#listPathWords(code).flatMap((word) => this.#resolve(path, word));
    if (isProduct(path)) return named;
    // A module can compute the name of a program that lies beside it.
    if (code.includes('import.meta'))
      named.push(...this.#paths.filter((other) => posix.dirname(other) === directory && !isModule(other)));
    if (/npm\W+(?:pack|run\W+build)\b|\bdist\//.test(code)) named.push(...buildScripts);
    return named;
  }

  /** Adds everything that the files import or name, directly or through others. */
  #follow(found: Set<string>): void {
    // The loop also visits the files that it adds.
    for (const path of found)
      for (const named of this.#namedByPath.getOrInsertComputed(path, () => [
        ...new Set(this.#findNamed(path)),
      ]))
        found.add(named);
  }

  /** Lists the files that a command names, and those that `npm run tool` starts for its words. */
  #listEntries(command: readonly string[]): string[] {
    const tools = this.#readCode(toolScript);
    const entries = command.flatMap((word) => {
      if (this.#project.has(word)) return word;
      if (word.includes('/'))
        return this.#paths.filter((path) => path.endsWith('.test.ts') && path.includes(word));
      const branch = new RegExp(`^ +${RegExp.escape(word)}\\)(.*?);;`, 'ms').exec(tools)?.[1] ?? '';
      return branch.split(/\s+/).filter((path) => this.#project.has(path));
    });
    if (entries.length === 0)
      throw new Error(`The command "${command.join(' ')}" starts no file of the project.`);
    return entries;
  }

  /** Lists the agents and script parts that the found modules load. The files that an agent sources follow from it. */
  #listShellCode(command: readonly string[], found: ReadonlySet<string>): string[] {
    // The harness installs the databases on all nodes, but writes no input for kp2pcm that has one.
    const ofTest = [...found].filter((path) => !isProduct(path) && !path.startsWith('test/nodes/harness/'));
    const texts = [...command, ...ofTest.map((path) => this.#project.get(path) ?? '')];
    return [...found]
      .flatMap((path) => /^build\/(.*)\.directory$/.exec(path)?.[1] ?? [])
      .flatMap((name) => this.#listBelow(`templates/${name}`))
      .filter((path) => !path.startsWith('templates/agents/parts/'))
      .filter((path) => texts.some((text) => databaseByAgent[path]?.test(text) ?? true));
  }

  /**
   * Lists the inputs of a command, in a fixed order.
   * @param knowsScripts True if the caller has the generated scripts, which then replace the agents and script parts.
   */
  listInputs(command: readonly string[], knowsScripts = false): string[] {
    const entries = this.#listEntries(command);
    const found = new Set([...entries, 'build/register.mjs']);
    const tests = entries.filter((path) => path.endsWith('.test.ts'));
    // The configuration also has the patterns of all tests, which are no inputs.
    const setups = [...this.#readCode(vitestConfig).matchAll(/'(?:\.\/)?([\w./-]+\.(?:ts|mjs))'/g)]
      .map(([, path = '']) => path)
      .filter((path) => tests.length > 0 && this.#project.has(path) && !path.endsWith('.test.ts'));
    // The global setups with agents belong to the projects without test nodes.
    if (tests.some((path) => !path.startsWith('test/nodes/live/')))
      for (const path of setups) found.add(path);
    this.#follow(found);
    if (!knowsScripts) for (const path of this.#listShellCode(command, found)) found.add(path);
    this.#follow(found);
    const runner = tests.length > 0 ? [vitestConfig, ...setups] : [];
    return [...found.union(new Set([...runner, toolScript, ...settingsOfProject]))].sort();
  }
}
