/** A fuzz target: a decoder, valid inputs, and a property that must hold for every input. */

/** The result for an input. An exception is a finding. */
export type Verdict = 'accepted' | 'refused';

export interface FuzzTarget {
  readonly name: string;
  /** The property that must hold for every input. */
  readonly promise: string;
  /**
   * Valid encodings from the production code. Each must be accepted; otherwise the inputs mutated from it
   * would not get past the decoder's first check.
   */
  readonly seeds: () => readonly Uint8Array[] | Promise<readonly Uint8Array[]>;
  /**
   * Recomputes lengths and checksums in place, so that a mutated input reaches the code after those checks.
   * Applied to half of the inputs.
   */
  readonly fixChecksums?: (input: Uint8Array) => void;
  /** Throws if the property is violated. It may change the input, which is a copy. */
  readonly check: (input: Uint8Array) => Verdict | Promise<Verdict>;
  /** Set only for a canary (a target with an injected bug): the kind of finding that fuzzing must produce. */
  readonly canary?: FindingKind;
}

/**
 * `broken`: the property is violated. `hang`: the check does not terminate. `memory`: it allocates too much.
 */
export type FindingKind = 'broken' | 'hang' | 'memory';

/** The decoder returned a value, but violated its property. */
export class BrokenPromise extends Error {
  override readonly name = 'BrokenPromise';
}

export function mustHold(holds: boolean, otherwise: string): asserts holds {
  if (!holds) throw new BrokenPromise(otherwise);
}

export function mustEqualBytes(one: Uint8Array, other: Uint8Array, otherwise: string): void {
  mustHold(Buffer.compare(one, other) === 0, otherwise);
}
