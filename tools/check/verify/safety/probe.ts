/** Records the outcomes of edited code during a search. edit-probes.ts inserts the calls. */

export const FALSE = 1;
export const TRUE = 2;

/** By the number of the probe: FALSE and TRUE as bits, for the outcomes that have occurred. */
export const outcomes: number[] = [];

const inputs: unknown[] = [];

function record(probe: number, outcome: boolean): void {
  outcomes[probe] = (outcomes[probe] ?? 0) | (outcome ? TRUE : FALSE);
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
  /** Gets the operand of a bound, before `bound` gets the result. */
  input(number: number, value: unknown): unknown {
    inputs[number] = sizeOf(value);
    return value;
  },
  bound(number: number, value: unknown): unknown {
    record(number, sizeOf(value) !== inputs[number]);
    return value;
  },
};

const sizeOf = (value: unknown) => (value as { readonly length?: number } | null)?.length ?? value;
