import type { TranslateInput, Translation } from '../src/pipeline/input-and-result.ts';
import { translateAndDeferAdvice } from '../src/pipeline/run-stages.ts';
import type { Advice } from '../src/plan/advice.ts';

/** Translates as the product does, but searches for the advice only if a test reads it. That saves a third of the time. */
export function translate(input: TranslateInput): Translation {
  const [translation, findAdvice] = translateAndDeferAdvice(input);
  if (!translation.plan) return translation;
  let found: readonly [Advice | undefined] | undefined;
  const get = (): Advice | undefined => {
    found ??= [findAdvice?.()];
    return found[0];
  };
  return {
    ...translation,
    plan: Object.defineProperty({ ...translation.plan }, 'advice', { enumerable: true, get }),
  };
}
