import {
  type ConfigurationAst,
  findMissingClosingBraces,
  iterateLinesAndBraces,
  type Statement,
} from '../../grammar/ast/nodes.ts';
import { findSimilarName, lookUpKeyword, rootTable } from '../../grammar/directives/index.ts';
import { type Diagnostic, report, type Span } from '../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { keepalivedFindings } from './findings.ts';
import type { GlobalDefinitions, VrrpInstance } from './node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getArgumentPosition,
  getKeywordArgument,
} from './words/bound-directive.ts';
import { isLinkLocal, toIpAddressKey } from './words/ip-address.ts';
import { isValidInterfaceName } from './words/reading-log.ts';

/** Reports the instance settings that make Keepalived exit. */
export function findSettingsThatMakeKeepalivedExit(
  instances: readonly VrrpInstance[],
  { dynamicInterfaces }: GlobalDefinitions,
  release: Release,
  isReleaseAssumed: boolean,
): Diagnostic[] {
  const routerIdErrors = [...groupByKey(instances, buildRouterIdConflictKey).values()].flatMap(
    (sameKeyInstances) =>
      sameKeyInstances.flatMap((instance, index) => {
        const twin = sameKeyInstances.find(
          (earlier, place) => place < index && haveConflictingRouterIds(earlier, instance),
        );
        return twin ? reportDuplicateRouterId(instance, twin) : [];
      }),
  );
  const others = instances.flatMap((instance) => [
    checkVirtualRouterId(instance),
    checkInstanceInterface(instance, release, isReleaseAssumed),
    checkInstanceHasRequiredVip(instance, release),
    dynamicInterfaces.value ? [] : reportInvalidVipDevice(instance),
    checkUnicastInStrictMode(instance, release),
  ]);
  return [...others.flat(), ...routerIdErrors];
}

/**
 * True if the vrrp_instance has a line with the given keyword but no value. Such a line needs no second error, because
 * `reportMissingValue` has already reported it.
 */
function hasKeywordWithoutValue({ directive }: VrrpInstance, keyword: string): boolean {
  return directive.children.some(
    ({ directive: line }) => line.words[0].value === keyword && line.words.length === 1,
  );
}

function findLastLineWithKeyword({ directive }: VrrpInstance, keyword: string): BoundDirective | undefined {
  return directive.children.findLast((child) => child.directive.words[0].value === keyword);
}

/**
 * Returns the position to highlight in an error about a vrrp_instance keyword, such as `interface`.
 * The first of these that exists is used:
 * 1. The value of the keyword.
 * 2. A word that looks like a misspelling of the keyword.
 * 3. The first line of the vrrp_instance.
 */
function findPositionOfKeywordValue(instance: VrrpInstance, keyword: string): Span {
  const keywordLine = findLastLineWithKeyword(instance, keyword);
  if (keywordLine) return getArgumentPosition(keywordLine);
  const misspelt = instance.directive.children.find(
    ({ verdict, directive: { words } }) =>
      verdict?.kind === 'unknown' && findSimilarName(words[0].value, [keyword]) !== undefined,
  );
  return misspelt?.directive.words[0].span ?? instance.directive.directive.span;
}

function checkVirtualRouterId(instance: VrrpInstance): Diagnostic | [] {
  if (instance.virtualRouterId.value !== 0 || hasKeywordWithoutValue(instance, 'virtual_router_id'))
    return [];
  return report(keepalivedFindings.fatalValue, {
    summary: `vrrp_instance ${instance.name} has no valid virtual_router_id`,
    isAboutWholeInstance: true,
    detail: 'Keepalived exits. The nodes of an instance need this ID to find each other.',
    at: findPositionOfKeywordValue(instance, 'virtual_router_id'),
    help: 'give it a virtual_router_id from 1 to 255, the same on every node',
  });
}

