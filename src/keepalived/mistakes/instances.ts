import { type ConfigurationAst, listAllDirectives } from '../../../grammar/ast/nodes.ts';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { unicastKeywords } from '../instances/vrrp-instance.ts';
import type { VrrpInstance } from '../node-configuration.ts';
import {
  type BoundDirective,
  buildIndentationForNewConfigLine,
  findLinesByKeyword,
  getArgumentPosition,
  getKeywordArgument,
  getPositionAndTextOfWords,
  getWordSourceText,
  walkDirectiveTree,
} from '../words/bound-directive.ts';
import { parseIpAddress } from '../words/ip-address.ts';
import { mistakeFindings } from './findings.ts';

/** Finds lines of an instance that do not have the effect that their author probably expects. */
export function findInstanceMistakes(instance: VrrpInstance): Diagnostic[] {
  return [
    checkInterfaceName(instance),
    checkPreemptArguments(instance),
    checkAdvertIntervalRounding(instance),
    checkAuthentication(instance),
    checkUnicastWithoutPeers(instance),
    warnOfRedundantTrackInterface(instance),
  ].flat();
}

/** Reports an `interface` value that cannot be a real interface, such as an alias or an IP address. */
function checkInterfaceName(instance: VrrpInstance): Diagnostic | [] {
  const line = findLinesByKeyword(instance.directive, 'interface').at(-1);
  const name = line ? getKeywordArgument(line) : '';
  const alias = /^([^:/\s]+):\d+$/.exec(name)?.[1];
  const isAddress = parseIpAddress(name.split('/', 1)[0] ?? '') !== undefined;
  // The kernel accepts interface names like `eth0;`, `=eth0` or `'eth0'`, but in practice they are typing mistakes.
  const hasStrayPunctuation = /[;,]$|^=|^['“‘].*['”’]$/.test(name);
  if (!line || (alias === undefined && !isAddress && !hasStrayPunctuation)) return [];
  const help = isAddress
    ? `name the interface instead: \`ip -br addr\` shows which one has ${name}`
    : 'name the real interface; to keep the alias, write `label` and the alias after the address';
  return report(keepalivedFindings.fatalValue, {
    summary:
      `${name} is ` +
      `${isAddress ? 'an address, not the name of an interface' : alias === undefined ? 'not the name of an interface' : 'an alias, not an interface'}`,
    subject: name,
    detail: 'Keepalived exits: `Non-existent interface specified in configuration`.',
    at: getArgumentPosition(line),
    help: hasStrayPunctuation ? 'give the name of a network interface' : help,
    suggestion: { at: getArgumentPosition(line), text: alias },
  });
}

/** Reports a boolean after nopreempt or preempt. Keepalived ignores it, so `nopreempt off` means nopreempt. */
function checkPreemptArguments({ directive }: VrrpInstance): Diagnostic[] {
  return findLinesByKeyword(directive, 'nopreempt', 'preempt').flatMap((line) => {
    const [keyword, word] = line.directive.words;
    if (!word || !/^(?:off|no|false|0|on|yes|true|1)$/i.test(word.value)) return [];
    const isNo = /^(?:off|no|false|0)$/i.test(word.value);
    const intendedKeyword = isNo ? (keyword.value === 'preempt' ? 'nopreempt' : 'preempt') : keyword.value;
    return report(keepalivedFindings.surplusWords, {
      summary: `'${word.value}' after ${keyword.value} is ignored`,
      detail:
        `${keyword.value} takes no value: Keepalived ignores the word without logging it, ` +
        `and ${isNo ? 'does what the keyword says' : 'reads the keyword alone'}.`,
      at: line.directive.span,
      help: isNo ? `if it was meant to be off, write ${intendedKeyword}` : 'remove the word',
      suggestion: { at: line.directive.span, text: getWordSourceText(word) && intendedKeyword },
    });
  });
}

