import { type ExecFileException, execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterEvent, type Conditions, usualConditions } from '../../keepalived/election.ts';
import type {
  PacemakerState,
  Scheduler,
  SchedulerOptions,
  VerificationSubject,
} from '../../plan/pacemaker-state.ts';
import {
  computeNodeAttributes,
  listNodeAttributesSetByChecks,
  maxSettleRounds,
  RunningServices,
  type WatchedAttribute,
} from '../../plan/placement-model.ts';
import type { Plan } from '../../plan/plan.ts';
import { listAttributesOfCopies } from '../../plan/simulated-copies.ts';
import { formatResourceGroupPlacement, parseWhereResourceGroupsRun } from '../../verify/compare.ts';
import { splitIntoIndependentParts } from '../../verify/independent-parts.ts';
import {
  bringNodeBackOnline,
  isNodeAttributeUsedInCib,
  limitVipsPerGroupForSimulation,
  removeFencingDevices,
  removeUnsimulatedResourcesFromCib,
  setNodeAttributes,
  setOnlineNodes,
} from '../../verify/simulated-cib.ts';

/** Thrown if an external program exits with an error. The message contains its output. */
export class ProgramFailed extends Error {}
/** Thrown if an external program is not installed. The message is its name. */
export class ProgramMissing extends ProgramFailed {}

/** Runs a program and returns its standard output. */
export type RunProgram = (program: string, words: readonly string[]) => Promise<string>;

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the environment for the programs that `verify` runs. */
function buildEnvForPacemakerTools(env: Environment): Environment {
  // crm_simulate is installed in sbin, which not every user has in PATH. So for each …/bin in PATH, add …/sbin.
  const path = (env['PATH'] ?? '/usr/bin:/bin').split(':');
  const sbinDirectories = path.flatMap((directory) =>
    directory.endsWith('/bin') ? directory.replace(/bin$/, 'sbin') : [],
  );
  // LC_ALL=C keeps the output of the programs in English, so that it can be parsed.
  return { ...env, LC_ALL: 'C', PATH: [...path, ...sbinDirectories].join(':') };
}

/** Returns a function that runs external programs with the given environment. */
export function createExternalProgramRunner(env: Environment): RunProgram {
  const environment = buildEnvForPacemakerTools(env);
  return (program, words) =>
    new Promise((resolve, reject) => {
      const handleExit = (error: ExecFileException | null, stdout: string, stderr: string) => {
        if (!error) return resolve(stdout);
        if (error.code === 'ENOENT') return reject(new ProgramMissing(program));
        const output = stderr || stdout || error.message;
        reject(new ProgramFailed(`${program} ${words.join(' ')}: ${output.trim()}`));
      };
      const options = { encoding: 'utf8', maxBuffer: 64 * 1024 * 1024, env: environment } as const;
      execFile(program, [...words], options, handleExit);
    });
}

/**
 * A part of the cluster that can be simulated independently: some resource groups, and the node attributes on which
 * their placement depends.
 */
interface SimulatedPart {
  readonly plan: Plan;
  readonly watched: readonly WatchedAttribute[];
  /** Caches the results of crm_simulate. The key describes the cluster state and the simulated change. */
  readonly states: Map<string, Promise<PartState>>;
}

interface PartState extends Pick<PacemakerState, 'placements'> {
  readonly part: SimulatedPart;
  /** The path of a temporary CIB file that holds the simulated state of these resource groups. */
  readonly file: string;
}

interface SimulatedState extends PacemakerState {
  readonly parts: readonly PartState[];
}

/** A change in the simulated cluster, such as a node failure, to which Pacemaker's scheduler has to react. */
interface Change extends SchedulerOptions {
  /** The options of crm_simulate that make a node fail or leave the cluster. */
  readonly nodeFailureOptions?: readonly string[];
  /** The name of a node that has just booted. Its health checks have not reported a result yet. */
  readonly silent?: string;
  /** The nodes whose node attributes must be updated in the CIB before the next simulation. */
  readonly updated?: readonly string[];
}

/** Returns cib.xml without XML comments, and with the property names that the installed Pacemaker version expects. */
export function adaptCibToPacemakerVersion(version: string, cib: string): string {
  // Remove XML comments, because they quote keepalived.conf and could match when the simulation edits the CIB by regex.
  const cibWithoutComments = cib.replace(/\s*<!--[\s\S]*?-->/g, '');
  // Rename stonith-enabled to fencing-enabled for Pacemaker 3.0.2 and later, whose crm_verify rejects the old name.
  const isRenamed = version.localeCompare('3.0.2', 'en', { numeric: true }) >= 0;
  return isRenamed
    ? cibWithoutComments.replace(' name="stonith-enabled"', ' name="fencing-enabled"')
    : cibWithoutComments;
}