/** Reports a VIP whose `dev` option cannot name an interface on any host, such as the alias eth0:1. */
function reportInvalidVipDevice({ addresses }: VrrpInstance): Diagnostic | [] {
  const found = addresses.find(({ device }) => device !== undefined && !isValidInterfaceName(device));
  const { words } = found?.from.directive ?? { words: [] };
  const device = words.find((_, index) => words[index - 1]?.value === 'dev');
  if (!found || !device) return [];
  const [, base] = /^([^:/\s]+):\d+$/.exec(device.value) ?? [];
  const text = found.label === undefined ? `${base} label ${device.value}` : base;
  return report(keepalivedFindings.fatalValue, {
    summary: `dev ${device.value} ${base === undefined ? 'cannot be the name of an interface' : 'is an alias, not an interface'}`,
    detail: 'Keepalived exits: the interface of an address must exist, unless dynamic_interfaces is set.',
    at: device.span,
    help: base === undefined ? 'name the interface' : 'name the interface, and give the address a label',
    suggestion: base === undefined || text === undefined ? undefined : { at: device.span, text },
  });
}

/**
 * True if this Keepalived release requires an `interface` line even in a unicast instance. That applies to all releases
 * up to 2.0, and to 2.2.5 to 2.2.7 (see chk_min_cfg in Keepalived's source).
 */
function doesReleaseAlwaysRequireInterface(release: Release): boolean {
  return (
    !isReleaseAtLeast(release, '2.1.0') ||
    (isReleaseAtLeast(release, '2.2.5') && !isReleaseAtLeast(release, '2.2.8'))
  );
}

/** Warns about a unicast instance without an interface, which only some releases of Keepalived can run. */
function checkUnicastWithoutInterface(
  instance: VrrpInstance,
  release: Release,
  isReleaseAssumed: boolean,
): Diagnostic | [] {
  const source = instance.sourceAddress.value;
  const isLocal = source !== undefined && isLinkLocal(source);
  const isSure = doesReleaseAlwaysRequireInterface(release) || isLocal;
  if (!isSure && !isReleaseAssumed) return [];
  return report(keepalivedFindings.notRunToday, {
    summary: `keepalived ${isSure ? release : '2.2.5 to 2.2.7 (Debian 12)'} does not run vrrp_instance ${instance.name} without an interface`,
    detail:
      (isLocal
        ? 'Its source address is link-local, so Keepalived'
        : isSure
          ? 'In this release Keepalived'
          : 'If the node has one of these releases, Keepalived') +
      ' exits, although the instance is unicast. This node holds no VIP today.',
    after: `After the migration, Pacemaker runs the VIPs of ${instance.name}. After a rollback they would be down again, because Keepalived does not run them.`,
    at: instance.directive.directive.span,
    help: 'add: interface NAME; or give the release of the host with --keepalived',
  });
}

function checkInstanceInterface(
  instance: VrrpInstance,
  release: Release,
  isReleaseAssumed: boolean,
): Diagnostic | [] {
  if (instance.interface.value !== undefined || hasKeywordWithoutValue(instance, 'interface')) return [];
  const isUnicast = instance.unicastPeers.length > 0;
  if (isUnicast && instance.sourceAddress.value)
    return checkUnicastWithoutInterface(instance, release, isReleaseAssumed);
  const interfaceLine = findLastLineWithKeyword(instance, 'interface');
  const detail = doesReleaseAlwaysRequireInterface(release)
    ? `Keepalived exits: in ${release} every instance needs an interface.`
    : isUnicast
      ? 'Keepalived exits: without an interface a unicast instance needs unicast_src_ip.'
      : 'Keepalived exits: only a unicast instance with unicast_src_ip can run without an interface.';
  return report(keepalivedFindings.fatalValue, {
    summary: `vrrp_instance ${instance.name} has no interface${interfaceLine ? ' that it can run on' : ''}`,
    isAboutWholeInstance: true,
    detail,
    at: findPositionOfKeywordValue(instance, 'interface'),
    help: interfaceLine ? 'give the name of a network interface' : 'add: interface NAME',
    // The interface name may end in a colon, because it was copied from the output of `ip`.
    suggestion: interfaceLine && {
      at: getArgumentPosition(interfaceLine),
      text: /^([^:/\s]+):$/.exec(getKeywordArgument(interfaceLine))?.[1],
    },
  });
}

