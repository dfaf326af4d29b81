import { findSimilarName } from '../../../grammar/directives/index.ts';
import { type Diagnostic, report, sameAfterMigration } from '../../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../../grammar/source/release.ts';
import { askIfMeant } from '../../text/phrases.ts';
import { keepalivedFindings } from '../findings.ts';
import type { NodeConfiguration, ScriptUser, VrrpScript } from '../node-configuration.ts';
import { listVirtualServerScripts } from '../services/script-files.ts';
import { hasHiddenArgument, hideWords } from '../shown-arguments.ts';
import {
  findShellSyntax,
  parseInputRedirection,
  parseScriptLine,
  startsWithUnsupportedShellSyntax,
} from '../tracking/vrrp-script.ts';
import {
  type BoundDirective,
  buildIndentationForNewConfigLine,
  findLinesByKeyword,
  getArgumentPosition,
  getKeywordArgument,
  getWordSourceText,
  walkDirectiveTree,
} from '../words/bound-directive.ts';
import { mistakeFindings } from './findings.ts';

/** Reports script commands that need a shell, and scripts that run without enable_script_security. */
export function findScriptMistakes(directives: readonly BoundDirective[], release: Release): Diagnostic[] {
  const lines = [...walkDirectiveTree(directives)].filter(
    ({ kind, spec, verdict }) => kind === 'keyword' && spec?.type === 'script' && !verdict,
  );
  return [
    isReleaseAtLeast(release, '1.3.0') ? checkScriptSecurity(directives, lines, release) : [],
    // Releases before 2.0 run commands through a shell, so shell syntax works there.
    isReleaseAtLeast(release, '2.0.0')
      ? lines.flatMap((line) => checkCommandForShellSyntax(line, release))
      : [],
  ].flat();
}

