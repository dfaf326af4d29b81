import type { EventCause } from '../plan/failover-events.ts';
import { formatSeconds } from '../plan/failover-time.ts';

/** The version of the JSON result. Adding a field keeps the version, but changing the meaning of a field needs a new one. */
export const rehearsalFormat = 'kp2pcm.rehearsal/1';

/** A period in which nothing changes for the client of one VIP. It lasts until the next phase begins. */
export interface ProbePhase {
  readonly atMs: number;
  /** The nodes that answer ARP requests or neighbour solicitations. A virtual MAC address stands for itself. */
  readonly holders: readonly string[];
  readonly answersPing: boolean;
  /** True if the service accepts a connection. */
  readonly answersRequest?: boolean;
}

/** Where one VIP was before and after an event. */
export interface VipState {
  readonly address: string;
  /** The running nodes that have the address, before and after the event. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** The routes and units of the VIP that its holder lacks, before and after the event. */
  readonly missingBefore?: readonly string[];
  readonly missing?: readonly string[];
  /** The routes of the VIP that another node has after the event. */
  readonly leftOver?: readonly string[];
}

/** What happened to one VIP during an event. Times are in ms since the event was caused. */
export interface VipHistory extends VipState {
  /** False if the VIP answered no ping even under Keepalived, as with vrrp_strict. It is then down if it has no holder. */
  readonly isPinged: boolean;
  readonly phases: readonly ProbePhase[];
  readonly downtimeMs: number;
  readonly failedRequestsMs?: number;
  readonly twoOwnersMs: number;
}

export interface NotifyCall {
  readonly atMs: number;
  readonly node: string;
  /** The name of the instance or sync group. */
  readonly owner: string;
  readonly state: string;
  /** Set if resources do the work of this script after the migration, so that only Keepalived calls it. */
  readonly isReplaced?: true;
}

/** What an event has led to. */
export interface EndState<Vip extends VipState = VipState> {
  /** The node on which the failure was caused. Absent for the scripts. */
  readonly node?: string;
  readonly vips: readonly Vip[];
  readonly notifyCalls: readonly NotifyCall[];
  /** The nodes that were powered off before or after the event. */
  readonly poweredOff?: readonly string[];
}

/** What the client and the stubs saw during one event, under Keepalived or under Pacemaker. */
export interface Observation extends EndState<VipHistory> {
  readonly durationMs: number;
  /** The longest time for which any VIP was down, failed requests, or had two owners. */
  readonly downtimeMs: number;
  readonly failedRequestsMs?: number;
  readonly twoOwnersMs: number;
}

/** The nodes on which a VIP ends under Pacemaker, if the translation has announced that Keepalived chooses others. */
export interface AnnouncedHolder {
  readonly address: string;
  readonly holders: readonly string[];
  /** What announces the difference, such as `message KP304`. */
  readonly by: readonly string[];
}

export interface ScriptRun {
  readonly exitCode: number;
  /** The lines of the output that report a problem or a warning, or its last lines if it failed without one. */
  readonly messages: readonly string[];
  /** If the script has failed: the first line that says why. */
  readonly problem?: string;
}

/** A row of the result before it is judged. A script has only an observation under `pacemaker`. */
export interface ObservedEvent {
  readonly kind: EventCause | 'migrate' | 'check-script' | 'rollback';
  readonly title: string;
  readonly isRepair: boolean;
  readonly keepalived?: Observation;
  readonly pacemaker?: Observation;
  readonly script?: ScriptRun;
  /** The unit of Pacemaker that has failed together with a check, or in its place. */
  readonly failedUnit?: string;
  /** For a check script: its interval multiplied by `fall`. */
  readonly detectionMs?: number;
  readonly announcedHolders?: readonly AnnouncedHolder[];
}

/**
 * - `same` and `better` compare Pacemaker with Keepalived, and `passed` is for a script.
 * - `different` means that the VIPs end on other nodes, as announced or because either node is right.
 * - `announced` means worse, but within what MIGRATION.md says.
 * - `worse` and `failed` fail the rehearsal.
 * - `not compared` means that the migration failed, so that the event was caused only under Keepalived.
 */
export type Verdict =
  'better' | 'same' | 'different' | 'announced' | 'worse' | 'passed' | 'failed' | 'not compared';

/** One finding about an event. */
export type Finding = readonly [Verdict, reason: string];

export interface JudgedEvent extends ObservedEvent {
  readonly verdict: Verdict;
  /** The reasons for the verdict, as sentences. The worst comes first. */
  readonly reasons: readonly string[];
  /** Those of the reasons that fail the rehearsal. */
  readonly problems?: readonly string[];
}

export interface Rehearsal {
  readonly format: typeof rehearsalFormat;
  readonly passed: boolean;
  readonly planId: string;
  readonly nodes: readonly string[];
  /** The releases of the software on the nodes, such as `{ Keepalived: '2.2.7' }`. */
  readonly software: Readonly<Record<string, string>>;
  readonly events: readonly JudgedEvent[];
  readonly notRehearsed: readonly string[];
  /** The files of an output directory that differ from what kp2pcm has written. */
  readonly editedFiles?: readonly string[];
  /** Set if a signal has ended the rehearsal early. It has then not passed. */
  readonly isInterrupted?: true;
}

/** Two times that differ by less than this count as equal. The phase of a VRRP advert alone varies more. */
export const noiseMs = 100;

/** Formats a downtime. Times below a tenth of a second are shown in milliseconds, so that they do not look like none. */
export function formatTime(timeMs: number): string {
  return timeMs === 0 ? 'none' : timeMs < 100 ? `${timeMs} ms` : formatSeconds(timeMs);
}

export const isDown = ({ holders, answersPing }: ProbePhase, isPinged: boolean): boolean =>
  isPinged ? !answersPing : holders.length === 0;

export const failsRequests = (phase: ProbePhase, isPinged: boolean): boolean =>
  phase.answersRequest === undefined ? isDown(phase, isPinged) : !phase.answersRequest;

/** Adds up the lengths of the phases that match. */
export function sumPhases(
  phases: readonly ProbePhase[],
  durationMs: number,
  matches: (phase: ProbePhase) => boolean,
): number {
  return phases.reduce(
    (sum, phase, at) => sum + (matches(phase) ? (phases[at + 1]?.atMs ?? durationMs) - phase.atMs : 0),
    0,
  );
}
