import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import { unicastKeywords } from '../instances/vrrp-instance.ts';
import type { VrrpInstance } from '../node-configuration.ts';
import { argumentOf, argumentSpan, type BoundDirective, childrenNamed } from '../words/bound-directive.ts';
import { parseIpAddress } from '../words/ip-address.ts';
import { sourceText } from '../words/word-text.ts';
import { mistakeFindings } from './findings.ts';

/** Lines of an instance that do something else than they say. */
export function instanceMistakes(instance: VrrpInstance): Diagnostic[] {
  return [
    interfaceName(instance),
    preemptionWords(instance),
    roundedInterval(instance),
    authentication(instance),
    unicastWithoutPeers(instance),
    ownInterface(instance),
  ].flat();
}

/** A name that no interface has. Whether one exists is not in the file, but these do nowhere. */
function interfaceName(instance: VrrpInstance): Diagnostic | [] {
  const line = childrenNamed(instance.directive, 'interface').at(-1);
  const name = line ? argumentOf(line) : '';
  const alias = /^([^:/\s]+):\d+$/.exec(name)?.[1];
  const isAddress = parseIpAddress(name.split('/', 1)[0] ?? '') !== undefined;
  // The kernel accepts such a name, but it is not used in practice.
  const hasSign = /[;,]$|^=|^['“‘].*['”’]$/.test(name);
  if (!line || (alias === undefined && !isAddress && !hasSign)) return [];
  const help = isAddress
    ? `name the interface instead: \`ip -br addr\` shows which one has ${name}`
    : 'name the interface; an alias is a label: write `label` after the address';
  return report(keepalivedFindings.fatalValue, {
    summary: `${name} is ${isAddress ? 'an address, not the name of an interface' : alias === undefined ? 'not the name of an interface' : 'an alias, not an interface'}`,
    detail: 'Keepalived exits: `Non-existent interface specified in configuration`.',
    at: argumentSpan(line),
    help: hasSign ? 'name an interface of the network' : help,
    suggestion: { at: argumentSpan(line), text: alias },
  });
}

/** `nopreempt off` is nopreempt: neither keyword takes a value. */
function preemptionWords({ directive }: VrrpInstance): Diagnostic[] {
  return childrenNamed(directive, 'nopreempt', 'preempt').flatMap((line) => {
    const [keyword, word] = line.directive.words;
    if (!word || !/^(?:off|no|false|0|on|yes|true|1)$/i.test(word.value)) return [];
    const isNo = /^(?:off|no|false|0)$/i.test(word.value);
    const meant = isNo ? (keyword.value === 'preempt' ? 'nopreempt' : 'preempt') : keyword.value;
    const text = sourceText(word);
    return report(keepalivedFindings.surplusWords, {
      summary: `'${word.value}' after ${keyword.value} is ignored`,
      detail: `${keyword.value} takes no value: Keepalived ignores the word without logging it, and ${isNo ? 'does what the keyword says' : 'reads the keyword alone'}.`,
      at: line.directive.span,
      help: isNo ? `if it was meant to be off, write ${meant}` : 'remove the word',
      suggestion: text === undefined ? undefined : { at: line.directive.span, text: meant },
    });
  });
}

function roundedInterval({ advertIntervalMs, version }: VrrpInstance): Diagnostic | [] {
  const { from, value } = advertIntervalMs;
  if (!from || version.value !== 2) return [];
  const given = Number(argumentOf(from));
  if (!(given > 0) || given * 1000 === value) return [];
  const seconds = value / 1000;
  return report(keepalivedFindings.valueNotUsed, {
    summary: `advert_int ${argumentOf(from)} is ${seconds} in VRRP version 2`,
    detail: `Version 2 has whole seconds: Keepalived reports it and uses ${seconds}. Failover then takes longer than intended.`,
    at: argumentSpan(from),
    help: `write ${seconds}, or use version 3 on all nodes`,
  });
}

