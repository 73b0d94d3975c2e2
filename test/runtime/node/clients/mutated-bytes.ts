import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

const EXTREME_NUMBERS = [0, -1, 0.5, 2 ** 31, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY];

/** A copy of the bytes with up to three random changes. It may take a part of another input. */
export function mutated(bytes: Uint8Array, others: readonly Uint8Array[], random: SeededRandom): Uint8Array {
  let result = Buffer.from(bytes);
  for (let left = random.pick([0, 1, 1, 1, 2, 3]); left > 0; left -= 1) {
    const at = random.below(result.length + 1);
    const other = random.pick(others);
    const change = random.pick(['bit', 'bit', 'byte', 'byte', 'number', 'cut', 'splice'] as const);
    if (change === 'bit') result[at] = (result[at] ?? 0) ^ (1 << random.below(8));
    else if (change === 'byte') result[at] = random.pick([0, 1, 2, 0x7f, 0xff, random.below(256)]);
    else if (change === 'cut') result = result.subarray(0, at);
    else if (change === 'splice')
      result = Buffer.concat([result.subarray(0, at), other.subarray(random.below(other.length))]);
    else if (at + 8 <= result.length) result.writeDoubleLE(random.pick(EXTREME_NUMBERS), at);
  }
  return result;
}
