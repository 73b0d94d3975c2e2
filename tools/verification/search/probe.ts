/** Records what the code of the spec does during a search. `verify` inserts the calls. */

export const PROBE_MODULE = 'tools/verification/search/probe.ts';

/** The number of one of the two outcomes of a probe. */
export const outcomeOf = (probe: number, isTrue: boolean) => 2 * probe + (isTrue ? 1 : 0);

const latest: number[] = [];
/** Faster than a set. An outcome beyond its end would only be listed repeatedly. */
const isListed = new Uint8Array(1 << 16);
const inputs: unknown[][] = [];

function record(probe: number, isTrue: boolean): void {
  const outcome = outcomeOf(probe, isTrue);
  if (isListed[outcome] === 1) return;
  isListed[outcome] = 1;
  latest.push(outcome);
}

/** The outcomes that have occurred since the last call. */
export function takeOutcomes(): readonly number[] {
  for (const outcome of latest) isListed[outcome] = 0;
  return latest.splice(0);
}

/** Each returns its value unchanged. */
export const probe = {
  expression(number: number, value: unknown): unknown {
    record(number, true);
    return value;
  },
  condition(number: number, value: unknown): unknown {
    record(number, Boolean(value));
    return value;
  },
  /** Gets each operand of a bound, before `bound` gets the result. */
  input(number: number, value: unknown): unknown {
    inputs[number] ??= [];
    inputs[number].push(sizeOf(value));
    return value;
  },
  bound(number: number, value: unknown): unknown {
    record(number, !inputs[number]?.splice(0).includes(sizeOf(value)));
    return value;
  },
};

const sizeOf = (value: unknown) => (value as { readonly length?: number } | null)?.length ?? value;
