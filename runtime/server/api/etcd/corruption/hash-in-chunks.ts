/** Hashes the store in chunks of a few milliseconds each. */
import type { HashAnswer } from '../../../../store/answers.ts';
import { byteString } from '../../../../store/byte-string.ts';
import type { HashRequest } from '../../../../store/requests.ts';

const fromTheStart = byteString(new Uint8Array(0));

/**
 * Calls `pause` between chunks, and starts over if the store is compacted meanwhile. Errors of `ask`
 * propagate.
 *
 * @param revision 0 for the current revision.
 */
export async function hashInChunks(
  revision: number,
  ask: (part: HashRequest) => Promise<HashAnswer>,
  pause: () => Promise<void>,
): Promise<HashAnswer> {
  const first = { kind: 'hash', revision, from: fromTheStart, seed: 0 } as const;
  for (;;) {
    let answer = await ask(first);
    const { hashRevision, compactRevision } = answer;
    while (answer.next !== '' && answer.compactRevision === compactRevision) {
      await pause();
      answer = await ask({ ...first, revision: hashRevision, from: answer.next, seed: answer.hash });
    }
    if (answer.compactRevision === compactRevision) return answer;
  }
}
