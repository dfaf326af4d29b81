import { splitAtSecrets } from '../../src/keepalived/masking/secrets-in-code.ts';

/** Masks the secrets that the text itself shows, without what other files say about its variables and words. */
export function maskText(text: string, mask: string): string {
  return splitAtSecrets(text, { variables: new Set(), values: new Set() })
    .map((piece, index) => (index % 2 === 0 ? piece : mask))
    .join('');
}
