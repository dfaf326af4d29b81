// This file defines kp2pcm-facts.json, which `kp2pcm collect` writes into the directory of a node.

import { defineMessageTypes, type Reported, report } from '../../grammar/source/diagnostic.ts';
import type { FileContent } from '../../grammar/source/file-tree.ts';
import { isReleaseAtLeast, type Release, releaseNamed, series } from '../../grammar/source/release.ts';
import { commandContainsPassword } from './secrets.ts';
import { getAddressBitLength, parseIpAddress } from './words/ip-address.ts';

export const factsFileName = 'kp2pcm-facts.json';
export const factsFormat = 'kp2pcm-facts/1';

/** What a node has said about itself. Nothing in it changes with a normal failover. */
export interface NodeFacts {
  readonly format: typeof factsFormat;
  /** The output of `uname -n`. */
  readonly name: string;
  /** ID and VERSION_ID of os-release(5), such as `debian 12`. */
  readonly distribution?: string | undefined;
  readonly isProxmox?: boolean | undefined;
  /** True if the account keepalived_script exists. Stored facts may lack it. */
  readonly hasScriptAccount?: boolean | undefined;
  readonly keepalived: {
    readonly release?: Release | undefined;
    /** The path of the main configuration file on the node. */
    readonly configuration: string;
    /** The id for `@id` lines, if it is not the name of the node. */
    readonly configId?: string | undefined;
    /** True if Keepalived runs in a container, and not on the host itself. */
    readonly inContainer?: boolean | undefined;
  };
  /** The units of configuration management that are enabled or active, such as `puppet`. */
  readonly configurationAgents?: readonly string[] | undefined;
  /** What stops or starts Keepalived from outside. Absent if nothing does. Stored facts may lack it. */
  readonly controls?: readonly KeepalivedControl[] | undefined;
  /** True if the search for `controls` has failed or timed out. */
  readonly isSearchUnfinished?: boolean | undefined;
  /** What decides the stops of preflight. Absent on a migrated node. Stored facts may lack it. */
  readonly preflight?: PreflightFacts | undefined;
  readonly addresses: readonly FixedAddress[];
  readonly servers: readonly RunningServer[];
  /** The services that the scripts name. Stored facts may lack it. */
  readonly units?: readonly NamedUnit[] | undefined;
  /** The files that the scripts run, and that were not copied because they are compiled or belong to the system. */
  readonly programs: readonly string[];
  /** The files that the configuration or the scripts name, and that the node does not have. */
  readonly missing: readonly string[];
  /** The named files that the node has, but that could not be copied. */
  readonly notCopied?: readonly string[] | undefined;
  /** The wildcards of includes that match no file on the node, as absolute paths. */
  readonly emptyIncludes?: readonly string[] | undefined;
  /** The copied files that have the line ends of Windows on the node. Stored facts may lack it. */
  readonly crlfFiles?: readonly string[] | undefined;
  /** Present if the secrets in the copies are masked. It lists the hosts whose VRRP passwords were compared. */
  readonly maskedWith?: readonly string[] | undefined;
  /** The words that `--not-secret` has named, and that are therefore not masked. */
  readonly harmlessWords?: readonly string[] | undefined;
}

export interface KeepalivedControl {
  /** find-controls.sh lists the kinds. An unknown one is ignored. */
  readonly kind: string;
  /** The unit that Keepalived is bound to, or the value of Restart=. */
  readonly subject?: string | undefined;
  readonly file: string;
  readonly line: number;
}

export interface PreflightFacts {
  /** The installed programs, such as `pcs 0.11.5, Pacemaker 2.1.5, Corosync 3.1.7`. Absent without pcs. */
  readonly releases?: string | undefined;
  /** The name of the Corosync cluster that the node belongs to. */
  readonly cluster?: string | undefined;
  readonly stops: readonly PossibleStop[];
}

/** A finding on a node, at which preflight stops if the plan needs what was checked. */
export interface PossibleStop {
  /** src/obstacles/preflight-stops.ts lists the kinds. An unknown one is ignored. */
  readonly kind: string;
  /** The address, file, unit or name that was checked. */
  readonly subject?: string | undefined;
  /** One sentence with the cause, and further ones with the remedy. */
  readonly text: string;
}

/** A global address that Keepalived does not manage. */
export interface FixedAddress {
  readonly interface: string;
  readonly address: string;
  readonly prefixLength: number;
}

