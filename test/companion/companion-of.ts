import { type Companion, readCompanion } from '../../src/companion/companion.ts';

/** A kp2pcm.yaml without errors. */
export function companionOf(text: string): Companion {
  const { value, diagnostics } = readCompanion(text, 'kp2pcm.yaml');
  if (!value) throw new Error(JSON.stringify(diagnostics));
  return value;
}