/**
 * Simulates a Pacemaker cluster by running crm_simulate once per step. Each run writes a CIB, which is the input of the
 * next run. No resource agents are run, and root is not needed.
 * To save time, results are cached. Resource groups that do not affect each other are simulated separately.
 */
export class CrmSimulation implements Scheduler {
  readonly canPromote = true;
  private readonly workspace: { readonly run: RunProgram; readonly directory: string };
  private readonly reducedCluster: ReturnType<typeof limitVipsPerGroupForSimulation>;
  private readonly watched: readonly WatchedAttribute[];
  private readonly runningServices: RunningServices;
  private started: Promise<SimulatedState> | undefined;
  private fileCount = 0;

  /**
   * Prepares the simulation of a cluster.
   * @param cib The cluster configuration as XML. The simulation replaces its `nodes` and `status` sections.
   * @param workspace A function that runs crm_simulate, and a directory for temporary files.
   */
  constructor(cib: string, { plan, elections }: VerificationSubject, workspace: CrmSimulation['workspace']) {
    this.workspace = workspace;
    this.reducedCluster = limitVipsPerGroupForSimulation(cib, plan);
    this.watched = [...listNodeAttributesSetByChecks(plan, elections), ...listAttributesOfCopies(plan)];
    this.runningServices = new RunningServices({ plan, elections });
  }

  async start(): Promise<PacemakerState> {
    this.started ??= this.simulateInitialClusterStart();
    const { early, ...started } = await this.started;
    return { ...(await this.simulateUntilNoResourceMoves(started)), ...(early && { early }) };
  }