function checkAdvertIntervalRounding({ advertIntervalMs, version }: VrrpInstance): Diagnostic | [] {
  const { from, value } = advertIntervalMs;
  if (!from || version.value !== 2) return [];
  const configuredSeconds = Number(getKeywordArgument(from));
  if (!(configuredSeconds > 0) || configuredSeconds * 1000 === value) return [];
  const seconds = value / 1000;
  return report(keepalivedFindings.valueNotUsed, {
    summary: `advert_int ${getKeywordArgument(from)} is rounded to ${seconds} in VRRP version 2`,
    detail:
      `Version 2 supports only whole seconds. Keepalived logs a message and uses ${seconds}. ` +
      `${seconds > configuredSeconds ? 'Failover then takes longer than intended.' : 'A node is then considered failed sooner than intended.'}`,
    at: getArgumentPosition(from),
    help: `write ${seconds}, or use version 3 on all nodes`,
  });
}

function checkAuthentication(instance: VrrpInstance): Diagnostic[] {
  const { directive, version, strict, name } = instance;
  return findLinesByKeyword(directive, 'authentication').flatMap((block) => {
    const type = findLinesByKeyword(block, 'auth_type').at(-1);
    const password = findLinesByKeyword(block, 'auth_pass').at(-1);
    const hasIgnoredAuthLine = block.children.some(
      ({ directive: line, verdict }) => verdict && /pass|auth/.test(line.words[0].value),
    );
    if ((!type && !password) || hasIgnoredAuthLine) return [];
    const kind = type && getKeywordArgument(type);
    if (type && kind !== 'PASS' && kind !== 'AH') return reportInvalidAuthType(type);
    const reason = strict.value
      ? 'strict mode does not support it'
      : version.value === 3
        ? 'VRRP version 3 does not support it'
        : !type
          ? 'auth_type is missing'
          : !password
            ? 'auth_pass is missing'
            : undefined;
    if (reason === undefined) return kind === 'AH' ? warnIfAhAuthOverridesMasterState(instance) : [];
    return report(mistakeFindings.withoutEffect, {
      summary: `the authentication of ${name} is not used: ${reason}`,
      detail: type
        ? 'Keepalived logs a message and sends its adverts without authentication.'
        : 'Keepalived sends its adverts without authentication, and does not log it.',
      at: block.directive.span,
      help: 'delete the block on all nodes; Pacemaker does not need it',
    });
  });
}

function reportInvalidAuthType(line: BoundDirective): Diagnostic {
  const upper = getKeywordArgument(line).toUpperCase();
  return report(keepalivedFindings.valueNotUsed, {
    summary: `auth_type ${getKeywordArgument(line)} is neither PASS nor AH`,
    detail: 'Keepalived logs a message and sends its adverts without authentication.',
    at: getArgumentPosition(line),
    help: 'write PASS, in capitals; Pacemaker does not need it',
    suggestion: {
      at: getArgumentPosition(line),
      text: upper === 'PASS' || upper === 'AH' ? upper : undefined,
    },
  });
}

/**
 * Warns if an instance has a unicast keyword, such as unicast_src_ip, but no unicast peers. Keepalived then sends its
 * adverts by multicast (measured with 2.2.7).
 */
function checkUnicastWithoutPeers({ directive, unicastPeers, name }: VrrpInstance): Diagnostic | [] {
  if (unicastPeers.length > 0 || findLinesByKeyword(directive, 'unicast_fault_no_peer').length > 0) return [];
  const [first] = findLinesByKeyword(directive, ...unicastKeywords, 'unicast_ttl');
  if (!first) return [];
  return report(mistakeFindings.unicastWithoutPeers, {
    summary: `${name} has ${first.directive.words[0].value}, but no peer: it uses multicast`,
    detail: 'Keepalived logs a message and sends its adverts to the multicast group.',
    at: first.directive.span,
    help: 'list the addresses of the other nodes in unicast_peer, or delete the line',
  });
}

