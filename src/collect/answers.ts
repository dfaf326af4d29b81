// This file reads what node-functions.sh prints on a node. All of it is untrusted.

import { splitAtFirstSeparator } from '../../grammar/directives/spec.ts';
import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import {
  factsFormat,
  isFixedAddress,
  isPublicParameter,
  type NodeFacts,
  type RunningServer,
} from '../keepalived/node-facts.ts';

export const collectLimits = {
  fileBytes: 4 * 1024 * 1024,
  /** All that one node may print. Files are sent in Base64, so they can have three quarters of this. */
  answerBytes: 32 * 1024 * 1024,
  /** The files and directories that one node is asked for. */
  requests: 5000,
  /** Each level of includes or sourced files takes one round, or two with a wildcard. */
  rounds: 64,
} as const;

/** Matches a private key of OpenSSL, OpenSSH, PGP, PuTTY, age or WireGuard. JavaScript and `grep -E` both use it. */
export const privateKeyPattern =
  'BEGIN [A-Z0-9 ]*PRIVATE KEY|PuTTY-User-Key-File|AGE-SECRET-KEY-1|PrivateKey *= *[A-Za-z0-9+/]{43}=';

const refusals = [
  'missing',
  'directory',
  'special',
  'program',
  'no-script',
  'too-large',
  'private-key',
] as const;

/** The content of a file, or the reason why the node has not sent it. */
export type FileAnswer = Uint8Array | (typeof refusals)[number];

function decodeBase64(text: string): Uint8Array | undefined {
  try {
    return Uint8Array.fromBase64(text);
  } catch {
    return undefined;
  }
}

/** Returns undefined for a line that is no answer. The node has applied the same limits, but is not trusted to. */
export function parseFileAnswer(line: string): FileAnswer | undefined {
  if (!line.startsWith('data ')) return refusals.find((refusal) => refusal === line);
  const bytes = decodeBase64(line.slice('data '.length));
  if (!bytes) return undefined;
  if (bytes.length > collectLimits.fileBytes) return 'too-large';
  if (bytes.includes(0)) return 'program';
  return new RegExp(privateKeyPattern).test(new TextDecoder().decode(bytes)) ? 'private-key' : bytes;
}

/** Converts the lines of `node_print_facts`. The result is not validated yet, and its addresses include the VIPs. */
export function parseFactLines(lines: readonly string[]): {
  readonly facts: NodeFacts;
  readonly doubts: readonly string[];
} {
  const entries = lines.map((line) => splitAtFirstSeparator(line, ' '));
  const listValues = (wanted: string): string[] =>
    entries.flatMap(([key, value = '']) => (key === wanted && value.trim() !== '' ? value.trim() : []));
  const [name = ''] = listValues('name');
  // Without --config-id, Keepalived uses the host name up to its first dot.
  const [configId = name.replace(/\..*/, '')] = listValues('config-id');
  const addresses = listValues('address').map((text) => {
    const [device, address, prefixLength] = text.split(/[ /]/);
    return { interface: device, address, prefixLength: Number(prefixLength) };
  });
  const facts: NodeFacts = {
    format: factsFormat,
    name,
    distribution: listValues('distribution')[0],
    isProxmox: lines.includes('proxmox') || undefined,
    hasScriptAccount: lines.includes('script-account') || undefined,
    keepalived: {
      release: listValues('release')[0] as Release | undefined,
      configuration: listValues('configuration')[0] ?? '',
      configId: configId === name ? undefined : configId,
      inContainer: lines.includes('in-container') || undefined,
    },
    configurationAgents: listValues('configuration-agent'),
    controls: parseControls(listValues('control')),
    isSearchUnfinished: lines.includes('control unfinished') || undefined,
    // The order on one interface is kept, because its primary address comes first.
    addresses: addresses
      .filter(isFixedAddress)
      .sort((one, other) => compareText(one.interface, other.interface)),
    servers: parseServers(entries),
    programs: [],
    missing: [],
  };
  return {
    facts,
    doubts: listValues('doubt')
      .slice(0, 10)
      .map((text) => text.slice(0, 500)),
  };
}

/** Reads the lines of `node_find_keepalived_controls`. The translation itself reads the commands in keepalived.conf. */
function parseControls(lines: readonly string[]): NodeFacts['controls'] {
  const controls = lines.flatMap((text) => {
    const [, kind, subject, file, line] =
      /^(job|bound|requires|restart|revives|boots|mentions) (\S{1,255}) (.{1,1000}):([1-9]\d{0,8})$/.exec(
        text.replace(/\p{C}/gu, '?'),
      ) ?? [];
    return kind && file
      ? { kind, subject: subject === '-' ? undefined : subject, file, line: Number(line) }
      : [];
  });
  return controls.length > 0 ? controls : undefined;
}

/** Reads the lines of `node_discover_servers`. The facts that only preflight needs are left out. */
function parseServers(entries: readonly (readonly [string, string?])[]): RunningServer[] {
  const servers: {
    product: string;
    agent: string;
    parameters: Record<string, string>;
    unit?: string;
    unconfirmed?: string[];
  }[] = [];
  for (const [key, rest = ''] of entries) {
    const [name, value = ''] = splitAtFirstSeparator(rest, ' ');
    const server = servers.at(-1);
    if (key === 'server') servers.push({ product: name, agent: value, parameters: {} });
    else if (server && key === 'parameter' && isPublicParameter(name, value)) server.parameters[name] = value;
    else if (server && key === 'fact' && name === 'unit' && value !== '') server.unit = value;
    else if (server && key === 'fact' && name === 'unconfirmed') server.unconfirmed = value.split(' ');
  }
  return servers;
}
