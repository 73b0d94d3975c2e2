/** The edits that the self-check plants in the specification, and the verdict expected for each. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OUTSIDE_MODEL } from '../../../../spec/proof/refinement.ts';
import { repository } from '../../../build/repository.ts';
import { namedBugs } from '../../bugs/all-bugs.ts';
import type { Overlay } from '../../bugs/bundle.ts';
import { changesOf, type KnownBug, textsWith } from '../../bugs/known-bug.ts';
import { touchesChart, withGenerated } from '../../bugs/regenerate.ts';
import type { SpecCopy } from '../../bugs/spec-copy.ts';
import { readVariants, staleNotice, type Variant } from '../../bugs/variants.ts';
import type { Severity } from '../../search/finding.ts';

export interface PlantedEdit {
  /** The id of a named bug, or the name of a variant, such as 'exercises/forget-vote'. */
  readonly id: string;
  readonly name: string;
  readonly verdict: Variant['verdict'];
  /** Why the search cannot detect the edit. */
  readonly reason?: string | undefined;
  /** Why the edit cannot be planted in the present spec, or null. */
  readonly staleNotice?: () => string | null;
  /** Applies the edit to the copy. Returns the changed files, including regenerated ones. */
  readonly plant: (copy: SpecCopy) => Promise<Overlay>;
}

/** True if the finding of a search matches the expected verdict. For an unsafe edit, any finding does. */
export function isExpected(
  verdict: PlantedEdit['verdict'],
  severity: Severity | null,
  id: string | null,
): boolean {
  if (verdict === 'safe, but outside the proof') return id === OUTSIDE_MODEL;
  if (verdict === 'safe, but different') return severity === null;
  return verdict === 'stuck' ? severity === 'liveness' : severity !== null;
}

const changesSpec = (bug: KnownBug) => changesOf(bug).every(({ path }) => path.startsWith('spec/'));

/**
 * Named bugs outside spec/. They cannot be planted, because the search runs a model of the runtime instead of
 * the code that these bugs change.
 */
export const otherBugs: readonly KnownBug[] = namedBugs.filter((bug) => !changesSpec(bug));

const unedited: PlantedEdit = {
  id: 'unedited',
  name: 'specification',
  verdict: 'safe, but different',
  plant: async () => ({}),
};

const plantedVariant = (variant: Variant): PlantedEdit => ({
  id: variant.name,
  name: `(${variant.verdict})`,
  verdict: variant.verdict,
  staleNotice: () => staleNotice(variant),
  plant: (copy) => withGenerated(copy.apply(variant.patch)),
});

export const plantedBug = (bug: KnownBug): PlantedEdit => ({
  id: bug.id,
  name: bug.name,
  verdict: 'unsafe',
  reason: bug.hiddenFromSearch,
  plant: async (copy) => {
    const sources = textsWith(bug, (path) => readFileSync(join(repository, path), 'utf8'));
    copy.write(sources);
    return touchesChart(sources) ? withGenerated(sources) : sources;
  },
});

export const plantedEdits: readonly PlantedEdit[] = [
  unedited,
  ...readVariants().map(plantedVariant),
  ...namedBugs.filter(changesSpec).map(plantedBug),
];
