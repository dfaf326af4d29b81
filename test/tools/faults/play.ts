import type { ReactingWorld } from '../../emit/reacting-world.ts';
import type { StubRun } from '../../emit/stub-world.ts';

export type Script = 'migrate.sh' | 'rollback.sh';

/**
 * What goes wrong at a command that changes something: it fails; the script is killed after it, or loses its terminal; the
 * connection to its node breaks after it; the node restarts; Pacemaker moves the groups to their next node just before it; the
 * disk for the notes is full.
 */
export const faults = ['fails', 'killed', 'hangup', 'cut', 'restart', 'moves', 'full'] as const;
export type Fault = (typeof faults)[number];

/** A run of a script, whole or from where a world is that others have left. */
export interface Part {
  readonly name: string;
  readonly script: Script;
  readonly options: readonly string[];
  /** The nodes before. */
  readonly begin: ReactingWorld;
  /** Whether its end is that of the script. */
  readonly isLast: boolean;
}

/** A command in a run: its text, and the how manieth with this text. */
interface Moment {
  readonly call: string;
  readonly turn: number;
}

export interface Play extends Moment {
  readonly part: Part;
  readonly fault: Fault;
  /** What runs afterwards: the same again, or the way back. */
  readonly next: Script;
}

const changing =
  /: (?:systemctl (?:start|stop|enable|disable|kill) |ip addr (?:add|del) |pcs (?:cluster|host) |cibadmin --(?:replace|modify|delete|patch)|crm_attribute (?!--on-a-file).*--update |crm_resource --refresh)/;

/** The commands of a whole run that change something. */
export function momentsOf(world: ReactingWorld): Moment[] {
  const turns = new Map<string, number>();
  return world
    .calls()
    .map(({ node, program, words }) => `${node}: ${program} ${words.join(' ')}`)
    .filter((call) => changing.test(call) && !call.includes(' --on-a-file '))
    .map((call) => {
      const turn = (turns.get(call) ?? 0) + 1;
      turns.set(call, turn);
      return { call: call.replaceAll(world.folder, '$STUB_WORLD'), turn };
    });
}

export const titleOf = ({ part, fault, call, turn, next }: Play): string =>
  `${part.name}, ${fault} at ${call} (${turn}), then ${next}`;

/** What happens at the moment. */
const effects: Readonly<Record<Fault, string>> = {
  fails: 'exit 1',
  killed: 'kill -9 "$(<"$STUB_WORLD/main")"',
  hangup: 'kill -HUP "$(<"$STUB_WORLD/main")"',
  // What runs there reads nothing more, may write nothing more, and nobody hears how it ends.
  cut: `if [[ $BASHPID == "\${node_shell:-}" ]]; then exec </dev/null > >(:) 6>&-
  elif [[ -n \${node_shell:-} ]]; then kill -9 "$node_shell"; fi`,
  restart: `in_turn restart_node "$STUB_NODE"
  if [[ $STUB_NODE == "\${ALL_NODES%% *}" ]]; then kill -9 "$(<"$STUB_WORLD/main")"; fi
  kill -9 "\${node_shell:-$$}"`,
  moves: 'in_turn swap_nodes',
  full: 'head -c 9M /dev/zero >"$STUB_WORLD/work/full" 2>/dev/null || true',
};
const before: readonly Fault[] = ['fails', 'moves'];

const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

const faultText = ({ call, turn, fault }: Play): string =>
  `call="$STUB_NODE: $name $*"
if [[ "\${call//"$STUB_WORLD"/\\$STUB_WORLD}" == ${quoted(call)} ]]; then
  echo >>"$STUB_WORLD/turns"
  mapfile -t turns <"$STUB_WORLD/turns"
  if ((\${#turns[@]} == ${turn})); then
  ${effects[fault]}
  fi
fi
`;

/** What a script says, without the commands that it shows and the addresses that it leaves alone. */
const toldIn = (output: string): string =>
  output
    .split('\n')
    .filter((line) => !/^\+ |without downtime/.test(line))
    .join('\n');

