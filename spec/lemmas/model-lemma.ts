/** Lemmas about the parts of the spec that run outside the server's chart. Each has a model of its own. */

import type { Guarantee, Lemma } from './lemma.ts';

export interface ModelLemma<View> extends Lemma {
  /** Runs after every step of the model. Returns a description of how the lemma is broken, or null. */
  readonly checkModel: (view: View) => string | null;
}

export interface ModelGuarantee<View> extends Guarantee {
  readonly lemmas: readonly ModelLemma<View>[];
}
