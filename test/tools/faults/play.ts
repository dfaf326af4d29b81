import type { ReactingWorld } from '../../emit/worlds/reacting-world.ts';
import type { StubRun } from '../../emit/worlds/stub-world.ts';

export type Script = 'migrate.sh' | 'rollback.sh';

/**
 * The kinds of fault that a test can inject at a command of migrate.sh or rollback.sh:
 * - fails: The command fails.
 * - killed: The script is killed after the command.
 * - hangup: The script loses its terminal after the command.
 * - cut: The connection to the node breaks after the command.
 * - restart: The node reboots after the command.
 * - moves: Pacemaker moves the resource groups to another node just before the command.
 * - full: The disk with the state files fills up after the command.
 */
export const faults = ['fails', 'killed', 'hangup', 'cut', 'restart', 'moves', 'full'] as const;
export type Fault = (typeof faults)[number];

/** A run of migrate.sh or rollback.sh into which faults are injected. It may cover only some steps of the script. */
export interface ScriptRun {
  readonly name: string;
  readonly script: Script;
  readonly options: readonly string[];
  /** The simulated cluster as it is before the script runs. */
  readonly begin: ReactingWorld;
  /**
   * True if this run includes the last step of the script, so that the migration or rollback must be complete
   * afterwards.
   */
  readonly isLast: boolean;
}

/**
 * Identifies the command at which a fault is injected. For example, `turn: 2` means the second time that the script
 * runs the command line in `call`.
 */
interface InjectionPoint {
  readonly call: string;
  readonly turn: number;
}

export interface FaultTest extends InjectionPoint {
  readonly part: ScriptRun;
  readonly fault: Fault;
  /** The script that runs after the fault to recover. It is either the interrupted script again, or rollback.sh. */
  readonly next: Script;
}

const stateChangingCommand =
  /: (?:systemctl (?:start|stop|enable|disable|kill) |ip addr (?:add|del) |pcs (?:cluster|host) |cibadmin --(?:replace|modify|delete|patch)|crm_attribute (?!--on-a-file).*--update |crm_resource --refresh)/;

/** Lists the state-changing commands, such as `systemctl stop`, that a script has run on the simulated cluster. */
export function listInjectionPoints(world: ReactingWorld): InjectionPoint[] {
  const turns = new Map<string, number>();
  return world
    .listCalls()
    .map(({ node, program, words }) => `${node}: ${program} ${words.join(' ')}`)
    .filter((call) => stateChangingCommand.test(call) && !call.includes(' --on-a-file '))
    .map((call) => {
      const turn = (turns.get(call) ?? 0) + 1;
      turns.set(call, turn);
      return { call: call.replaceAll(world.folder, '$STUB_WORLD'), turn };
    });
}

export const formatFaultTestTitle = ({ part, fault, call, turn, next }: FaultTest): string =>
  `${part.name}, ${fault} at ${call} (${turn}), then ${next}`;

/** The shell code that simulates each kind of fault. It runs inside the stub of the chosen command. */
const faultShellCode: Readonly<Record<Fault, string>> = {
  fails: 'exit 1',
  killed: 'kill -9 "$(<"$STUB_WORLD/main")"',
  hangup: 'kill -HUP "$(<"$STUB_WORLD/main")"',
  // Simulate a broken SSH connection: disconnect the input and output of the shell on the node, or kill that shell.
  cut: `if [[ $BASHPID == "\${node_shell:-}" ]]; then exec </dev/null > >(:) 6>&-
  elif [[ -n \${node_shell:-} ]]; then kill -9 "$node_shell"; fi`,
  restart: `in_turn restart_node "$STUB_NODE"
  if [[ $STUB_NODE == "\${ALL_NODES%% *}" ]]; then kill -9 "$(<"$STUB_WORLD/main")"; fi
  kill -9 "\${node_shell:-$$}"`,
  moves: 'in_turn swap_nodes',
  full: 'head -c 9M /dev/zero >"$STUB_WORLD/work/full" 2>/dev/null || true',
};
const faultsBeforeCommand: readonly Fault[] = ['fails', 'moves'];

const quoteForShell = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

const renderFaultInjectionScript = ({ call, turn, fault }: FaultTest): string =>
  `call="$STUB_NODE: $name $*"
if [[ "\${call//"$STUB_WORLD"/\\$STUB_WORLD}" == ${quoteForShell(call)} ]]; then
  echo >>"$STUB_WORLD/turns"
  mapfile -t turns <"$STUB_WORLD/turns"
  if ((\${#turns[@]} == ${turn})); then
  ${faultShellCode[fault]}
  fi
fi
`;

/**
 * Removes from a script's output the echoed commands and the lines about VIPs that had no downtime. A VIP that is named
 * in the remaining text counts as reported to the user.
 */
const extractUserMessages = (output: string): string =>
  output
    .split('\n')
    .filter((line) => !/^\+ |without downtime/.test(line))
    .join('\n');

/**
 * Checks the simulated cluster after any script run, and returns the first problem or an empty string. A VIP must never
 * be on two nodes. Unless the script was killed, it must tell the user if it leaves a VIP down or the cluster in
 * maintenance mode.
 */
