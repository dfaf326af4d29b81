import { type Companion, readCompanion } from '../../src/companion/companion.ts';

/** Parses the text of a kp2pcm.yaml that is expected to have no errors. */
export function parseCompanion(text: string): Companion {
  const { value, diagnostics } = readCompanion(text, 'kp2pcm.yaml');
  if (!value) throw new Error(JSON.stringify(diagnostics));
  return value;
}
