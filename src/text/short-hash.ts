/**
 * Hashes a text to twelve hexadecimal digits. The hash is not cryptographically secure.
 */
export function computeShortHash(text: string): string {
  // The loop computes two 32-bit hashes, FNV-1a and a variant with another multiplier. The result uses 48 of the 64
  // bits.
  let first = 0x811c9dc5;
  let second = 0x01000193;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    first = Math.imul(first ^ code, 0x01000193);
    second = Math.imul(second ^ code, 0x85ebca6b);
  }
  return (toHexadecimal(first ^ (second >>> 15)) + toHexadecimal(second ^ (first >>> 13))).slice(0, 12);
}

function toHexadecimal(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0');
}
