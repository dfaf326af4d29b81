import type { ConfigurationAst } from '../../../grammar/ast/nodes.ts';
import { type Diagnostic, findingsPerStage, report } from '../../../grammar/source/diagnostic.ts';
import type { NodeConfiguration, SyncGroup } from '../node-configuration.ts';
import { mistakeFindings } from './findings.ts';
import { findInvalidCharacters, findMergeConflicts } from './foreign-text.ts';
import {
  detectConfigsOfTwoNodesInOneFile,
  findAddressMistakes,
  findInstanceMistakes,
  findPasswordMistakes,
} from './instances.ts';
import { findIgnoredHealthChecks } from './lost-checkers.ts';
import {
  findScriptMistakes,
  findUndefinedNamesInTrackBlocks,
  findUntrackedScripts,
  warnIfScriptsNeedDefaultAccount,
} from './scripts.ts';

/**
 * Finds common mistakes in one node's keepalived.conf. Each message says what Keepalived does with the line, and what
 * the author probably intended.
 * @param unmaskedAst - The syntax tree with the real passwords, which the password checks need. No message prints a
 * password.
 */
export function findCommonMistakes(
  unmaskedAst: ConfigurationAst,
  configuration: NodeConfiguration,
): Diagnostic[] {
  const { directives, instances, syncGroups, release } = configuration;
  const untrackedScripts = new Set(findUntrackedScripts(configuration).map(({ directive }) => directive));
  const usedDirectives = directives.filter((block) => !untrackedScripts.has(block));
  const names = new Set(instances.map(({ name }) => name));
  const diagnostics = [
    findMergeConflicts(directives),
    findInvalidCharacters(directives),
    detectConfigsOfTwoNodesInOneFile(directives),
    findPasswordMistakes(unmaskedAst),
    findScriptMistakes(usedDirectives, release),
    warnIfScriptsNeedDefaultAccount(configuration, untrackedScripts),
    findUndefinedNamesInTrackBlocks(directives),
    findIgnoredHealthChecks(directives),
    findAddressMistakes(directives),
    ...instances.map(findInstanceMistakes),
    ...syncGroups.map((group) => warnIfSyncGroupHasOneInstance(group, names)),
  ];
  return diagnostics.flat().slice(0, findingsPerStage);
}

function warnIfSyncGroupHasOneInstance(
  group: SyncGroup,
  instanceNames: ReadonlySet<string>,
): Diagnostic | [] {
  const members = group.members.filter((name) => instanceNames.has(name));
  const [onlyMember] = members;
  if (onlyMember === undefined || members.length > 1) return [];
  return report(mistakeFindings.withoutEffect, {
    summary: `vrrp_sync_group ${group.name} has only one instance: ${onlyMember}`,
    detail: "Keepalived logs `this probably isn't what you want` and runs the group.",
    isMinor: true,
    at: group.directive.directive.span,
    help: 'name the instances that must move together, or delete the group',
  });
}
