import type { ExecFileException } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterEvent, type Conditions, usualConditions } from '../../keepalived/election.ts';
import type { Plan } from '../../plan/plan.ts';
import {
  type PacemakerState,
  placementKey,
  placementsIn,
  type Scheduler,
  type VerificationSubject,
} from '../../verify/compare.ts';
import { splitIntoIndependentParts } from '../../verify/independent-parts.ts';
import {
  attributesOn,
  mostChanges,
  RunningServices,
  type WatchedAttribute,
  watchedAttributes,
} from '../../verify/placement-model.ts';
import {
  hasRuleAbout,
  keepResourcesOf,
  withAttributes,
  withFewerAddresses,
  withNodes,
  withReturned,
} from '../../verify/simulated-cib.ts';

/** A program ended with an error; the message has its last lines. */
export class ProgramFailed extends Error {}
/** A program is not installed. */
export class ProgramMissing extends ProgramFailed {}

/** Runs a program and gives what it wrote to its standard output. */
export type RunProgram = (program: string, words: readonly string[]) => Promise<string>;

type Environment = Readonly<Record<string, string | undefined>>;

/** The environment of the programs that `verify` runs. */
function programEnvironment(env: Environment): Environment {
  // crm_simulate is in sbin, which is not in every user's path: next to each bin.
  const path = (env['PATH'] ?? '/usr/bin:/bin').split(':');
  const beside = path.flatMap((directory) =>
    directory.endsWith('/bin') ? directory.replace(/bin$/, 'sbin') : [],
  );
  // Messages in English.
  return { ...env, LC_ALL: 'C', PATH: [...path, ...beside].join(':') };
}

/** Only `verify` starts programs: the module is loaded then, under the name that the build does not replace (see build/build.mjs). */
// biome-ignore lint/style/useNodejsImportProtocol: the build replaces node:child_process, for commander's sake
const childProcess = () => import('child_process');

/** How this process runs programs. */
export function programRunner(env: Environment): RunProgram {
  const environment = programEnvironment(env);
  return async (program, words) => {
    const { execFile } = await childProcess();
    return new Promise((resolve, reject) => {
      const done = (error: ExecFileException | null, stdout: string, stderr: string) => {
        if (!error) return resolve(stdout);
        const Problem = error.code === 'ENOENT' ? ProgramMissing : ProgramFailed;
        const said = stderr || stdout || error.message;
        reject(new Problem(`${program} ${words.join(' ')}: ${said.trim()}`));
      };
      const options = { encoding: 'utf8', maxBuffer: 64 * 1024 * 1024, env: environment } as const;
      execFile(program, [...words], options, done);
    });
  };
}

/** Groups that are simulated together, and the node attributes that their places depend on. */
interface SimulatedPart {
  readonly plan: Plan;
  readonly watched: readonly WatchedAttribute[];
  /** The states that have been simulated, by what the scheduler was told. */
  readonly states: Map<string, Promise<PartState>>;
}

interface PartState extends Pick<PacemakerState, 'placements'> {
  readonly part: SimulatedPart;
  /** The CIB with its status. */
  readonly file: string;
}

interface SimulatedState extends PacemakerState {
  readonly parts: readonly PartState[];
}

/** What has happened since the state before. */
interface Change {
  readonly quorate: boolean;
  /** Options of crm_simulate that let a node fail or leave. */
  readonly injected?: readonly string[];
  /** A node that has just started, and whose agents have not reported. */
  readonly silent?: string;
  /** Nodes whose agents report. */
  readonly told?: readonly string[];
}

/**
 * cib.xml as migrate.sh would load it into this version of Pacemaker. From 3.0.2 on crm_verify fails on the old name of the
 * property of fencing. The comments go, since they quote the configuration, and the simulation finds elements by their text.
 */
export function cibFor(version: string, cib: string): string {
  const bare = cib.replace(/\s*<!--[\s\S]*?-->/g, '');
  const isRenamed = version.localeCompare('3.0.2', 'en', { numeric: true }) >= 0;
  return isRenamed ? bare.replace(' name="stonith-enabled"', ' name="fencing-enabled"') : bare;
}

/**
 * A cluster in crm_simulate: CIB files whose status the scheduler carries on from state to state. Nothing runs but the
 * scheduler: neither agents nor root are needed. A state that was reached before is not simulated again. After the first
 * start, groups that do not depend on each other have CIB files of their own.
 */
export class CrmSimulation implements Scheduler {
  private readonly place: { readonly run: RunProgram; readonly directory: string };
  private readonly small: ReturnType<typeof withFewerAddresses>;
  private readonly watched: readonly WatchedAttribute[];
  private readonly running: RunningServices;
  private started: Promise<SimulatedState> | undefined;
  private fileCount = 0;

  /**
   * @param cib the configuration; its nodes and its status are replaced
   * @param place how programs are run, and where files may lie
   */
  constructor(cib: string, { plan, elections }: VerificationSubject, place: CrmSimulation['place']) {
    this.place = place;
    this.small = withFewerAddresses(cib, plan);
    this.watched = watchedAttributes(plan, elections);
    this.running = new RunningServices({ plan, elections });
  }

  async start(): Promise<PacemakerState> {
    this.started ??= this.firstStart();
    const { early, ...started } = await this.started;
    return { ...(await this.withServices(started)), ...(early && { early }) };
  }