export interface NamedUnit {
  /** The unit that a script names, or that kp2pcm derives from the name of a process. */
  readonly name: string;
  /** The unit that runs the service. Absent if the node has none, or if the process runs outside it. */
  readonly unit?: string | undefined;
  /** Absent if a notify script stops the unit. Stored facts may lack it. */
  readonly state?: (typeof unitStates)[number] | undefined;
  /** TimeoutStopSec of the unit. Absent if it has no limit. */
  readonly stopTimeoutMs?: number | undefined;
  /** True if a crash loop of a running unit would never reach its start limit. Stored facts may lack it. */
  readonly restartsWithoutEnd?: boolean | undefined;
}

/** A unit never fails if systemd monitors no process of it, as with a oneshot unit or an init script. */
export const unitStates = ['running', 'idle', 'never-fails'] as const;

export const unitNamePattern = /^[\w:@][\w:@.+-]{0,200}$/;

export interface RunningServer {
  readonly product: string;
  readonly agent: string;
  /** The values with which the agent runs this server. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly unit?: string | undefined;
  /** The parameters that are guessed, because the server has not answered. */
  readonly unconfirmed?: readonly string[] | undefined;
}

export const factsFindings = defineMessageTypes({
  invalidFacts: `KP625 error: the facts of a node cannot be read
    kp2pcm collect writes kp2pcm-facts.json into the directory of each node. The file is damaged, or a later version of
    kp2pcm wrote it. Collect again, or delete the file to translate without facts.`,
  passwordsNotCompared: `KP683 note: the VRRP passwords of two nodes were not compared
    kp2pcm collect compares the passwords of the hosts of one command, and stores only which are equal.
    A node that you collect later gets other labels. If the passwords differ, Keepalived has a split brain.
    check.sh and rollback.sh compare the passwords on the nodes.`,
  maskInPlan: `KP684 error: the cluster would use a masked secret
    kp2pcm collect has replaced a secret with KP2PCM_MASKED. That word has reached a resource or a file
    of the plan, for example through kp2pcm.yaml. The resource would fail with it.`,
});

/** Returns the path of the first value that is not valid, such as `.servers[0].agent`, or undefined if all are. */
type FindInvalid = (value: unknown) => string | undefined;

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function expectText(pattern: RegExp): FindInvalid {
  return (value) => (typeof value === 'string' && pattern.test(value) ? undefined : '');
}

function allowAbsence(findInvalid: FindInvalid): FindInvalid {
  return (value) => (value === undefined ? undefined : findInvalid(value));
}

const prependStep = (step: string, path: string | undefined): string[] =>
  path === undefined ? [] : [step + path];

const maxListLength = 5000;

function expectList(findInvalid: FindInvalid): FindInvalid {
  return (value) =>
    Array.isArray(value) && value.length <= maxListLength
      ? value.flatMap((item, index) => prependStep(`[${index}]`, findInvalid(item)))[0]
      : '';
}

/** Other keys are ignored, so that a later version can add some without a new format. */
function expectKeys(keys: Readonly<Record<string, FindInvalid>>): FindInvalid {
  return (value) =>
    isRecord(value)
      ? Object.entries(keys).flatMap(([key, findInvalid]) =>
          prependStep(`.${key}`, findInvalid(value[key])),
        )[0]
      : '';
}

export function isFixedAddress(value: unknown): value is FixedAddress {
  if (!isRecord(value)) return false;
  const { interface: name, address, prefixLength } = value;
  const parsed = typeof address === 'string' ? parseIpAddress(address) : undefined;
  if (!parsed || typeof name !== 'string' || typeof prefixLength !== 'number') return false;
  return (
    Number.isInteger(prefixLength) && prefixLength >= 0 && prefixLength <= getAddressBitLength(parsed.family)
  );
}

/** True for a parameter that the facts may have: one short line without a password. */
export function isPublicParameter(name: string, value: unknown): boolean {
  return (
    /^[a-z]\w{0,40}$/.test(name) &&
    typeof value === 'string' &&
    /^\P{C}{0,1000}$/u.test(value) &&
    !commandContainsPassword(`${name}=${value}`)
  );
}

