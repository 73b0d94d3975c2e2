/** Overlapping writes of every kind to one key of a map, checked against "The order of writes" in maps.md. */

import type { SharedMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Program } from './calling-program.ts';

const kinds = ['set', 'compareAndSet', 'update', 'update', 'async'] as const;
const MAX_WRITES = 6;
/** A few of these pauses span a round trip. */
export const BURST_PAUSE_TICKS = 5;

/** The positions in the burst of the writes that have taken effect, from the latest `set` on. */
type Marks = readonly number[];

interface Write {
  readonly kind: (typeof kinds)[number] | 'get';
  /** An update that keeps the value writes nothing, so no conflict corrects a stale read. */
  readonly keepsValue?: boolean;
  /** The value that a `get`, or the last call of an update function, has seen. */
  seen?: Marks;
  hasLost?: boolean;
}

/** The key must be new. A burst in which a call fails is not judged. */
export async function writeBurst(
  program: Program<unknown>,
  map: SharedMap<Marks>,
  key: string,
  random: SeededRandom,
): Promise<void> {
  const writes = Array.from({ length: random.between(2, MAX_WRITES) }, (): Write => {
    const kind = random.pick(kinds);
    return { kind, keepsValue: (kind === 'update' || kind === 'async') && random.chance(0.4) };
  });
  /** The value after the writes so far, unless one is `async`. */
  let expected: Marks | undefined;
  const start = (write: Write, at: number): Promise<unknown> => {
    const [{ kind, keepsValue }, before] = [write, expected];
    const change = (old?: Marks) => {
      write.seen = old ?? [];
      return keepsValue ? old : [...write.seen, at];
    };
    if (kind === 'async')
      return map.update(key, async (old) => {
        if (random.chance(0.3)) await program.sleep(BURST_PAUSE_TICKS);
        return change(old);
      });
    if (!keepsValue) expected = kind === 'set' ? [at] : [...(before ?? []), at];
    if (kind === 'update') return map.update(key, change);
    if (kind === 'set') return map.set(key, [at]);
    return map.compareAndSet(key, before, expected).then((isSet) => (write.hasLost = !isSet));
  };
  // One call for all, because a pause of the process may swap two calls that are due.
  const outcome = await program.call('a burst of writes', async () => {
    const pending: Promise<unknown>[] = [];
    for (const [at, write] of writes.entries()) {
      pending.push(start(write, at));
      // Its error is reported below.
      pending.at(-1)?.catch(() => undefined);
      if (random.chance(0.4)) await program.sleep(BURST_PAUSE_TICKS);
    }
    await Promise.all(pending);
    writes.push({ kind: 'get', seen: (await map.get(key)) ?? [] });
  });
  if (typeof outcome !== 'string' && !areInOrder(writes))
    program.world.fail('order', program.id, `The calls for the key ${key} were ${JSON.stringify(writes)}.`);
}

/** An `async` update takes effect after the earlier writes of other kinds, but later ones may pass it. */
function areInOrder(writes: readonly Write[]): boolean {
  const isAsync = (at: number) => writes[at]?.kind === 'async';
  let latest = -1;
  return writes.every(({ kind, keepsValue, seen, hasLost }, at) => {
    const latestSeen = seen?.findLast((mark) => !isAsync(mark)) ?? -1;
    if (kind === 'async') return latestSeen >= latest;
    if (hasLost)
      return writes.slice(0, at).some((earlier) => earlier.kind === 'async' && !earlier.keepsValue);
    const isInOrder = seen === undefined || (latestSeen === latest && seen.every((mark) => mark < at));
    if (!keepsValue) latest = at;
    return isInOrder;
  });
}
