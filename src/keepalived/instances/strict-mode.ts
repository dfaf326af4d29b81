import { takeBack } from '../words/entry-words.ts';
import type { ReadingLog, Setting } from '../words/reading-log.ts';

/** A setting that strict mode decides; for some Keepalived logs this. */
export function strictly<T>(
  given: Setting<T>,
  value: T,
  { strict, log }: { readonly strict: boolean; readonly log: ReadingLog },
  isSaid = false,
): Setting<T> {
  if (!strict || given.value === value) return given;
  if (given.from && isSaid) takeBack(given.from, 'strict mode overrides it', log);
  else if (given.from) log.ignore(given.from, `In strict mode Keepalived uses ${value}.`);
  return { value };
}