function checkInstanceHasRequiredVip(instance: VrrpInstance, release: Release): Diagnostic | [] {
  if (instance.addresses.some(({ excluded }) => !excluded)) return [];
  // Strict mode requires a VIP even if no_virtual_ipaddress is set (tested with 2.2.8, 2.3.4 and 2.4.3).
  const mayLackOne = findLinesByKeyword(instance.directive, 'no_virtual_ipaddress').length > 0;
  if (mayLackOne && !instance.strict.value) return [];
  const featureThatNeedsVip =
    instance.version.value === 3
      ? 'VRRP version 3'
      : instance.strict.value
        ? 'strict mode'
        : instance.family === 'ipv6' && !isReleaseAtLeast(release, '2.2.8')
          ? 'IPv6'
          : undefined;
  if (featureThatNeedsVip === undefined) return [];
  return report(keepalivedFindings.fatalValue, {
    summary: `vrrp_instance ${instance.name} has no address in virtual_ipaddress`,
    isAboutWholeInstance: true,
    detail: `Keepalived exits: ${featureThatNeedsVip} needs at least one address there.`,
    at: instance.directive.directive.span,
    help: 'add an address there; virtual_ipaddress_excluded is not enough',
  });
}

/** Reports an error if Keepalived would exit because an instance has unicast peers, which strict mode forbids. */
function checkUnicastInStrictMode(instance: VrrpInstance, release: Release): Diagnostic | [] {
  const [peer] = instance.unicastPeers;
  // Keepalived 2.2.5 to 2.3 accepts unicast peers in strict mode by accident, so report no error for those releases.
  // They test for peers too early, before they have read unicast_peer.
  const checksTooEarly = isReleaseAtLeast(release, '2.2.5') && !isReleaseAtLeast(release, '2.4.0');
  if (!peer || !instance.strict.value || checksTooEarly || instance.interface.value === undefined) return [];
  return report(keepalivedFindings.fatalValue, {
    summary: `vrrp_instance ${instance.name} uses strict mode and has unicast peers`,
    isAboutWholeInstance: true,
    detail: `Keepalived exits: in ${release}, strict mode does not allow unicast. Only the releases 2.2.5 to 2.3 accept it.`,
    at: peer.from.directive.span,
    help: 'remove strict_mode, or the peers',
  });
}

/**
 * Returns a key for grouping the instances whose virtual router IDs can conflict. A unicast instance never conflicts
 * with a multicast instance. Two multicast instances conflict only on the same interface and multicast group.
 */
function buildRouterIdConflictKey(instance: VrrpInstance): string {
  const { family, virtualRouterId, unicastPeers, multicastGroup } = instance;
  const group = multicastGroup.value ? toIpAddressKey(multicastGroup.value) : '';
  const place = unicastPeers.length > 0 ? 'unicast' : `${instance.interface.value} ${group}`;
  return `${virtualRouterId.value} ${family} ${place}`;
}

/**
 * True if two instances with the same virtual router ID conflict. Unicast instances conflict only if they have the same
 * source address and a common peer.
 */
function haveConflictingRouterIds(one: VrrpInstance, other: VrrpInstance): boolean {
  if (one.virtualRouterId.value === 0) return false;
  if (one.unicastPeers.length === 0) return true;
  const [first, second] = [one.interface.value, other.interface.value];
  if (first !== undefined && second !== undefined && first !== second) return false;
  if (buildSourceAddressKey(one) !== buildSourceAddressKey(other)) return false;
  const peers = new Set(one.unicastPeers.map(({ address }) => toIpAddressKey(address)));
  return other.unicastPeers.some(({ address }) => peers.has(toIpAddressKey(address)));
}

function buildSourceAddressKey({ sourceAddress }: VrrpInstance): string {
  return sourceAddress.value ? toIpAddressKey(sourceAddress.value) : 'the interface’s own';
}

