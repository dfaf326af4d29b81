import { getMsPerTimeUnit } from '../text/time-units.ts';
import type { Primitive } from './plan.ts';

/** Returns a function for the longest time, in milliseconds, until a check or service notices a failure or a recovery. */
export function estimateTimeToDetectFailureOrRecovery({
  agent,
  attributes,
  operations,
}: Primitive): (isFailure: boolean) => number {
  // ocf:kp2pcm:track needs no polling for an interface, because kp2pcm-watcher.service reports link changes at once.
  const isWatched = agent === 'ocf:kp2pcm:track' && attributes['interface'] !== undefined;
  const monitor = operations.find(({ name }) => name === 'monitor')?.options['interval'];
  const everyMs = parseDurationMs((isWatched ? '0' : (attributes['interval'] ?? monitor)) ?? '0');
  const {
    fall = '1',
    rise = '1',
    repeat_count: repeatCount = '1',
    repeat_interval: pause = '0',
  } = attributes;
  const repeatMs = (Number(repeatCount) - 1) * Number(pause) * 1000;
  return (isFailure) => everyMs * Number(isFailure ? fall : rise) + repeatMs;
}

/** Converts a Pacemaker duration to milliseconds. A number without a unit means seconds. */
export function parseDurationMs(time: string): number {
  const [, number = '', unit = 's'] = /^(\d+(?:\.\d+)?)([a-z]+)?$/.exec(time) ?? [];
  return Math.floor(Number(number) * getMsPerTimeUnit(unit));
}