function checkCommandForShellSyntax({ directive }: BoundDirective, release: Release): Diagnostic | [] {
  const { argv, rest } = parseScriptLine(directive.text, release);
  const [command = ''] = argv;
  const shellSyntax =
    findShellSyntax([...argv, ...rest]) ??
    (startsWithUnsupportedShellSyntax(command, release) ? command : undefined);
  const isDevice = /^\/dev\/(?:tcp|udp)\//.test(parseInputRedirection(command) ?? '');
  const word = directive.words[1];
  if ((shellSyntax === undefined && !isDevice) || !word) return [];
  // Do not warn about shell syntax that comes after the quoted command, such as the && in `script "true" && false`.
  // Such a line already gets a warning about unquoted arguments. An escaped quote (\") does not end the command.
  if (shellSyntax !== undefined && !word.value.includes(shellSyntax) && !word.value.endsWith('\\')) return [];
  const isPlain = word.quoted && getWordSourceText(word) !== undefined && !/['\\]/.test(word.value);
  const line = isDevice ? `: ${word.value}` : word.value;
  const shell = isDevice ? '/bin/bash' : '/bin/sh';
  const shownSyntax = shellSyntax === command ? command : nameShellSyntax(shellSyntax ?? '');
  const suggestion =
    isPlain && !hasHiddenArgument(word.value)
      ? { at: word.span, text: `"${shell} -c '${line}'"` }
      : undefined;
  return report(mistakeFindings.shellSyntax, {
    summary: isDevice
      ? `${word.value} works only in bash`
      : `'${shownSyntax}' needs a shell, but Keepalived runs this command without one`,
    detail: isDevice
      ? 'Keepalived opens it with /bin/sh. If that is dash, as on Debian, there is no such file, and the check always fails.'
      : startsWithUnsupportedShellSyntax(command, release)
        ? `Keepalived finds no program called ${command}, and disables the script. A disabled check has no effect, and a disabled notify script never runs.`
        : `Keepalived runs ${command} and gives it '${shownSyntax}' as an argument.`,
    after: /^(?:script|misc_path)$/.test(directive.words[0].value) ? sameAfterMigration : undefined,
    at: word.span,
    help: 'put the line into a script file, or let a shell run it',
    suggestion,
  });
}

/** A secret with a dollar sign looks like a variable. Of such a word, a message names only the sign. */
function nameShellSyntax(word: string): string {
  const isHarmless = /^\$\([\w/]+\)?$/.test(word) || hideWords(word) === word;
  return isHarmless ? word : (/[$`]/.exec(word)?.[0] ?? word);
}

/**
 * Reports that scripts run without enable_script_security. If several nodes have this problem, the user sees the
 * message only for the first node.
 */
function checkScriptSecurity(
  directives: readonly BoundDirective[],
  lines: readonly BoundDirective[],
  release: Release,
): Diagnostic | [] {
  // Without enable_script_security, Keepalived logs "SECURITY VIOLATION" if it has a script to run. Some script lines
  // run no program and do not cause that message. For example, `script "</run/ready"` only tests that a file can be
  // opened. So attach kp2pcm's warning to the first line that really runs a program.
  const first = lines.find(({ directive }) => {
    const [command = ''] = parseScriptLine(directive.text, release).argv;
    return (
      command !== '' &&
      parseInputRedirection(command) === undefined &&
      !startsWithUnsupportedShellSyntax(command, release)
    );
  });
  const isSecure = findLinesByKeyword({ children: directives }, 'global_defs').some(({ children }) =>
    children.some(({ directive }) => directive.words[0].value === 'enable_script_security'),
  );
  if (!first || isSecure) return [];
  return report(mistakeFindings.scriptSecurity, {
    summary: 'scripts run without enable_script_security',
    detail: 'Keepalived logs a SECURITY VIOLATION and runs them, even if non-root users can write to them.',
    isMinor: true,
    at: first.directive.span,
    help: 'make sure that only root can write to the scripts and their directories; they run as before, many of them as root',
  });
}

interface ScriptWithUser {
  readonly user?: ScriptUser | undefined;
  readonly from: BoundDirective;
}

/**
 * Warns once if scripts must run as the user keepalived_script, because no package creates that account. Scripts run as
 * that user if enable_script_security is set without script_user.
 */
export function warnIfScriptsNeedDefaultAccount(
  configuration: NodeConfiguration,
  untrackedScripts: ReadonlySet<BoundDirective>,
): Diagnostic | [] {
  if (configuration.facts?.hasScriptAccount) return [];
  const { scriptUser } = configuration.globals;
  if (scriptUser?.from?.directive.words[0].value !== 'enable_script_security') return [];
  const { user: account } = scriptUser.value;
  const filterByAccount = (scripts: readonly ScriptWithUser[]) =>
    scripts.filter(({ user, from }) => user?.user === account && !untrackedScripts.has(from));
  const nonLvsScripts = filterByAccount(listVrrpAndGlobalScripts(configuration));
  const scripts = [...nonLvsScripts, ...filterByAccount(listLvsScripts(configuration))];
  const [first] = scripts;
  if (!first) return [];
  const after =
    nonLvsScripts.length > 0
      ? 'After the migration, every script that the cluster still runs uses this account too. ' +
        'If there is such a script, migrate.sh changes nothing until the account exists on every node.'
      : 'After the migration, the same applies to the scripts of the load balancer.';
  return report(keepalivedFindings.notRunToday, {
    summary: `Keepalived runs ${scripts.length === 1 ? 'this script' : `${scripts.length} scripts`} only if the account ${account} exists`,
    detail:
      'enable_script_security is set, and no user is named. If the account is missing, ' +
      'Keepalived drops such scripts: a check has no effect, and a notify script does not run.',
    after,
    at: (findLinesByKeyword(first.from, 'script', 'misc_path')[0] ?? first.from).directive.span,
    help:
      `\`id ${account}\` on each node shows whether the account exists; if it does not, ` +
      'the scripts have never run, so either name a user in script_user or delete them',
  });
}

function listVrrpAndGlobalScripts({
  scripts,
  globals,
  instances,
  syncGroups,
}: NodeConfiguration): ScriptWithUser[] {
  const { startupScript, shutdownScript, notifyFifo, vrrpNotifyFifo } = globals;
  const globalScripts = [startupScript, shutdownScript, notifyFifo.script, vrrpNotifyFifo.script];
  return [
    ...scripts.map(({ user, directive }) => ({ user, from: directive })),
    ...[...instances, ...syncGroups].flatMap(({ notifyScripts }) => notifyScripts),
    ...globalScripts.flatMap((script) => script ?? []),
  ];
}

function listLvsScripts({ virtualServers }: NodeConfiguration): ScriptWithUser[] {
  const checks = virtualServers.flatMap(({ realServers }) => realServers.flatMap(({ checkers }) => checkers));
  return [
    ...virtualServers.flatMap(listVirtualServerScripts),
    ...checks.flatMap((check) =>
      check.kind === 'MISC_CHECK' ? { user: check.user, from: check.directive } : [],
    ),
  ];
}

/** Maps each track_* keyword to the top-level blocks that its lines refer to, such as track_script to vrrp_script. */
const definitionKeywordsByTrackKeyword: Readonly<Record<string, readonly [string, ...string[]]>> = {
  track_script: ['vrrp_script'],
  track_file: ['vrrp_track_file', 'track_file'],
  track_process: ['vrrp_track_process'],
  track_bfd: ['bfd_instance'],
};

/**
 * The maximum number of undefined names in track_* blocks for which kp2pcm suggests a correct spelling. The limit saves
 * time on huge invalid files. A real keepalived.conf never reaches it.
 */
const maxNamesWithSuggestions = 200;

/** Reports names in track_* blocks that are defined only later in the file, or are probably misspelt. */
export function findUndefinedNamesInTrackBlocks(blocks: readonly BoundDirective[]): Diagnostic[] {
  const unknownBlocks = blocks.filter(({ verdict }) => verdict?.kind === 'unknown');
  const indexByTrackKeyword = new Map(
    Object.entries(definitionKeywordsByTrackKeyword).map(([list, keywords]) => [
      list,
      indexTrackableBlocksByName(keywords, blocks),
    ]),
  );
  const earlierBlocks = new Set<BoundDirective | undefined>();
  let undefinedNames = 0;
  return blocks.flatMap((block) => {
    earlierBlocks.add(block);
    if (block.verdict || !/^vrrp_(?:instance|sync_group)$/.test(block.keywords[0] ?? '')) return [];
    return block.children.flatMap((list) => {
      const definitionIndex = indexByTrackKeyword.get(list.directive.words[0].value);
      if (!definitionIndex || list.verdict) return [];
      return list.children.flatMap((entry) => {
        const name = entry.directive.words[0].value;
        const definition = definitionIndex.definitions.get(name);
        // A tracked name that contains a comma or semicolon is skipped here, because `findInvalidCharacters` reports
        // it.
        if (/[,;]/.test(name) || earlierBlocks.has(definition)) return [];
        const shouldExplain = definition !== undefined || ++undefinedNames <= maxNamesWithSuggestions;
        return shouldExplain ? reportUndefinedNameInTrackBlock(entry, definitionIndex, unknownBlocks) : [];
      });
    });
  });
}

interface DefinitionIndex {
  readonly keyword: string;
  /** Maps each name to the first top-level block, such as a vrrp_script, that defines it. */
  readonly definitions: ReadonlyMap<string, BoundDirective>;
}

function indexTrackableBlocksByName(
  keywords: readonly [string, ...string[]],
  blocks: readonly BoundDirective[],
): DefinitionIndex {
  const lastFirst = findLinesByKeyword({ children: blocks }, ...keywords).reverse();
  return {
    keyword: keywords[0],
    definitions: new Map(lastFirst.map((block) => [getKeywordArgument(block), block])),
  };
}

/**
 * Explains why Keepalived finds no definition for a name in a track_* block. Either the definition comes later in the
 * file, or the name or the keyword of the definition is misspelt.
 * @param unknownBlocks - The top-level blocks with an unknown keyword, such as the misspelt `vrrp_scirpt chk`.
 */
function reportUndefinedNameInTrackBlock(
  entry: BoundDirective,
  { keyword, definitions }: DefinitionIndex,
  unknownBlocks: readonly BoundDirective[],
): Diagnostic | [] {
  const [word] = entry.directive.words;
  const name = word.value;
  const laterDefinition = definitions.get(name);
  if (laterDefinition) {
    const { value: definitionKeyword } = laterDefinition.directive.words[0];
    return report(mistakeFindings.trackedTooEarly, {
      summary: `${name} is tracked before it is defined`,
      detail:
        'Keepalived finds only definitions above the entry. It ignores the entry, so the instance runs without this check.',
      at: word.span,
      notes: [
        {
          text: `${definitionKeyword} ${name} is defined here, further down`,
          at: laterDefinition.directive.span,
        },
      ],
      help: `move ${definitionKeyword} ${name} above the instance`,
    });
  }
  const misspeltBlock = unknownBlocks.find(
    (block) =>
      getKeywordArgument(block) === name && findSimilarName(block.keywords[0] ?? '', [keyword]) !== undefined,
  );
  if (misspeltBlock) {
    return report(mistakeFindings.trackedNameMisspelt, {
      summary: `${name} is not defined: the keyword of its block is misspelt`,
      detail: 'Keepalived ignores the entry: the instance runs without this check.',
      at: word.span,
      notes: [{ text: `this was meant to be ${keyword}`, at: misspeltBlock.directive.words[0].span }],
      help: 'correct the keyword there',
    });
  }
  const similarName = findSimilarName(name, [...definitions.keys()]);
  const similarDefinition = similarName === undefined ? undefined : definitions.get(similarName);
  if (similarName === undefined || !similarDefinition) return [];
  const { value: definitionKeyword } = similarDefinition.directive.words[0];
  return report(mistakeFindings.trackedNameMisspelt, {
    summary: `${name} is not defined; ${askIfMeant(similarName)}`,
    detail: 'Keepalived ignores the entry: the instance runs without this check.',
    at: word.span,
    notes: [
      {
        text: `${definitionKeyword} ${similarName} is defined here`,
        at: getArgumentPosition(similarDefinition),
      },
    ],
    help: `correct the name, or define ${definitionKeyword} ${name} above the instance`,
    suggestion: { at: word.span, text: getWordSourceText(word) && similarName },
  });
}

/**
 * Returns the vrrp_scripts that no track_script block lists. A misspelt name in track_script counts as listing the
 * script that was probably meant.
 * Returns an empty list if an included file is missing, because that file might track any script.
 */
export function findUntrackedScripts(configuration: NodeConfiguration): VrrpScript[] {
  const { directives, scripts, instances, lacksFiles } = configuration;
  if (instances.length === 0 || lacksFiles) return [];
  const lists = [...walkDirectiveTree(directives)].filter(
    ({ keywords }) => keywords.at(-1) === 'track_script',
  );
  const entries = new Set(
    lists.flatMap(({ directive }) => directive.words.map(({ value }) => value.replace(/[,;]$/, ''))),
  );
  const names = scripts.map(({ name }) => name);
  const trackedNames = new Set(
    [...entries].flatMap((entry) => (names.includes(entry) ? entry : (findSimilarName(entry, names) ?? []))),
  );
  return scripts.filter(({ name }) => !trackedNames.has(name));
}

/**
 * Warns about each vrrp_script that is not tracked on any node. A script that only some nodes track is reported
 * elsewhere, as a difference between the nodes.
 */
export function reportScriptsTrackedNowhere(configurations: readonly NodeConfiguration[]): Diagnostic[] {
  const tracked = new Set(
    configurations.flatMap(({ instances }) =>
      instances.flatMap(({ trackScripts }) => trackScripts.map(({ name }) => name)),
    ),
  );
  return configurations.flatMap((configuration) =>
    findUntrackedScripts(configuration)
      .filter(({ name }) => !tracked.has(name))
      .map((script) => reportUntrackedScript(script, configuration)),
  );
}

function reportUntrackedScript(
  { name, directive }: VrrpScript,
  { instances, directives }: NodeConfiguration,
): Diagnostic {
  const [instance, ...others] = instances;
  const instanceBlock = instance?.directive;
  const [close, child] = [instanceBlock?.directive.block?.close, instanceBlock?.children[0]?.directive.span];
  const isDefinedBefore =
    instanceBlock !== undefined && directives.indexOf(directive) < directives.indexOf(instanceBlock);
  const isCertain = others.length === 0 && isDefinedBefore && close && child && child.line < close.line;
  const indent = child ? buildIndentationForNewConfigLine(child) : '';
  const lines = [`${indent}track_script {`, `${indent}${indent}${name}`, `${indent}}`, ''].join('\n');
  return report(mistakeFindings.neverTracked, {
    summary: `vrrp_script ${name} never runs: no instance tracks it`,
    detail: `Keepalived logs at startup that the script is not used. A failure that it would detect causes no failover.`,
    at: getArgumentPosition(directive),
    help:
      `add track_script { ${name} } to ` +
      `${others.length > 0 ? 'the instances that depend on it' : `vrrp_instance ${instance?.name}`}, ` +
      'or delete the vrrp_script',
    suggestion: isCertain
      ? {
          at: { ...close, endLine: close.line, endColumn: close.column },
          text: `${lines.slice(close.column - 1)}${buildIndentationForNewConfigLine(close)}`,
        }
      : undefined,
  });
}