function warnOfRedundantTrackInterface({
  directive,
  interface: instanceInterface,
  trackInterfaces,
}: VrrpInstance): Diagnostic | [] {
  const entries = findLinesByKeyword(directive, 'track_interface').flatMap(({ children }) => children);
  const entry = entries.find(({ directive: line }) => line.words[0].value === instanceInterface.value);
  if (!entry || trackInterfaces.some(({ from }) => from === entry)) return [];
  const hasDontTrackPrimary = findLinesByKeyword(directive, 'dont_track_primary').length > 0;
  const hasWeight = entry.directive.words.length > 1;
  return report(mistakeFindings.withoutEffect, {
    summary: `track_interface ${instanceInterface.value} has no effect: it is the instance's own interface`,
    detail: hasDontTrackPrimary
      ? 'Keepalived logs the entry and ignores it. With dont_track_primary the interface is not tracked at all.'
      : 'Keepalived logs the entry and ignores it. It tracks the interface ' +
        `anyway${hasWeight ? ', but without a weight, so a lost link puts the instance into FAULT' : ''}.`,
    isMinor: !hasDontTrackPrimary && !hasWeight,
    at: entry.directive.span,
    help: hasDontTrackPrimary ? 'if it should be tracked, delete dont_track_primary' : 'delete the entry',
  });
}

function warnIfAhAuthOverridesMasterState({
  directive,
  state: effectiveState,
}: VrrpInstance): Diagnostic | [] {
  if (effectiveState.value === 'MASTER') return [];
  const line = findLinesByKeyword(directive, 'state').find((state) => getKeywordArgument(state) === 'MASTER');
  if (!line) return [];
  return report(mistakeFindings.withoutEffect, {
    summary: 'state MASTER has no effect with auth_type AH',
    detail: 'Keepalived logs a message and starts as BACKUP: with AH a node must receive an advert first.',
    at: line.directive.span,
    help: 'write BACKUP, or delete the authentication on all nodes; Pacemaker does not need it',
  });
}

/**
 * Reports three mistakes in the VIP lines of an instance: a netmask instead of a prefix length, a missing prefix
 * length, and several addresses on one line.
 */
export function findAddressMistakes(blocks: readonly BoundDirective[]): Diagnostic[] {
  return blocks
    .filter(({ keywords, verdict }) => keywords[0] === 'vrrp_instance' && !verdict)
    .flatMap((block) => {
      const entries = [...walkDirectiveTree(block.children)].filter(
        ({ kind, spec, verdict }) => kind === 'entry' && spec?.entry === 'address' && !verdict,
      );
      return [
        entries.flatMap(checkNetmaskNotation),
        entries.flatMap(warnIfLineHasSeveralAddresses),
        checkMissingPrefixLength(entries),
      ].flat();
    });
}

/** Converts a netmask such as 255.255.255.0 to its prefix length. Returns undefined if the text is not a netmask. */
function convertNetmaskToPrefixLength(text: string): number | undefined {
  const address = parseIpAddress(text);
  if (address?.family !== 'ipv4' || !text.startsWith('2')) return undefined;
  const ones = /^(1+)0*$/.exec(address.value.toString(2).padStart(32, '0'))?.[1];
  return ones?.length;
}

function checkNetmaskNotation({ directive }: BoundDirective): Diagnostic | [] {
  const { words } = directive;
  const [head] = words;
  const [address = '', mask = ''] = head.value.split('/');
  const index = words.findIndex(
    ({ value }, position) => position > 0 && convertNetmaskToPrefixLength(value) !== undefined,
  );
  const netmaskWord = index > 0 ? words[index] : undefined;
  const bits =
    convertNetmaskToPrefixLength(mask) ?? (netmaskWord && convertNetmaskToPrefixLength(netmaskWord.value));
  if (bits === undefined || !parseIpAddress(address)) return [];
  const last = convertNetmaskToPrefixLength(mask) === undefined ? index : 0;
  // A user may write a VIP with a netmask by mistake, as in `10.0.0.1 netmask 255.255.255.0`. But a value that looks
  // like a netmask can also belong to another option, as in `10.0.0.1 brd 255.255.255.255`. So warn only if the value
  // follows the VIP directly, or with just the word `netmask` or `mask` in between.
  if (last > 2 || (last === 2 && !/^(?:net)?mask$/i.test(words[1]?.value ?? ''))) return [];
  const found = getPositionAndTextOfWords(directive, 0, last);
  return report(mistakeFindings.prefixNotMeant, {
    summary: `${convertNetmaskToPrefixLength(mask) === undefined ? netmaskWord?.value : mask} is a netmask, which Keepalived does not accept`,
    detail: 'Keepalived logs a message and uses /32.',
    at: found?.at ?? head.span,
    help: `write the number of bits: /${bits}`,
    suggestion: found && { at: found.at, text: `${address}/${bits}` },
  });
}