export function findInvalidFact(facts: unknown): string | undefined {
  const line = expectText(/^\P{C}{1,1000}$/u);
  const parameters: FindInvalid = (value) =>
    isRecord(value) && Object.entries(value).every((entry) => isPublicParameter(...entry)) ? undefined : '';
  const flag = allowAbsence((value) => (typeof value === 'boolean' ? undefined : ''));
  const positive: FindInvalid = (value) =>
    Number.isSafeInteger(value) && Number(value) > 0 ? undefined : '';
  return expectKeys({
    name: expectText(/^[A-Za-z0-9][\w.-]{0,254}$/),
    distribution: allowAbsence(line),
    isProxmox: flag,
    hasScriptAccount: flag,
    keepalived: expectKeys({
      release: allowAbsence(expectText(/^\d{1,3}\.\d{1,3}\.\d{1,3}$/)),
      configuration: line,
      configId: allowAbsence(expectText(/^[!-~]{1,255}$/)),
      inContainer: flag,
    }),
    configurationAgents: allowAbsence(expectList(expectText(unitNamePattern))),
    controls: allowAbsence(
      expectList(expectKeys({ kind: line, subject: allowAbsence(line), file: line, line: positive })),
    ),
    isSearchUnfinished: flag,
    preflight: allowAbsence(
      expectKeys({
        releases: allowAbsence(line),
        cluster: allowAbsence(line),
        stops: expectList(expectKeys({ kind: line, subject: allowAbsence(line), text: line })),
      }),
    ),
    addresses: expectList((value) => (isFixedAddress(value) ? undefined : '')),
    servers: expectList(
      expectKeys({
        product: line,
        agent: line,
        parameters,
        unit: allowAbsence(line),
        unconfirmed: allowAbsence(expectList(line)),
      }),
    ),
    units: allowAbsence(
      expectList(
        expectKeys({
          name: line,
          unit: allowAbsence(expectText(unitNamePattern)),
          state: allowAbsence(line),
          stopTimeoutMs: allowAbsence(positive),
          restartsWithoutEnd: flag,
        }),
      ),
    ),
    programs: expectList(line),
    missing: expectList(line),
    notCopied: allowAbsence(expectList(line)),
    emptyIncludes: allowAbsence(expectList(line)),
    crlfFiles: allowAbsence(expectList(line)),
    maskedWith: allowAbsence(expectList(line)),
    harmlessWords: allowAbsence(expectList(line)),
  })(facts)?.slice(1);
}

/** Parses the text of a facts file. Returns the problem as a clause if the file is not valid. */
export function parseNodeFacts(text: string): NodeFacts | string {
  let facts: unknown;
  try {
    facts = JSON.parse(text.replace(/^\ufeff/, ''));
  } catch {
    return 'it is not valid JSON';
  }
  if (!isRecord(facts) || facts['format'] !== factsFormat) return `its format is not ${factsFormat}`;
  const invalid = findInvalidFact(facts);
  return invalid === undefined ? (facts as unknown as NodeFacts) : `${invalid} is missing or not valid`;
}

/** Reads the facts at the top of a node's directory. There need not be any. */
export function readNodeFacts(
  file: { readonly name: string; readonly content: FileContent } | undefined,
): Reported<NodeFacts | undefined> {
  if (!file || file.content.kind === 'missing') return { value: undefined, diagnostics: [] };
  const facts =
    file.content.kind === 'text' ? parseNodeFacts(file.content.text) : 'it is not a readable text file';
  if (typeof facts !== 'string') return { value: facts, diagnostics: [] };
  const error = report(factsFindings.invalidFacts, {
    summary: `${file.name} cannot be read: ${facts}`,
    help: 'run kp2pcm collect --overwrite for this node, or delete the file',
  });
  return { value: undefined, diagnostics: [error] };
}

/** Returns the release by whose rules a node's files are read: its own, or else the nearest one that kp2pcm knows. */
export function chooseReleaseOfNode({ keepalived: { release } }: NodeFacts): Release | undefined {
  if (release === undefined) return undefined;
  const known = series.flatMap((name) => releaseNamed(name) ?? []);
  return releaseNamed(release) ?? known.findLast((last) => isReleaseAtLeast(release, last)) ?? known[0];
}

/** True if a name is that of the node, with or without its domain. */
export function isNameOfNode(name: string, facts: NodeFacts): boolean {
  return `${name}.`.startsWith(`${facts.name}.`) || facts.name.startsWith(`${name}.`);
}
