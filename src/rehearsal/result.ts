import type { EventKind } from './events.ts';

/** The version of the JSON result. Adding a field keeps the version, but changing the meaning of a field needs a new one. */
export const rehearsalFormat = 'kp2pcm.rehearsal/1';

/** A period in which nothing changes for the client of one VIP. It lasts until the next phase begins. */
export interface ProbePhase {
  readonly atMs: number;
  /** The nodes that answer ARP requests or neighbour solicitations. A virtual MAC address stands for itself. */
  readonly holders: readonly string[];
  readonly answersPing: boolean;
}

/** What happened to one VIP during an event. Times are in ms since the event was caused. */
export interface VipHistory {
  readonly address: string;
  /** The running nodes that have the address, before and after the event. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** False if the VIP answered no ping even under Keepalived, as with vrrp_strict. It is then down if it has no holder. */
  readonly isPinged: boolean;
  readonly phases: readonly ProbePhase[];
  readonly downtimeMs: number;
  readonly twoOwnersMs: number;
}

export interface NotifyCall {
  readonly atMs: number;
  readonly node: string;
  /** The name of the instance or sync group. */
  readonly owner: string;
  readonly state: string;
}

/** What the client and the stubs saw during one event, under Keepalived or under Pacemaker. */
export interface Observation {
  /** The node on which the failure was caused. Absent for the scripts. */
  readonly node?: string;
  readonly durationMs: number;
  /** The longest downtime of any VIP, and the longest time for which one had two owners. */
  readonly downtimeMs: number;
  readonly twoOwnersMs: number;
  readonly vips: readonly VipHistory[];
  readonly notifyCalls: readonly NotifyCall[];
}

export interface ScriptRun {
  readonly exitCode: number;
  /** The lines of the output that report a problem or a warning, or its last lines if it failed without one. */
  readonly messages: readonly string[];
}

/** A row of the result before it is judged. A script has only an observation under `pacemaker`. */
export interface ObservedEvent {
  readonly kind: EventKind | 'migrate' | 'check-script' | 'rollback';
  readonly title: string;
  readonly isRepair: boolean;
  readonly keepalived?: Observation;
  readonly pacemaker?: Observation;
  readonly script?: ScriptRun;
}

/**
 * - `same` and `better` compare Pacemaker with Keepalived, and `passed` is for a script.
 * - `different` means that the VIPs end on other nodes, without any harm.
 * - `announced` means worse, but within what MIGRATION.md says.
 * - `worse` and `failed` fail the rehearsal.
 * - `not compared` means that the migration failed, so that the event was caused only under Keepalived.
 */
export type Verdict =
  | 'better'
  | 'same'
  | 'different'
  | 'announced'
  | 'worse'
  | 'passed'
  | 'failed'
  | 'not compared';

export interface JudgedEvent extends ObservedEvent {
  readonly verdict: Verdict;
  /** The reasons for the verdict, as sentences. */
  readonly reasons: readonly string[];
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
}

export const isDown = ({ holders, answersPing }: ProbePhase, isPinged: boolean): boolean =>
  isPinged ? !answersPing : holders.length === 0;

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