  private async simulateInitialClusterStart(): Promise<SimulatedState> {
    const conditions = this.runningServices.addCheckFailuresOfStoppedServices(
      usualConditions,
      new Map(),
      'at once',
    );
    const { plan } = this.reducedCluster;
    const nodes = plan.nodes.map(({ name }) => name);
    const startCluster = async (cib: string) => {
      const silent = new Map(nodes.map((name) => [name, {}]));
      const { placements: early } = await this.runCrmSimulate(setOnlineNodes(cib, silent), plan);
      const reported = new Map(
        nodes.map((name) => [name, computeNodeAttributes(this.watched, name, conditions)]),
      );
      return { ...(await this.runCrmSimulate(setOnlineNodes(cib, reported), plan)), early };
    };
    // Turning schema validation off halves the run time. crm_verify has already validated the file.
    const cibWithoutValidation = this.reducedCluster.cib.replace(
      / validate-with="[^"]*"/,
      ' validate-with="none"',
    );
    const { file, placements, early } = await startCluster(cibWithoutValidation).catch((error: unknown) => {
      if (!(error instanceof ProgramFailed)) throw error;
      return startCluster(this.reducedCluster.cib);
    });
    const whole = readFileSync(file, 'utf8');
    const parts = splitIntoIndependentParts(plan).map((part) =>
      this.extractStateOfResourceGroups(part, whole, placements),
    );
    return { conditions, placements, early, parts };
  }

  /**
   * Extracts the simulated state of some resource groups from the state of the whole cluster, so that these groups can
   * be simulated separately.
   * @param plan A migration plan that contains only the resource groups to extract.
   */
  private extractStateOfResourceGroups(
    plan: Plan,
    wholeCib: string,
    placements: PacemakerState['placements'],
  ): PartState {
    const cib = removeUnsimulatedResourcesFromCib(wholeCib, plan);
    const ids = new Set(plan.resources.map(({ id }) => id));
    const watched = this.watched.filter(({ attribute, isCounted }) =>
      isCounted
        ? ids.has(attribute.replace(/^(?:fail-count|last-failure)-|#.*$/g, ''))
        : isNodeAttributeUsedInCib(cib, attribute),
    );
    return {
      part: { plan, watched, states: new Map() },
      file: this.writeTemporaryCibFile(cib),
      placements: new Map([...placements].filter(([id]) => ids.has(id))),
    };
  }

  async next(
    stateBeforeEvent: PacemakerState,
    event: ClusterEvent,
    { quorate, canFence = true }: SchedulerOptions,
  ): Promise<PacemakerState> {
    const conditions = this.runningServices.applyEvent(stateBeforeEvent, event);
    // A check that fails or recovers on a node that is down has no effect until the node is back online.
    if ('object' in event && conditions.away.has(event.node) && quorate) {
      const { early: _, ...same } = stateBeforeEvent;
      return { ...same, conditions };
    }
    const from = stateBeforeEvent as SimulatedState;
    if (event.kind === 'returns') {
      const early = await this.simulateEventForWholeCluster(from, conditions, {
        quorate,
        silent: event.node,
      });
      const state = await this.simulateEventForWholeCluster(early, conditions, {
        quorate,
        updated: [event.node],
      });
      return { ...(await this.simulateUntilNoResourceMoves(state, quorate)), early: early.placements };
    }
    const flag = event.kind === 'dies' ? '--node-fail' : event.kind === 'leaves' ? '--node-down' : undefined;
    const change =
      flag === undefined ? { updated: [event.node] } : { nodeFailureOptions: [flag, event.node], canFence };
    return this.simulateUntilNoResourceMoves(
      await this.simulateEventForWholeCluster(from, conditions, { quorate, ...change }),
      quorate,
    );
  }

  /**
   * Repeats the simulation until no resource moves any more. One run is not enough: after a service has moved to
   * another node, its health checks give different results, which can move further resource groups.
   */
  private async simulateUntilNoResourceMoves(
    state: SimulatedState,
    quorate = true,
    roundsLeft = maxSettleRounds,
  ): Promise<SimulatedState> {
    const changedConditions = roundsLeft > 0 && this.runningServices.updateChecksAfterServicesMove(state);
    if (!changedConditions) return state;
    const updated = this.reducedCluster.plan.nodes
      .map(({ name }) => name)
      .filter((name) => !changedConditions.away.has(name));
    return this.simulateUntilNoResourceMoves(
      await this.simulateEventForWholeCluster(state, changedConditions, { quorate, updated }),
      quorate,
      roundsLeft - 1,
    );
  }

  private async simulateEventForWholeCluster(
    stateBeforeEvent: SimulatedState,
    conditions: Conditions,
    change: Change,
  ): Promise<SimulatedState> {
    const parts: PartState[] = [];
    // Simulate the independent resource groups one after another. Running them in parallel would gain nothing, because
    // `verify` already runs one failure scenario per processor.
    for (const state of stateBeforeEvent.parts)
      parts.push(await this.simulateEventForResourceGroups(state, conditions, change));
    return { conditions, parts, placements: new Map(parts.flatMap(({ placements }) => [...placements])) };
  }

  /**
   * Simulates how some resource groups react to one change, such as a node failure. The result is cached, so
   * crm_simulate does not run again when the same change happens in the same cluster state.
   */
  private simulateEventForResourceGroups(
    { part, file: from, placements }: PartState,
    conditions: Conditions,
    { quorate, canFence = true, nodeFailureOptions = [], silent, updated = [] }: Change,
  ): Promise<PartState> {
    const getNodeAttributes = (node: string) => {
      const availableAttributes =
        node === silent ? part.watched.filter(({ isCounted }) => isCounted) : part.watched;
      return computeNodeAttributes(availableAttributes, node, conditions);
    };
    const nodes = part.plan.nodes.map(({ name }) =>
      conditions.away.has(name) ? 'away' : JSON.stringify(getNodeAttributes(name)),
    );
    const places = [...placements].map(
      ([id, placement]) => `${id} ${formatResourceGroupPlacement(placement)}`,
    );
    const key = [...nodes, quorate, canFence, ...nodeFailureOptions, ...places].join('|');
    const simulateChange = async (): Promise<PartState> => {
      let cib = readFileSync(from, 'utf8');
      // Nodes without quorum do not fence anyway.
      if (quorate && !canFence) cib = removeFencingDevices(cib);
      if (silent !== undefined) cib = bringNodeBackOnline(cib, silent, getNodeAttributes(silent));
      for (const node of updated) cib = setNodeAttributes(cib, node, getNodeAttributes(node));
      return { ...(await this.runCrmSimulate(cib, part.plan, nodeFailureOptions, quorate)), part };
    };
    const state = part.states.get(key) ?? simulateChange();
    part.states.set(key, state);
    return state;
  }

  private writeTemporaryCibFile(cib: string): string {
    const file = join(this.workspace.directory, `state-${this.fileCount++}.xml`);
    writeFileSync(file, cib);
    return file;
  }

  /** Runs crm_simulate on a CIB. Returns the resulting placements, and the file that contains the resulting CIB. */
  private async runCrmSimulate(
    cib: string,
    plan: Plan,
    nodeFailureOptions: readonly string[] = [],
    quorate = true,
  ) {
    // Set have-quorum="0" in the CIB only when simulating the loss of quorum. In crm_simulate 2.1.5, have-quorum="0"
    // overrides even the option `--quorum=1`.
    const file = this.writeTemporaryCibFile(
      quorate ? cib : cib.replace(/ have-quorum="[^"]*"/, ' have-quorum="0"'),
    );
    const words = ['-x', file, ...nodeFailureOptions, `--quorum=${quorate ? 1 : 0}`, '-S', '-O', file];
    const output = await this.workspace.run('crm_simulate', words);
    return { placements: parseWhereResourceGroupsRun(output, plan), file };
  }
}
