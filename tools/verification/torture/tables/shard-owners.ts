/** Detects shards that own overlapping key ranges at the same time. */

import type { SharedStore } from '../../../../runtime/member/shared-store.ts';
import { readState, stateIn } from '../../../../runtime/tables/shard-state.ts';

/**
 * Returns the first shard key that two shards own, or null. Each shard is read twice. Epochs never repeat, so
 * a shard with the same epoch in both reads owned its range for the whole time in between.
 */
export async function doublyOwnedKey(stores: readonly SharedStore[]): Promise<string | null> {
  const read = () => Promise.all(stores.map(async (store) => stateIn(await store.read(readState))));
  const [before, after] = [await read(), await read()];
  const owners = after
    .flatMap((state, at) => (state?.handover === before[at]?.handover ? (state?.places ?? []) : []))
    .sort((one, other) => (one.start < other.start ? -1 : 1));
  const second = owners.find(({ start }, at) => {
    const previous = owners[at - 1];
    return previous !== undefined && (previous.end === null || start < previous.end);
  });
  return second === undefined ? null : second.start;
}