/** What must not be, after any run; empty if all is well. */
function wrongIn(world: ReactingWorld, { status, output }: StubRun, wasEnded: boolean): string {
  const told = toldIn(output);
  const named = new Set(told.split(/[\s,]+/).map((word) => word.replace(/[.:;]$/, '')));
  const doubles = world.read('doubles');
  if (doubles) return doubles.trimEnd();
  for (const address of world.addresses) {
    const holders = world.holders(address);
    const isUp =
      holders.length > 0 || new RegExp(`^\\S+ ${address} lo `, 'm').test(world.read('addresses') ?? '');
    if (!isUp && !wasEnded && !named.has(address)) return `${address} is on no node, without a word`;
  }
  if (
    status !== 0 &&
    world.isInMaintenance &&
    !wasEnded &&
    !/(?:[Ss]tart|[Rr]un) .*(?:again|rollback\.sh)/.test(told)
  )
    return 'maintenance mode is left without a word';
  return '';
}

/** What a script calls done. */
function wrongAtEnd(world: ReactingWorld, script: Script): string {
  const [wanted, other] = script === 'migrate.sh' ? ['pacemaker', 'keepalived'] : ['keepalived', 'pacemaker'];
  for (const which of ['on', 'boot'] as const) {
    const units = world.units(which);
    if (units.some((unit) => unit.endsWith(other ?? '')))
      return `${script} is done, and ${other} is ${which}`;
    if (!units.every((unit) => unit.endsWith(wanted ?? '')) || units.length === 0)
      return `${script} is done, and ${wanted} is not ${which} everywhere`;
  }
  for (const address of world.addresses)
    if (world.holders(address).length !== 1) return `${script} is done, and ${address} is on no node`;
  if (/ lo /.test(world.read('addresses') ?? '')) return `${script} is done, and a placeholder is left`;
  return script === 'migrate.sh' && world.isInMaintenance ? 'migrate.sh is done in maintenance mode' : '';
}

export const scriptOptions: Readonly<Record<Script, readonly string[]>> = {
  'migrate.sh': ['--yes', '--accept-moves'],
  'rollback.sh': ['--yes'],
};

/** What the cluster has is undone by the script of that plan, which says so. */
function runNext(world: ReactingWorld, script: Script): StubRun {
  const noted = world.read('work/plan')?.trim();
  const isOther = noted && !world.read(`scripts/${script}`)?.includes(`\nPLAN_ID=${noted}\n`);
  const path = script === 'rollback.sh' && isOther ? '../work/scripts/rollback.sh' : script;
  return world.run(path, scriptOptions[script]);
}

/** States of a world from which a script has come to a good end. */
const good = new Set<string>();

/** Plays a script with one fault, then `next` as often as its messages ask for it: what was wrong, or nothing. */
export function play(played: Play): string {
  const { part, fault, next } = played;
  const world = part.begin.copy();
  try {
    if (fault === 'full') world.limitNotes();
    world.lay(before.includes(fault) ? 'fault-before' : 'fault', faultText(played));
    const first = world.run(part.script, part.options);
    const wasEnded = first.status === null || fault === 'restart' || fault === 'killed';
    const wrong =
      wrongIn(world, first, wasEnded) ||
      (fault === 'hangup' && first.status !== 0 && world.isInMaintenance && 'stops without its terminal') ||
      (first.status === 0 && part.isLast && wrongAtEnd(world, part.script));
    if (wrong) return `${wrong}\n${lastLines(first)}`;
    world.endFault();
    return wrongAfter(world, next);
  } finally {
    world.remove();
  }
}

function wrongAfter(world: ReactingWorld, next: Script): string {
  const state = `${next} ${world.state}`;
  if (good.has(state)) return '';
  for (let left = 2; ; left--) {
    const run = runNext(world, next);
    const wrong =
      wrongIn(world, run, false) ||
      (run.status === 0 ? wrongAtEnd(world, next) : `${next} does not end well`);
    if (wrong === '') break;
    if (left === 0) return `afterwards: ${wrong}\n${lastLines(run)}`;
  }
  good.add(state);
  return '';
}

const lastLines = ({ output }: StubRun) => output.trimEnd().split('\n').slice(-6).join('\n');
