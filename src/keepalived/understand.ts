import type { ConfigurationAst } from '../../grammar/ast/nodes.ts';
import type { Diagnostic, Reported } from '../../grammar/source/diagnostic.ts';
import { defaultRelease, type Release } from '../../grammar/source/release.ts';
import { findSettingsThatMakeKeepalivedExit, reportVrrpProcessNotStarting } from './fatal-problems.ts';
import { readGlobalDefs } from './global-settings.ts';
import {
  checkInterfaceSettings,
  reportIneffectiveDontTrackPrimary,
  reportLookalikeInterfaceNames,
} from './instances/interfaces.ts';
import {
  applyKeepalivedRulesToSyncGroups,
  applySyncGroupSettings,
  readSyncGroup,
} from './instances/sync-group.ts';
import { readVrrpInstance } from './instances/vrrp-instance.ts';
import { readLvsConfiguration } from './lvs/lvs-configuration.ts';
import { findCommonMistakes } from './mistakes/index.ts';
import { findUntrackedScripts } from './mistakes/scripts.ts';
import type { NodeConfiguration, SyncGroup, VrrpInstance } from './node-configuration.ts';
import type { NodeFacts } from './node-facts.ts';
import { StaticReader } from './routing/static-entries.ts';
import { maskSecrets } from './secrets.ts';
import { Definitions } from './tracking/tracked-objects.ts';
import { assignDirectivesToBlocks } from './words/bind.ts';
import { type BoundDirective, walkDirectiveTree } from './words/bound-directive.ts';
import { removeFollowUpMessages } from './words/one-mistake-one-message.ts';
import { ReadingLog } from './words/reading-log.ts';
import { splitQuotesLikeOldKeepalived } from './words/words-before-quotes.ts';

/**
 * Interprets a syntax tree as the given release of Keepalived does. The diagnostics report where Keepalived's
 * interpretation may differ from what the author intended.
 */
export function interpretKeepalivedConf(
  ast: ConfigurationAst,
  node: string,
  file: string,
  requestedRelease?: Release,
  lacksFiles = false,
  facts?: NodeFacts,
): Reported<NodeConfiguration> {
  const release = requestedRelease ?? defaultRelease;
  const words = splitQuotesLikeOldKeepalived(ast, release);
  const { ast: maskedAst, secrets, passwords } = maskSecrets(words.value);
  const bound = assignDirectivesToBlocks(maskedAst, release);
  const log = new ReadingLog(release);
  const blocks = bound.value.filter((block) => block.kind === 'keyword' && !block.verdict);
  const globals = readGlobalDefs(blocks, log);
  const preferences = { ipv4: 16_384, ipv6: 16_384 };
  const definitions = new Definitions(bound.value, globals.scriptUser?.value, log);
  const statics = new StaticReader({ log, preferences });
  const instances: VrrpInstance[] = [];
  const interfacesTaken = new Set<string>();
  const syncGroups: SyncGroup[] = [];
  // The blocks are read in file order, because an instance can track only a script, file, process or BFD session that
  // is defined above it.
  for (const block of blocks) {
    const keyword = block.directive.words[0].value;
    definitions.readCheckDefinition(block);
    statics.readStaticEntriesFromBlock(block);
    if (keyword === 'vrrp_instance') {
      const context = { globals, definitions, preferences, interfacesTaken, log };
      const instance = readVrrpInstance(block, context);
      instances.push(instance);
      reportIneffectiveDontTrackPrimary(instance, log);
      const name = instance.virtualInterface?.name;
      if (name !== undefined) interfacesTaken.add(name);
    } else if (keyword === 'vrrp_sync_group')
      syncGroups.push(readSyncGroup(block, globals, definitions, log));
  }
  checkInterfaceSettings(blocks, instances, log);
  const value: NodeConfiguration = {
    node,
    file,
    release,
    lacksFiles,
    directives: bound.value,
    globals,
    scripts: [...definitions.scripts.values()],
    trackFiles: [...definitions.trackFiles.values()],
    trackProcesses: [...definitions.trackProcesses.values()],
    bfdInstances: definitions.bfdInstances,
    ...statics.collectStaticAddressesRoutesAndRules(new Set(instances.map(({ name }) => name))),
    ...readLvsConfiguration(blocks, globals.scriptUser?.value, definitions, log),
    instances: applySyncGroupSettings(instances, syncGroups, globals, log),
    syncGroups: applyKeepalivedRulesToSyncGroups(syncGroups, instances, log),
    ignored: collectIgnoredDirectives(bound.value, log),
    secrets,
    passwords,
  };
  // Find the errors that keep Keepalived from running VRRP. If a missing } prevents the VRRP process from starting,
  // report only that. Otherwise, look for settings that make the VRRP process exit.
  const fatal =
    reportVrrpProcessNotStarting(maskedAst, instances, release) ??
    findSettingsThatMakeKeepalivedExit(instances, globals, release, !requestedRelease);
  const parseMessages = [
    words.diagnostics,
    bound.diagnostics,
    dropWarningsAboutUntrackedScripts(log.diagnostics, value),
  ];
  const mistakes = [reportLookalikeInterfaceNames(bound.value), findCommonMistakes(ast, { ...value, facts })];
  const diagnostics = [...parseMessages, fatal, ...mistakes].flat();
  return { value, diagnostics: removeFollowUpMessages(diagnostics, maskedAst) };
}

/** Removes the warnings and notes about vrrp_scripts that nothing tracks, because those scripts never run. */
function dropWarningsAboutUntrackedScripts(
  diagnostics: readonly Diagnostic[],
  configuration: NodeConfiguration,
): Diagnostic[] {
  const blocks = findUntrackedScripts(configuration).map(({ directive }) => directive.directive);
  return diagnostics.filter(
    ({ at, severity }) =>
      severity === 'error' ||
      !blocks.some(
        ({ span, block }) =>
          at?.file === span.file && at.line >= span.line && at.line <= (block?.close?.line ?? span.line),
      ),
  );
}

/** Collects all directives that Keepalived ignores, with the reasons. That includes the content of ignored blocks. */
function collectIgnoredDirectives(
  directives: readonly BoundDirective[],
  log: ReadingLog,
): Map<BoundDirective, string> {
  const ignored = new Map(log.ignored);
  for (const bound of walkDirectiveTree(directives)) {
    if (bound.verdict?.kind === 'ignored') ignored.set(bound, bound.verdict.reason);
    const reason = ignored.get(bound);
    if (reason === undefined) continue;
    for (const child of walkDirectiveTree(bound.children)) {
      if (!ignored.has(child) && child.verdict?.kind !== 'unknown')
        ignored.set(child, `Keepalived ignores the surrounding block: ${reason}`);
    }
  }
  return ignored;
}
