/** Hashes the store in chunks of a few milliseconds each. */

import { byteString } from '../../../../store/byte-string.ts';
import type { HashRequest } from '../../../../store/requests.ts';
import type { HashResult } from '../../../../store/results.ts';

const fromTheStart = byteString(new Uint8Array(0));

/**
 * Calls `pause` between chunks, and starts over if the store is compacted meanwhile. Errors of `ask`
 * propagate.
 *
 * @param revision 0 for the current revision.
 */
export async function hashInChunks(
  revision: number,
  ask: (page: HashRequest) => Promise<HashResult>,
  pause: () => Promise<void>,
): Promise<HashResult> {
  const first = { kind: 'hash', revision, from: fromTheStart, seed: 0 } as const;
  for (;;) {
    let result = await ask(first);
    const { hashRevision, compactRevision } = result;
    while (result.next !== '' && result.compactRevision === compactRevision) {
      await pause();
      result = await ask({ ...first, revision: hashRevision, from: result.next, seed: result.hash });
    }
    if (result.compactRevision === compactRevision) return result;
  }
}
