import { createSeededRandom } from '../prove/random-numbers.ts';
import { slowServices } from './slow-pair.ts';

export interface Fault {
  /** The title of the fault of a service begins with its name. */
  readonly title: string;
  readonly command: string;
}

/** The standby gets its fault first. */
export interface FaultPair {
  readonly onStandby: Fault;
  readonly delayS: number;
  readonly onActive: Fault;
}

const crash = (unit: string): Fault => ({
  title: `${unit} crashes`,
  command: `kill -KILL $(cat /sys/fs/cgroup/system.slice/${unit}.service/cgroup.procs)`,
});
const restart = (unit: string): Fault => ({
  title: `${unit} is restarted`,
  command: `systemctl restart --no-block ${unit}`,
});
const spoil = (unit: string, flag: string, effect: string): Fault => ({
  title: `${unit} ${effect}`,
  command: `touch /run/fault-${flag}-${unit}; ${crash(unit).command}`,
});
const breakUnit = (unit: string): Fault => spoil(unit, 'broken', 'cannot start');
const dieSoon = spoil('mayfly', 'dies', 'dies 3 s after each start');
export const nothing: Fault = { title: 'nothing happens', command: ':' };
export const leave: Fault = {
  title: 'the node leaves',
  command: 'if systemctl is-active keepalived; then systemctl stop keepalived; else crm_standby -v on; fi',
};

const isPlayable = (fault: Fault): boolean => slowServices.some(({ unit }) => fault.title.startsWith(unit));

/** Joins those of the faults whose services this run has. */
function combine(...all: readonly Fault[]): Fault {
  const chosen = all.filter(isPlayable);
  if (chosen.length === 0) return nothing;
  return {
    title: chosen.map(({ title }) => title).join(' and '),
    command: chosen.map(({ command }) => command).join('; '),
  };
}

// A restart of shop is left out, because chance decides whether `is-active` sees it, under either system.
const faults: readonly Fault[] = [
  ...slowServices.flatMap(({ unit }) => [crash(unit), breakUnit(unit)]),
  ...['squid', 'search'].map(restart),
  spoil('search', 'hangs', 'hangs in its start'),
  dieSoon,
]
  .filter(isPlayable)
  .concat(leave);

/** Each of these has defeated a design. */
export const knownPairs: readonly FaultPair[] = [
  { onStandby: nothing, delayS: 0, onActive: combine(restart('squid'), crash('shop'), dieSoon) },
  { onStandby: combine(restart('squid')), delayS: 2, onActive: combine(breakUnit('mayfly')) },
  { onStandby: nothing, delayS: 0, onActive: leave },
];

export function drawFaultPairs(seed: number, count: number): FaultPair[] {
  const random = createSeededRandom(seed);
  const draw = (): Fault => faults[Math.floor(random() * faults.length)] ?? nothing;
  return Array.from({ length: count }, () => ({
    onStandby: draw(),
    delayS: Math.floor(random() * 6),
    onActive: draw(),
  }));
}
