import { type BlockContent, type BoundDirective, getKeywordArguments } from '../words/bound-directive.ts';
import {
  getValueUsedByKeepalived,
  type ReadingLog,
  readLeadingInteger,
  type ValueParseResult,
} from '../words/reading-log.ts';
import type { Forwarding, Tunnel } from './virtual-service.ts';

/** The tunnel settings that apply if the forwarding method has no options. */
const plainTunnel: Tunnel = { type: 'ipip', port: 0, checksum: 'nocsum' };

/** The forwarding method that Keepalived uses if none is configured. */
export const forwardingDefault: Forwarding = { method: 'NAT', tunnel: plainTunnel };

/**
 * Reads a forwarding method (`NAT`, `DR` or `TUN`) and its tunnel options. If an option is invalid, Keepalived still
 * uses the method, and keeps the previous tunnel settings.
 */
export function parseLvsForwardingMethodFromLine(
  line: BoundDirective,
  previousForwarding?: Forwarding,
): ValueParseResult<Forwarding> {
  const [method = '', ...words] = getKeywordArguments(line);
  if (method !== 'NAT' && method !== 'DR' && method !== 'TUN') {
    return { problem: `'${method}' is not NAT, DR or TUN` };
  }
  const tunnel = parseTunnelOptions(words);
  if (typeof tunnel !== 'string') return { value: { method, tunnel } };
  const instead: Forwarding = { method, tunnel: previousForwarding?.tunnel ?? plainTunnel };
  return { problem: tunnel, instead, shown: `${method} without it` };
}

/** Parses the tunnel options of a forwarding method. If they are invalid, returns the reason as a string. */
function parseTunnelOptions(words: readonly string[]): Tunnel | string {
  let { type, port, checksum } = plainTunnel;
  for (let index = 0; index < words.length; index++) {
    const [word = '', next] = words.slice(index, index + 2);
    if (word === 'type' || word === 'port') {
      index++;
      if (next === undefined) return `${word} has no value`;
    }
    if (word === 'type') {
      if (next !== 'ipip' && next !== 'gue' && next !== 'gre') return `'${next}' is not a tunnel type`;
      type = next;
    } else if (word === 'port') {
      const reading = readLeadingInteger(next ?? '', 1, 65_535);
      if ('problem' in reading) return `the port is ${reading.problem}`;
      port = reading.value;
    } else if (word === 'nocsum' || word === 'csum' || word === 'remcsum') checksum = word;
    else return `'${word}' is not an option of a tunnel`;
  }
  if ((type === 'gue') !== (port !== 0)) return 'only a gue tunnel has a port, and it needs one';
  if (type === 'ipip' && checksum !== 'nocsum') return 'an ipip tunnel has no checksum';
  if (type === 'gre' && checksum === 'remcsum') return 'a gre tunnel has no remote checksum';
  return { type, port, checksum };
}

/**
 * Reads the LVS forwarding method (NAT, DR or TUN) from the lb_kind and lvs_method lines of a block.
 * @param inheritedMethod The method that the block inherits. It is returned if the block sets none.
 */
export function readForwardingMethodOfBlock(
  block: BlockContent,
  inheritedMethod: Forwarding | undefined,
  log: ReadingLog,
): Forwarding | undefined {
  let method = inheritedMethod;
  log.readLastSetting(block, ['lb_kind', 'lvs_method'], inheritedMethod, (line) => {
    const reading = parseLvsForwardingMethodFromLine(line, method);
    method = getValueUsedByKeepalived(reading) ?? method;
    return reading;
  });
  return method;
}