  private async firstStart(): Promise<SimulatedState> {
    const conditions = this.running.besides(usualConditions, new Map(), 'at once');
    const { plan } = this.small;
    const nodes = plan.nodes.map(({ name }) => name);
    const begin = async (cib: string) => {
      const silent = new Map(nodes.map((name) => [name, {}]));
      const { placements: early } = await this.simulate(withNodes(cib, silent), plan);
      const reported = new Map(nodes.map((name) => [name, attributesOn(this.watched, name, conditions)]));
      return { ...(await this.simulate(withNodes(cib, reported), plan)), early };
    };
    // Without the schema, against which the file is checked once before, a run takes less than half the time.
    const unchecked = this.small.cib.replace(/ validate-with="[^"]*"/, ' validate-with="none"');
    const { file, placements, early } = await begin(unchecked).catch((error: unknown) => {
      if (!(error instanceof ProgramFailed)) throw error;
      return begin(this.small.cib);
    });
    const whole = readFileSync(file, 'utf8');
    const parts = splitIntoIndependentParts(plan).map((part) => this.extractPart(part, whole, placements));
    return { conditions, placements, early, parts };
  }

  /** Returns the state of one part, given the CIB and the placements of the whole cluster. */
  private extractPart(plan: Plan, wholeCib: string, placements: PacemakerState['placements']): PartState {
    const cib = keepResourcesOf(wholeCib, plan);
    const ids = new Set(plan.resources.map(({ id }) => id));
    const watched = this.watched.filter(({ attribute, isCounted }) =>
      isCounted
        ? ids.has(attribute.replace(/^(?:fail-count|last-failure)-|#.*$/g, ''))
        : hasRuleAbout(cib, attribute),
    );
    return {
      part: { plan, watched, states: new Map() },
      file: this.writeStateFile(cib),
      placements: new Map([...placements].filter(([id]) => ids.has(id))),
    };
  }

  async next(
    before: PacemakerState,
    event: ClusterEvent,
    { quorate }: { quorate: boolean },
  ): Promise<PacemakerState> {
    const conditions = this.running.after(before, event);
    // What changes on a node that is down shows when it is back.
    if ('object' in event && conditions.away.has(event.node) && quorate) {
      const { early: _, ...same } = before;
      return { ...same, conditions };
    }
    const from = before as SimulatedState;
    if (event.kind === 'returns') {
      const early = await this.settled(from, conditions, { quorate, silent: event.node });
      const state = await this.settled(early, conditions, { quorate, told: [event.node] });
      return { ...(await this.withServices(state, quorate)), early: early.placements };
    }
    const flag = event.kind === 'dies' ? '--node-fail' : event.kind === 'leaves' ? '--node-down' : undefined;
    const change = flag === undefined ? { told: [event.node] } : { injected: [flag, event.node] };
    return this.withServices(await this.settled(from, conditions, { quorate, ...change }), quorate);
  }

  /** What starts and stops with the groups changes checks, and perhaps the places of the groups. */
  private async withServices(
    state: SimulatedState,
    quorate = true,
    left = mostChanges,
  ): Promise<SimulatedState> {
    const changed = left > 0 && this.running.change(state);
    if (!changed) return state;
    const told = this.small.plan.nodes.map(({ name }) => name).filter((name) => !changed.away.has(name));
    return this.withServices(await this.settled(state, changed, { quorate, told }), quorate, left - 1);
  }

  private async settled(
    before: SimulatedState,
    conditions: Conditions,
    change: Change,
  ): Promise<SimulatedState> {
    const parts: PartState[] = [];
    // One after the other, because the caller already runs one scenario per processor.
    for (const state of before.parts) parts.push(await this.settlePart(state, conditions, change));
    return { conditions, parts, placements: new Map(parts.flatMap(({ placements }) => [...placements])) };
  }

  /**
   * What the scheduler makes of a change. It depends on where the groups were and on what it is told: other conditions of which
   * it is told the same are the same state to it, whatever led there.
   */
  private settlePart(
    { part, file: from, placements }: PartState,
    conditions: Conditions,
    { quorate, injected = [], silent, told = [] }: Change,
  ): Promise<PartState> {
    const attributes = (node: string) => {
      const known = node === silent ? part.watched.filter(({ isCounted }) => isCounted) : part.watched;
      return attributesOn(known, node, conditions);
    };
    const nodes = part.plan.nodes.map(({ name }) =>
      conditions.away.has(name) ? 'away' : JSON.stringify(attributes(name)),
    );
    const places = [...placements].map(([id, placement]) => `${id} ${placementKey(placement)}`);
    const key = [...nodes, quorate, ...injected, ...places].join('|');
    const simulateChange = async (): Promise<PartState> => {
      let cib = readFileSync(from, 'utf8');
      if (silent !== undefined) cib = withReturned(cib, silent, attributes(silent));
      for (const node of told) cib = withAttributes(cib, node, attributes(node));
      return { ...(await this.simulate(cib, part.plan, injected, quorate)), part };
    };
    const state = part.states.get(key) ?? simulateChange();
    part.states.set(key, state);
    return state;
  }

  private writeStateFile(cib: string): string {
    const file = join(this.place.directory, `state-${this.fileCount++}.xml`);
    writeFileSync(file, cib);
    return file;
  }

  /** Lets the scheduler do what it wants to with a CIB, and writes what comes of it into a new file. */
  private async simulate(cib: string, plan: Plan, injected: readonly string[] = [], quorate = true) {
    // 2.1.5 does not undo a have-quorum="0" of the file by the option alone.
    const file = this.writeStateFile(quorate ? cib : cib.replace(/ have-quorum="[^"]*"/, ' have-quorum="0"'));
    const words = ['-x', file, ...injected, `--quorum=${quorate ? 1 : 0}`, '-S', '-O', file];
    const output = await this.place.run('crm_simulate', words);
    return { placements: placementsIn(output, plan), file };
  }
}
