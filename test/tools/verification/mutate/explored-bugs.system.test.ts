/** The explorer finds known bugs of real implementations, in membership changes and in snapshots. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { namedBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { loadEdited } from '../../../../tools/verification/bugs/edited-modules.ts';
import { type KnownBug, textsWith } from '../../../../tools/verification/bugs/known-bug.ts';
import { touchesChart, withGenerated } from '../../../../tools/verification/bugs/regenerate.ts';
import type { explore } from '../../../../tools/verification/explore/explore-cluster.ts';
import { presets } from '../../../../tools/verification/explore/presets.ts';
import { sampleOf } from '../../../setup/tier.ts';

const root = join(import.meta.dirname, '../../../..');

async function explorerWith(bug: KnownBug): Promise<typeof explore> {
  const texts = textsWith(bug, (path) => readFileSync(join(root, path), 'utf8'));
  const overlay = touchesChart(texts) ? await withGenerated(texts) : texts;
  const loaded = await loadEdited(overlay, ['tools/verification/explore/explore-cluster.ts']);
  return (loaded as { readonly explore: typeof explore }).explore;
}

const replacement = { bounds: presets.replacement.bounds, maxStates: 10_000 };
const newcomer = { bounds: presets.newcomer.bounds, maxStates: 40_000 };
/** Two membership changes in a row. A server votes on the second without having received the first. */
const twoChanges = {
  bounds: { ...presets.replacement.bounds, servers: 3, elections: 2, changes: 2 },
  maxStates: 20_000,
};

const limits = { replacement, newcomer, twoChanges };
const explored = namedBugs.flatMap((bug) =>
  bug.exploration ? [[bug.name, bug, bug.exploration] as const] : [],
);

test.each(sampleOf(explored, { oneIn: 4 }))('the explorer finds that %s', async (_name, bug, exploration) => {
  const { bounds, maxStates } = limits[exploration.bounds];
  const edited = await explorerWith(bug);

  const violation = edited(bounds, { maxStates }).counterexample?.violation;

  expect(`${violation?.id}: ${violation?.seen}`).toMatch(exploration.violation);
});
