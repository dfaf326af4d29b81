// In the bundled command, this module replaces @noble/hashes/sha2.js, because Node's SHA-256 is six times faster.
import { createHash } from 'node:crypto';

export const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();
