/** The layers of checks that a mutant runs through, cheapest first, and their verdicts. */

import type { Mutant } from './mutant.ts';

/**
 * These names appear in the output of `--json`. The layer `sentences` runs the tests in test/spec/paper and
 * test/spec/scenarios.
 */
export const layers = ['generator', 'types', 'sentences'] as const;

export type Layer = (typeof layers)[number];

export const titleOf = (layer: Layer) => (layer === 'sentences' ? 'tests' : layer);

export interface LayerVerdict {
  readonly layer: Layer;
  /**
   * 'refused': the mutant does not compile, and does not count. 'hung': a timeout, which counts as killed.
   */
  readonly outcome: 'killed' | 'passed' | 'refused' | 'hung';
  readonly ms: number;
  /** The failed test, or the error of the generator or compiler. Empty if the mutant passed. */
  readonly message: string;
  /** The file of the failed test. */
  readonly file?: string;
}

export interface Judged {
  readonly mutant: Mutant;
  readonly verdicts: readonly LayerVerdict[];
  /** The verdict of the layer that killed the mutant. */
  readonly killer: LayerVerdict | null;
  /** True if the mutant does not compile. It does not count in the score. */
  readonly isRefused: boolean;
}

export function judged(mutant: Mutant, verdicts: readonly LayerVerdict[]): Judged {
  const killer = verdicts.find(({ outcome }) => outcome === 'killed' || outcome === 'hung') ?? null;
  return { mutant, verdicts, killer, isRefused: verdicts.some(({ outcome }) => outcome === 'refused') };
}
