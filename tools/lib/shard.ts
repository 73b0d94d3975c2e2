/** `--shard I/N` divides the seeds of a long search among N machines. */

import { InvalidArgumentError, Option } from 'commander';

export interface Shard {
  /** From 1 to `count`. */
  readonly number: number;
  readonly count: number;
}

export const ONLY_SHARD: Shard = { number: 1, count: 1 };

/** `items` says what is divided. */
export const shardOption = (items: string) =>
  new Option('--shard <I/N>', `divide ${items} among N machines, and run share I, from 1 to N`).argParser(
    (text): Shard => {
      const [number = 0, count = 0] = /^(\d{1,9})\/(\d{1,9})$/.exec(text)?.slice(1).map(Number) ?? [];
      if (number >= 1 && number <= count) return { number, count };
      throw new InvalidArgumentError('It takes I/N with I from 1 to N, such as 1/4.');
    },
  );

/** This shard's share of the numbers from 0 to `total`, exclusive. `total` may be infinite. */
export function* shareOf(total: number, { number, count }: Shard): Generator<number, void> {
  for (let index = number - 1; index < total; index += count) yield index;
}

/** A shard without work would pass, although it has checked nothing. `flag` is the one that sets `total`. */
export function checkShare(total: number, { number, count }: Shard, flag: string): void {
  if (count > 1 && number > total)
    throw new Error(`Shard ${number}/${count} has nothing to run. Raise ${flag}, or use fewer shards.`);
}