/** Reports, once per instance, IPv4 addresses that have no prefix length although other addresses have one. */
function checkMissingPrefixLength(entries: readonly BoundDirective[]): Diagnostic | [] {
  const ipv4 = entries
    .map(({ directive }) => directive.words)
    .filter(([{ value }]) => parseIpAddress(value.split('/', 1)[0] ?? '')?.family === 'ipv4')
    // 0.0.0.0 never appears on an interface, so its prefix length does not matter.
    .filter(([{ value }]) => !/^0\.0\.0\.0(?:\/|$)/.test(value))
    // Keepalived ignores the prefix length of an address that has a peer.
    .filter((words) => words.every(({ value }) => value !== 'peer'));
  const addressesWithoutPrefix = ipv4.flatMap(([head, next]) =>
    !head.value.includes('/') && convertNetmaskToPrefixLength(next?.value ?? '') === undefined ? [head] : [],
  );
  const addressWithPrefix = ipv4
    .map(([head]) => head)
    .find(({ value }) => /\/(?:[1-9]|[12]\d|3[01])$/.test(value));
  const [first, ...more] = addressesWithoutPrefix;
  if (!first || !addressWithPrefix) return [];
  return report(mistakeFindings.prefixNotMeant, {
    summary: `no prefix length is given for ${first.value}${more.length > 0 ? ` and ${more.length} more` : ''}, although ${addressWithPrefix.value} has one`,
    detail: 'Keepalived uses /32 for an address without one, and does not log it.',
    at: first.span,
    notes: [{ text: 'this one has a prefix length', at: addressWithPrefix.span }],
    help: 'if the addresses are in the same network, give all of them the same prefix length',
  });
}

/** Reports a line that consists of several addresses. Keepalived uses only the first. */
function warnIfLineHasSeveralAddresses({ directive }: BoundDirective): Diagnostic | [] {
  const { words } = directive;
  const isAddress = ({ value }: { value: string }) =>
    parseIpAddress(value.split('/', 1)[0] ?? '') !== undefined;
  if (
    words.length < 2 ||
    !words.every(isAddress) ||
    words.some(({ value }) => convertNetmaskToPrefixLength(value))
  )
    return [];
  const found = getPositionAndTextOfWords(directive, 0, words.length - 1);
  const second = words[1]?.value ?? '';
  return report(keepalivedFindings.surplusWords, {
    summary: `${second} is the second address of its line`,
    detail: 'Keepalived reads one address per line and ignores the others as unknown options.',
    at: found?.at ?? directive.span,
    help: 'put each address on a line of its own',
    suggestion: found && {
      at: found.at,
      text: words.map(({ value }) => value).join(`\n${buildIndentationForNewConfigLine(found.at)}`),
    },
  });
}

/** Reports passwords that Keepalived does not use as written. The messages contain no part of a password. */
export function findPasswordMistakes(ast: ConfigurationAst): Diagnostic[] {
  return listAllDirectives(ast.statements).flatMap(({ words: [keyword, password, surplus] }) => {
    if (keyword.value !== 'auth_pass' || !password) return [];
    const problem = describePasswordProblem(password.value, password.quoted, surplus !== undefined);
    return problem ? report(mistakeFindings.passwordChanged, { ...problem, at: password.span }) : [];
  });
}

