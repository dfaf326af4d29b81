import { reportSettingWithoutEffect } from '../words/entry-words.ts';
import type { ReadingLog, Setting } from '../words/reading-log.ts';

/**
 * Overrides a configured setting with `value` if the instance is in strict mode. The user gets a warning about the
 * override only if Keepalived also logs it.
 */
export function forceValueRequiredByStrictMode<T>(
  setting: Setting<T>,
  value: T,
  { strict, log }: { readonly strict: boolean; readonly log: ReadingLog },
  isLoggedByKeepalived = false,
): Setting<T> {
  if (!strict || setting.value === value) return setting;
  if (setting.from && isLoggedByKeepalived)
    reportSettingWithoutEffect(setting.from, 'strict mode overrides it', log);
  else if (setting.from) log.markDirectiveIgnored(setting.from, `In strict mode Keepalived uses ${value}.`);
  return { value };
}
