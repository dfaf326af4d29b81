import { reportSettingWithoutEffect } from '../words/entry-words.ts';
import type { ReadingLog, Setting } from '../words/reading-log.ts';

/**
 * Overrides a configured setting with `value` if the instance is in strict mode. The user gets a warning about the
 * override only if Keepalived also logs it.
 */
export function overrideSettingInStrictMode<T>(
  given: Setting<T>,
  value: T,
  { strict, log }: { readonly strict: boolean; readonly log: ReadingLog },
  isSaid = false,
): Setting<T> {
  if (!strict || given.value === value) return given;
  if (given.from && isSaid) reportSettingWithoutEffect(given.from, 'strict mode overrides it', log);
  else if (given.from) log.markDirectiveIgnored(given.from, `In strict mode Keepalived uses ${value}.`);
  return { value };
}