function describePasswordProblem(password: string, quoted: boolean, hasSurplus: boolean) {
  if (hasSurplus) {
    return {
      summary: 'the text after the space is not part of the password',
      detail: 'Keepalived uses the first word and ignores the others without logging it.',
      help: 'Pacemaker needs no password; for Keepalived, put the password in double quotes on all nodes at the same time',
    };
  }
  if (!quoted && /^['“”‘’„]|['“”‘’]$/.test(password)) {
    return {
      summary: 'the quotes are part of the password',
      detail:
        'Keepalived treats only " as a quote. The passwords of two nodes match if their first 8 bytes, including these quotes, are the same.',
      help: 'Pacemaker needs no password; for Keepalived, remove the quotes on all nodes at the same time',
    };
  }
  if (new TextEncoder().encode(password).length <= 8) return undefined;
  return {
    summary: 'the password is longer than 8 bytes: only the first 8 are used',
    detail:
      'Keepalived logs a message and truncates the password. Another password with the same first 8 bytes matches.',
    help: 'Pacemaker needs no password; for Keepalived, use a password of at most 8 characters',
  };
}

/**
 * Reports a file that seems to contain the configurations of two nodes. The sign of this is a vrrp_instance that is
 * defined twice, with a different state or priority.
 */
export function detectConfigsOfTwoNodesInOneFile(blocks: readonly BoundDirective[]): Diagnostic[] {
  const seen = new Map<string, BoundDirective>();
  for (const block of blocks.filter(({ keywords }) => keywords[0] === 'vrrp_instance')) {
    const name = getKeywordArgument(block);
    const first = seen.get(name);
    if (!first) seen.set(name, block);
    else if (
      haveDifferentKeywordValues(first, block, 'state') ||
      haveDifferentKeywordValues(first, block, 'priority')
    ) {
      return [reportConfigsOfTwoNodesInOneFile(first, block, blocks)];
    }
  }
  return [];
}

function findLastValueOfKeyword(block: BoundDirective, keyword: string): string | undefined {
  const line = block.children.findLast(({ directive }) => directive.words[0].value === keyword);
  return line && getKeywordArgument(line);
}

function haveDifferentKeywordValues(one: BoundDirective, other: BoundDirective, keyword: string): boolean {
  const [first, second] = [findLastValueOfKeyword(one, keyword), findLastValueOfKeyword(other, keyword)];
  return first !== undefined && second !== undefined && first !== second;
}

function reportConfigsOfTwoNodesInOneFile(
  first: BoundDirective,
  second: BoundDirective,
  blocks: readonly BoundDirective[],
): Diagnostic {
  // The user seems to have pasted the configurations of two nodes into one file. Guess where the second one begins: at
  // a global_defs block between the two instances, or else at the repeated vrrp_instance.
  const between = blocks.slice(blocks.indexOf(first) + 1, blocks.indexOf(second));
  const secondConfigStart =
    between.find(({ directive }) => directive.words[0].value === 'global_defs') ?? second;
  const describeStateAndPriority = (block: BoundDirective) =>
    [
      findLastValueOfKeyword(block, 'state'),
      `priority ${findLastValueOfKeyword(block, 'priority') ?? 'not given'}`,
    ]
      .filter((text) => text !== undefined)
      .join(', ');
  const at = secondConfigStart.directive.span;
  return report(mistakeFindings.secondNode, {
    summary: `${second.directive.words[0].value} ${getKeywordArgument(second)} is defined twice, as if for two nodes`,
    detail: 'Keepalived uses the first block with this name and ignores the second.',
    at: second.directive.span,
    notes: [
      {
        text: `the first one: ${describeStateAndPriority(first)}; this one: ${describeStateAndPriority(second)}`,
        at: first.directive.span,
      },
      ...(secondConfigStart === second ? [] : [{ text: 'the second node’s part seems to begin here', at }]),
    ],
    help: `make two files, one for each node: split this one before line ${at.line}, and give both: kp2pcm lb1=lb1.conf lb2=lb2.conf`,
  });
}