function reportDuplicateRouterId(instance: VrrpInstance, twin: VrrpInstance): Diagnostic {
  const routerIdSpanOf = ({ virtualRouterId, directive }: VrrpInstance) =>
    (virtualRouterId.from ?? directive).directive.span;
  const isUnicast = instance.unicastPeers.length > 0;
  // If two instances with the same virtual router ID differ in state or priority, the user has probably pasted the
  // configurations of two nodes into one file.
  const areNodes =
    instance.state.value !== twin.state.value || instance.priority.value !== twin.priority.value;
  return report(keepalivedFindings.fatalValue, {
    summary: `vrrp_instance ${instance.name} has the same virtual_router_id and ${isUnicast ? 'peer' : 'interface'} as ${twin.name}`,
    isAboutWholeInstance: true,
    detail: isUnicast
      ? 'Keepalived exits: two instances with the same source and peer need different virtual router IDs.'
      : 'Keepalived exits: two instances of the same address family on one interface need different virtual router IDs.',
    at: routerIdSpanOf(instance),
    notes: [{ text: 'the other one is here', at: routerIdSpanOf(twin) }],
    help: areNodes
      ? 'give each instance its own virtual_router_id; if the files of two nodes were pasted into one, give each node its own file'
      : 'give each instance its own virtual_router_id',
  });
}

/**
 * Reports a missing } that prevents Keepalived from starting its VRRP process (measured with 2.2.7).
 * Keepalived's parent process starts the VRRP process only if it finds a top-level block such as vrrp_instance. After a
 * missing }, it takes the rest of the file for the inside of the unclosed block, and so finds no vrrp_instance.
 */
export function reportVrrpProcessNotStarting(
  ast: ConfigurationAst,
  instances: readonly VrrpInstance[],
  release: Release,
): Diagnostic | undefined {
  const [first] = instances;
  if (!first || wouldKeepalivedStartVrrp(ast.statements, release)) return undefined;
  const open = ast.statements.flatMap((statement) =>
    statement.kind === 'directive' && statement.block && !statement.block.close ? [statement] : [],
  );
  return report(keepalivedFindings.vrrpNotStarted, {
    summary: `vrrp_instance ${first.name} is inside another block, according to the braces`,
    isAboutWholeInstance: true,
    detail: 'Keepalived does not start its VRRP process: no instance of this file runs.',
    at: findMissingClosingBraces(ast.statements)[0]?.before.span ?? first.directive.directive.span,
    notes: open.map(({ span }) => ({ text: 'this block is not closed', at: span })),
    help: 'add the missing } before it',
  });
}

/** The top-level keywords that make Keepalived's parent process start the VRRP process. */
const keywordsThatStartVrrp = new Set(['vrrp_instance', 'static_ipaddress', 'static_routes', 'static_rules']);

/**
 * True if Keepalived would start VRRP for this configuration. It does so only if it finds a keyword such as
 * vrrp_instance at the top level. For example, a missing `}` in an earlier block can hide that keyword.
 */
function wouldKeepalivedStartVrrp(statements: readonly Statement[], release: Release): boolean {
  let table = rootTable;
  let skipDepth = 0;
  let nextBlockKind: 'skipped' | 'list' | undefined;
  for (const lineOrBrace of iterateLinesAndBraces(statements)) {
    const line = typeof lineOrBrace === 'string' ? lineOrBrace : lineOrBrace.words[0].value;
    const currentBlockKind = nextBlockKind;
    nextBlockKind = undefined;
    // Skip the contents of a block by counting braces, as Keepalived does when it decides whether to start VRRP.
    if (skipDepth > 0) skipDepth += line === '{' ? 1 : line === '}' ? -1 : 0;
    else if (currentBlockKind !== undefined && (line === '{' || currentBlockKind === 'list')) skipDepth = 1;
    else if (line === '}') table = rootTable;
    else if (line !== '{') {
      const spec = lookUpKeyword(table, line, release);
      if (table === rootTable && keywordsThatStartVrrp.has(line)) return true;
      if (table === rootTable && line === 'global_defs') table = spec?.children ?? rootTable;
      else if (spec && spec.body !== 'nothing') nextBlockKind = table === rootTable ? 'skipped' : 'list';
    }
  }
  return false;
}