function authentication(instance: VrrpInstance): Diagnostic[] {
  const { directive, version, strict, name } = instance;
  return childrenNamed(directive, 'authentication').flatMap((block) => {
    const lines = (keyword: string) => childrenNamed(block, keyword);
    const [type, password] = [lines('auth_type').at(-1), lines('auth_pass').at(-1)];
    const isSpoilt = block.children.some(
      ({ directive: line, verdict }) => verdict && /pass|auth/.test(line.words[0].value),
    );
    if ((!type && !password) || isSpoilt) return [];
    const kind = type && argumentOf(type);
    if (kind !== undefined && kind !== 'PASS' && kind !== 'AH') return authType(type, kind);
    const reason = strict.value
      ? 'strict mode does not support it'
      : version.value === 3
        ? 'VRRP version 3 does not support it'
        : !type
          ? 'auth_type is missing'
          : !password
            ? 'auth_pass is missing'
            : undefined;
    if (reason === undefined) return kind === 'AH' ? backupAtFirst(instance) : [];
    return report(mistakeFindings.withoutEffect, {
      summary: `the authentication of ${name} is not used: ${reason}`,
      detail: type
        ? 'Keepalived reports it and sends its adverts without authentication.'
        : 'Keepalived sends its adverts without authentication, and does not log it.',
      at: block.directive.span,
      help: 'delete the block on all nodes; Pacemaker does not need it',
    });
  });
}

function authType(line: BoundDirective | undefined, kind: string): Diagnostic {
  const upper = kind.toUpperCase();
  const isKnown = upper === 'PASS' || upper === 'AH';
  return report(keepalivedFindings.valueNotUsed, {
    summary: `auth_type ${kind} is neither PASS nor AH`,
    detail: 'Keepalived reports it and sends its adverts without authentication.',
    at: line && argumentSpan(line),
    help: 'write PASS, in capitals; Pacemaker does not need it',
    suggestion: line && isKnown ? { at: argumentSpan(line), text: upper } : undefined,
  });
}

/** Measured with 2.2.7: these make it a unicast instance without receivers. */
function unicastWithoutPeers({ directive, unicastPeers, name }: VrrpInstance): Diagnostic | [] {
  if (unicastPeers.length > 0 || childrenNamed(directive, 'unicast_fault_no_peer').length > 0) return [];
  const [first] = childrenNamed(directive, ...unicastKeywords, 'unicast_ttl');
  if (!first) return [];
  return report(mistakeFindings.unicastWithoutPeers, {
    summary: `${name} has ${first.directive.words[0].value}, but no peer: it uses multicast`,
    detail: 'Keepalived reports it and sends its adverts to the multicast group.',
    at: first.directive.span,
    help: 'list the addresses of the other nodes in unicast_peer, or delete the line',
  });
}

function ownInterface({ directive, interface: own, trackInterfaces }: VrrpInstance): Diagnostic | [] {
  const entries = childrenNamed(directive, 'track_interface').flatMap(({ children }) => children);
  const entry = entries.find(({ directive: line }) => line.words[0].value === own.value);
  if (!entry || trackInterfaces.some(({ from }) => from === entry)) return [];
  const isOff = childrenNamed(directive, 'dont_track_primary').length > 0;
  const hasWeight = entry.directive.words.length > 1;
  return report(mistakeFindings.withoutEffect, {
    summary: `track_interface ${own.value} has no effect: it is the instance's own interface`,
    detail: isOff
      ? 'Keepalived reports the entry and ignores it. With dont_track_primary the interface is not tracked at all.'
      : `Keepalived reports the entry and ignores it: it tracks the interface anyway${hasWeight ? ', and without a weight: when the link is down the instance is in FAULT' : ''}.`,
    isMinor: !isOff && !hasWeight,
    at: entry.directive.span,
    help: isOff ? 'if it should be tracked, delete dont_track_primary' : 'delete the entry',
  });
}

function backupAtFirst({ directive, state: settled }: VrrpInstance): Diagnostic | [] {
  if (settled.value === 'MASTER') return [];
  const line = childrenNamed(directive, 'state').find((state) => argumentOf(state) === 'MASTER');
  if (!line) return [];
  return report(mistakeFindings.withoutEffect, {
    summary: 'state MASTER has no effect with auth_type AH',
    detail: 'Keepalived reports it and starts as BACKUP: with AH a node must receive an advert first.',
    at: line.directive.span,
    help: 'write BACKUP, or delete the authentication on all nodes; Pacemaker does not need it',
  });
}
