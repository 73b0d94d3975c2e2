/** The ids by which servers recognize their own cluster, on the wire and on disk. */

import { createHash } from 'node:crypto';
import { isWellFormedText } from '../../../generated/messages/utf8.ts';
import { InvalidOptionsError } from '../../base/errors.ts';

const MAX_TOKEN_LENGTH = 64;
const DIGEST_LENGTH = 16;

/**
 * Validates the cluster token and returns it as the cluster id. The id is not derived from the members,
 * because it must stay the same when they change. Throws InvalidOptionsError.
 */
export function clusterIdOf(token: string): string {
  if (typeof token !== 'string') {
    throw new InvalidOptionsError(
      `Cannot use ${String(token)} as the token of a cluster: it is not a string. Choose a string of 1 to ` +
        `${MAX_TOKEN_LENGTH} characters, the same on every server.`,
    );
  }
  if (token.length < 1 || token.length > MAX_TOKEN_LENGTH) {
    throw new InvalidOptionsError(
      `Cannot use "${token}" as the token of a cluster: it has ${token.length} characters. Use ` +
        `1 to ${MAX_TOKEN_LENGTH} characters.`,
    );
  }
  if (isWellFormedText(token)) return token;
  throw new InvalidOptionsError(
    `Cannot use ${JSON.stringify(token)} as the token of a cluster: it has a lone surrogate, ` +
      'which cannot be encoded as UTF-8. Choose another token.',
  );
}

/**
 * A digest of the initial voters. Servers that were bootstrapped with different lists reject each other,
 * because the voters of each list could elect a leader of their own (split brain).
 */
export function initialVotersId(names: readonly string[]): string {
  const sorted = JSON.stringify([...names].sort());
  return createHash('sha256').update(sorted).digest('hex').slice(0, DIGEST_LENGTH);
}

/** The digest by which a node's cluster is known. Empty on a joiner. A forced cluster gets a new one. */
export function foundersOf(
  { id, initialVoters }: { readonly id: string; readonly initialVoters: readonly string[] },
  forced: { readonly name: string } | null,
): string {
  const names = forced === null ? initialVoters : [id, forced.name];
  return names.length === 0 ? '' : initialVotersId(names);
}