function findSafetyViolation(world: ReactingWorld, { status, output }: StubRun, wasKilled: boolean): string {
  const messages = extractUserMessages(output);
  const mentionedWords = new Set(messages.split(/[\s,]+/).map((word) => word.replace(/[.:;]$/, '')));
  const splitBrainLog = world.readFile('doubles');
  if (splitBrainLog) return splitBrainLog.trimEnd();
  for (const address of world.vips) {
    const holders = world.listNodesWithVip(address);
    const isUp =
      holders.length > 0 || new RegExp(`^\\S+ ${address} lo `, 'm').test(world.readFile('addresses') ?? '');
    if (!isUp && !wasKilled && !mentionedWords.has(address))
      return `${address} is on no node, without a word`;
  }
  if (
    status !== 0 &&
    world.isInMaintenance &&
    !wasKilled &&
    !/(?:[Ss]tart|[Rr]un) .*(?:again|rollback\.sh)/.test(messages)
  )
    return 'maintenance mode is left without a word';
  return '';
}

/**
 * Reboots a copy of all nodes, without another run of a script. Each VIP must then be on one node, unless the script has
 * warned of a reboot. A killed script can only have warned beforehand.
 */
export function findProblemAfterReboot(stopped: ReactingWorld, output: string, wasKilled = false): string {
  const world = stopped.copy();
  try {
    world.removeInjectedFault();
    world.writeFile('scripts/reboot', 'for node in $ALL_NODES; do restart_node "$node"; done\n');
    world.runScript('reboot', []);
    const hasWarned = output.includes('Do not reboot') || (wasKilled && output.includes('before you reboot'));
    for (const address of world.vips) {
      const count = world.listNodesWithVip(address).length;
      if (count > 1 || (count === 0 && !hasWarned)) return `${address} is on ${count} nodes after a reboot`;
    }
    return '';
  } finally {
    world.remove();
  }
}

/**
 * Checks that the migration or rollback is really complete after the script has reported success. Returns the first
 * problem, or an empty string.
 */
function findProblemAfterSuccess(world: ReactingWorld, script: Script): string {
  const [wanted, other] = script === 'migrate.sh' ? ['pacemaker', 'keepalived'] : ['keepalived', 'pacemaker'];
  for (const which of ['on', 'boot'] as const) {
    const units = world.listSystemdUnits(which);
    if (units.some((unit) => unit.endsWith(other ?? '')))
      return `${script} is done, and ${other} is ${which}`;
    if (!world.nodeNames.every((node) => units.includes(`${node}-${wanted}`)))
      return `${script} is done, and ${wanted} is not ${which} everywhere`;
  }
  for (const address of world.vips)
    if (world.listNodesWithVip(address).length !== 1)
      return `${script} is done, and ${address} is on no node`;
  if (/ lo /.test(world.readFile('addresses') ?? '')) return `${script} is done, and a placeholder is left`;
  return script === 'migrate.sh' && world.isInMaintenance ? 'migrate.sh is done in maintenance mode' : '';
}

export const scriptOptions: Readonly<Record<Script, readonly string[]>> = {
  'migrate.sh': ['--yes', '--accept-moves'],
  'rollback.sh': ['--yes'],
};

/**
 * Runs the script that should recover from a fault. If the cluster has a different plan installed, a rollback uses the
 * copy of rollback.sh that was saved with that plan, as a user would have to.
 */
function runRecoveryScript(world: ReactingWorld, script: Script): StubRun {
  const installedPlanId = world.readFile('work/plan')?.trim();
  const isDifferentPlan =
    installedPlanId && !world.readFile(`scripts/${script}`)?.includes(`\nPLAN_ID=${installedPlanId}\n`);
  const path = script === 'rollback.sh' && isDifferentPlan ? '../work/scripts/rollback.sh' : script;
  return world.runScript(path, scriptOptions[script]);
}

/** The states of the simulated cluster from which recovery has already succeeded. They are not tested again. */
const recoverableStates = new Set<string>();

/**
 * Runs one fault injection test: first the script with the fault, then the recovery script up to three times. Returns a
 * description of the problem, or an empty string if the test passes.
 */
export function runFaultTest(faultTest: FaultTest): string {
  const { part, fault, next } = faultTest;
  const world = part.begin.copy();
  try {
    if (fault === 'full') world.moveStateFilesToSmallDisk();
    world.writeFile(
      faultsBeforeCommand.includes(fault) ? 'fault-before' : 'fault',
      renderFaultInjectionScript(faultTest),
    );
    const first = world.runScript(part.script, part.options);
    const wasKilled = first.status === null || fault === 'restart' || fault === 'killed';
    const problem =
      findSafetyViolation(world, first, wasKilled) ||
      findProblemAfterReboot(world, first.output, first.status === null) ||
      (fault === 'hangup' && first.status !== 0 && world.isInMaintenance && 'stops without its terminal') ||
      (first.status === 0 && part.isLast && findProblemAfterSuccess(world, part.script));
    if (problem) return `${problem}\n${getLastOutputLines(first)}`;
    world.removeInjectedFault();
    return findRecoveryProblem(world, next);
  } finally {
    world.remove();
  }
}

function findRecoveryProblem(world: ReactingWorld, next: Script): string {
  const state = `${next} ${world.stateHash}`;
  if (recoverableStates.has(state)) return '';
  for (let retriesLeft = 2; ; retriesLeft--) {
    const run = runRecoveryScript(world, next);
    const problem =
      findSafetyViolation(world, run, false) ||
      (run.status === 0 ? findProblemAfterSuccess(world, next) : `${next} does not end well`);
    if (problem === '') break;
    if (retriesLeft === 0) return `afterwards: ${problem}\n${getLastOutputLines(run)}`;
  }
  recoverableStates.add(state);
  return '';
}

const getLastOutputLines = ({ output }: StubRun) => output.trimEnd().split('\n').slice(-6).join('\n');
