// This file asks a node about the systemd units that its checks and notify scripts name.
import { compareText } from '../../grammar/source/diagnostic.ts';
import { getOwnProperty } from '../../grammar/source/own-property.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { CheckedService, NodeConfiguration } from '../keepalived/node-configuration.ts';
import { type NamedUnit, unitNamePattern, unitStates } from '../keepalived/node-facts.ts';
import type { ReadCommandLine } from '../keepalived/scripts/script-run.ts';
import { analyseCheckScripts } from '../keepalived/services/follow-check-script.ts';
import { listNotifiedUnits } from '../keepalived/services/notified-units.ts';
import { recogniseServiceTest } from '../keepalived/services/service-tests.ts';
import { quoteText } from '../shell/quote-text.ts';

/** `movesWithVips` is true if a notify script stops the service, so that its state changes with each failover. */
export type NamedService = Pick<CheckedService, 'unit' | 'process'> & { readonly movesWithVips?: boolean };

const maxUnits = 100;

export function listNamedServices(configuration: NodeConfiguration, read: ReadCommandLine): NamedService[] {
  const { scripts, trackProcesses } = configuration;
  const simpleTests = [
    ...scripts.map(({ argv }) => argv),
    ...trackProcesses.map(({ argv }) => ['pidof', ...argv]),
  ];
  const notified = listNotifiedUnits(configuration, read);
  const stopped = new Set(notified.flatMap(({ verb, unit }) => (verb === 'stop' ? unit : [])));
  const all: NamedService[] = [
    ...simpleTests.flatMap((argv) => recogniseServiceTest([argv]) ?? []),
    ...analyseCheckScripts(configuration, read).flatMap(({ services }) => services),
    ...notified,
  ];
  return [...groupByKey(all, ({ unit }) => unit).values()]
    .map((same) => same.find(({ process }) => process !== undefined) ?? same[0])
    .filter(({ unit }) => unitNamePattern.test(unit))
    .map((service) => ({ ...service, movesWithVips: stopped.has(service.unit) }))
    .sort((one, other) => compareText(one.unit, other.unit))
    .slice(0, maxUnits);
}

/** Returns what the node says about each service. A service without a valid answer is left out. */
export async function askForUnits(
  services: readonly NamedService[],
  ask: (code: string) => Promise<readonly string[]>,
): Promise<NamedUnit[] | undefined> {
  if (services.length === 0) return undefined;
  const calls = services.map(({ unit, process = '' }) =>
    ['node_print_unit', unit, process].map(quoteText).join(' '),
  );
  const lines = await ask(calls.join('\n'));
  if (lines.length !== services.length) return undefined;
  return services.flatMap(({ unit: name, movesWithVips }, index): NamedUnit[] => {
    const [head = '', ...properties] = lines[index]?.split(';') ?? [];
    const [kind, unit = '', word] = head.split(' ');
    const read = (key: string): string =>
      properties.find((one) => one.startsWith(`${key}=`))?.slice(key.length + 1) ?? '';
    if (kind === 'none') return [{ name }];
    const isValid = kind === 'unit' && unitNamePattern.test(unit);
    const state = movesWithVips ? undefined : unitStates.find((one) => one === word);
    const stopTimeoutMs = parseTimeSpanMs(read('TimeoutStopUSec'));
    const restartsWithoutEnd = (state === 'running' && isRestartEndless(read)) || undefined;
    return isValid ? [{ name, unit, state, stopTimeoutMs, restartsWithoutEnd }] : [];
  });
}

/** True if systemd restarts a failed unit, and its start limit is off, or the pauses alone keep it below that limit. */
function isRestartEndless(read: (property: string) => string): boolean {
  const [burst, interval] = [read('StartLimitBurst'), read('StartLimitIntervalUSec')];
  const pausesMs = Number(burst) * (parseTimeSpanMs(read('RestartUSec')) ?? 0);
  const isEndless = burst === '0' || interval === '0' || pausesMs >= (parseTimeSpanMs(interval) ?? Infinity);
  return isEndless && ['always', 'on-failure'].includes(read('Restart'));
}

const millisecondsPerUnit: Readonly<Record<string, number>> = { ms: 1, s: 1000, min: 60_000, h: 3_600_000 };

/** Parses a time span as systemd prints it, such as `1min 30s`. Returns undefined for `infinity`. */
function parseTimeSpanMs(text: string): number | undefined {
  const parts = text.split(' ');
  const sum = parts.reduce((total, part) => {
    const [, amount, unit = ''] = /^(\d{1,4}(?:\.\d{1,6})?)([a-z]+)$/.exec(part) ?? [];
    return total + Number(amount) * (getOwnProperty(millisecondsPerUnit, unit) ?? Number.NaN);
  }, 0);
  return sum > 0 && parts.length <= 4 ? Math.ceil(sum) : undefined;
}
