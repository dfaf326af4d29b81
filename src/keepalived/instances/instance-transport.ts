import { keepalivedFindings } from '../findings.ts';
import { argumentOf, argumentsOf, type BoundDirective } from '../words/bound-directive.ts';
import { takeBack } from '../words/entry-messages.ts';
import { type IpAddress, isMulticast, parseBareAddress } from '../words/ip-address.ts';
import type { Reading, Setting } from '../words/reading-log.ts';
import { readWhole } from '../words/values.ts';
import type { InstanceFacts } from './instance-facts.ts';

/** How the adverts of an instance are sent, apart from its interface, source and peers. */
export function readTransport(facts: InstanceFacts) {
  const { block, log, isUnicast, hasSource } = facts;
  const source = log.flag(block, 'track_src_ip');
  if (source && !hasSource) takeBack(source, 'no source address is configured', log);
  checkVrf(facts);
  log.last(block, 'old_unicast_checksum', undefined, readChecksum);
  const fault = log.flag(block, 'unicast_fault_no_peer');
  if (fault && !isUnicast) {
    log.say(fault, keepalivedFindings.alwaysInFault, {
      summary: 'unicast_fault_no_peer, and there is no peer',
      detail: 'Keepalived keeps the instance in FAULT: it never gets its addresses.',
      after: 'After the migration this node can have them.',
      help: 'add the peers to unicast_peer',
    });
  }
  log.flag(block, 'check_unicast_src');
  const ttl = log.last<number | undefined>(block, 'unicast_ttl', undefined, readWhole);
  if (ttl.from && !isUnicast) takeBack(ttl.from, 'there are no peers', log);
  log.last(block, 'kernel_rx_buf_size', 0, readBuffer);
  return {
    /** Where adverts go; undefined where they go to peers. */
    multicastGroup: readGroup(facts),
  };
}

/** mcast_dst_ip must be a multicast address of the family, and link-local for IPv6; one that is not clears it. */
function readGroup({
  block,
  family,
  isUnicast,
  globals,
  log,
}: InstanceFacts): Setting<IpAddress | undefined> {
  const given = log.last(block, 'mcast_dst_ip', undefined, (line): Reading<IpAddress | undefined> => {
    const value = parseBareAddress(argumentOf(line));
    let problem = 'not a multicast address that Keepalived accepts';
    if (!value) problem = 'not an address';
    else if (value.family !== family) problem = 'of another address family than the instance';
    else if (isMulticast(value, 'link-local')) return { value };
    return { problem, instead: undefined, shown: 'the default' };
  });
  if (!isUnicast) return given.value ? given : globals.multicastGroups[family];
  if (given.from) takeBack(given.from, 'adverts go to the peers', log);
  return { value: undefined };
}

/** The first one is used, and only in a unicast instance without an interface. */
function checkVrf({ block, isUnicast, hasInterface, log }: InstanceFacts): void {
  const first = log.first(block, 'vrf', (line) => ({ value: line }));
  if (first && (!isUnicast || hasInterface))
    takeBack(first, 'it is for unicast instances without an interface', log);
}

function readChecksum(line: BoundDirective): Reading<undefined> {
  const [word = 'never'] = argumentsOf(line);
  return word === 'never' ? { value: undefined } : { problem: 'not never' };
}

function readBuffer(line: BoundDirective): Reading<number> {
  return line.directive.words.length === 2 ? readWhole(line) : { problem: 'needs exactly one number' };
}
