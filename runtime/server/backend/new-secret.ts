/** The random part of the key that signs auth tokens. */

import { randomBytes } from 'node:crypto';

export const SECRET_BYTES = 32;

export function newSecret(): Uint8Array {
  return randomBytes(SECRET_BYTES);
}
