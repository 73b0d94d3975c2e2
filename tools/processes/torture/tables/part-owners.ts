/** Finds parts that answer for the same places at the same moment. */

import type { SharedStore } from '../../../../runtime/shared/shared-store.ts';
import { readState, stateIn } from '../../../../runtime/tables/part-state.ts';

/**
 * The first place that two of the parts answer for, if there is one. Each part is read twice. A part that has
 * not changed between the readings had its places all the time, and the number of the handover in the state
 * never returns.
 */
export async function sharedPlace(stores: readonly SharedStore[]): Promise<string | null> {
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
