import type { ConfigurationAst } from '../../../grammar/ast/nodes.ts';
import { type Diagnostic, findingsPerStage, report } from '../../../grammar/source/diagnostic.ts';
import type { NodeConfiguration, SyncGroup } from '../node-configuration.ts';
import { mistakeFindings } from './findings.ts';
import { findInvalidCharacters, findMergeConflicts } from './foreign-text.ts';
import {
  detectTwoNodeConfigsInOneFile,
  findAddressMistakes,
  findInstanceMistakes,
  findPasswordMistakes,
} from './instances.ts';
import { findIgnoredHealthChecks } from './lost-checkers.ts';
import {
  findScriptMistakes,
  findTrackingMistakes,
  findUntrackedScripts,
  warnAboutKeepalivedScriptAccount,
} from './scripts.ts';

/**
 * Finds common mistakes in one node's keepalived.conf. Each message says what Keepalived does with the line, and what
 * the author probably intended.
 * @param unmaskedAst - The syntax tree with the real passwords, which the password checks need. No message prints a
 * password.
 */
export function findCommonMistakes(
  written: ConfigurationAst,
  configuration: NodeConfiguration,
): Diagnostic[] {
  const { directives, instances, syncGroups, release } = configuration;
  const idle = new Set(findUntrackedScripts(configuration).map(({ directive }) => directive));
  const inUse = directives.filter((block) => !idle.has(block));
  const names = new Set(instances.map(({ name }) => name));
  const found = [
    findMergeConflicts(directives),
    findInvalidCharacters(directives),
    detectTwoNodeConfigsInOneFile(directives),
    findPasswordMistakes(written),
    findScriptMistakes(inUse, release),
    warnAboutKeepalivedScriptAccount(configuration, idle),
    findTrackingMistakes(directives),
    findIgnoredHealthChecks(directives),
    findAddressMistakes(directives),
    ...instances.map(findInstanceMistakes),
    ...syncGroups.map((group) => checkSyncGroupWithOneInstance(group, names)),
  ];
  return found.flat().slice(0, findingsPerStage);
}

function checkSyncGroupWithOneInstance(group: SyncGroup, names: ReadonlySet<string>): Diagnostic | [] {
  const members = group.members.filter((name) => names.has(name));
  const [only] = members;
  if (only === undefined || members.length > 1) return [];
  return report(mistakeFindings.withoutEffect, {
    summary: `vrrp_sync_group ${group.name} has only one instance: ${only}`,
    detail: "Keepalived logs `this probably isn't what you want` and runs the group.",
    isMinor: true,
    at: group.directive.directive.span,
    help: 'name the instances that must move together, or delete the group',
  });
}
