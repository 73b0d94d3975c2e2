/**
 * The secret first segment of the inspector's URLs. The web app uses relative URLs, so it needs no code for
 * it. A cookie would also be sent to every other port of this machine.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';

export const newSecretPath = (): string => `/token-${randomBytes(16).toString('hex')}`;

/** Returns the rest of the URL, or null if it does not begin with `secretPath`. */
export function urlBelow(secretPath: string, url: string): string | null {
  const [expected, given] = [Buffer.from(secretPath), Buffer.from(url.slice(0, secretPath.length))];
  const matches = given.length === expected.length && timingSafeEqual(given, expected);
  return matches ? url.slice(secretPath.length) : null;
}
