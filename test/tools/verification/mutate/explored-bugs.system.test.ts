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

const root = join(import.meta.dirname, '../../../..');

async function explorerWith(id: string): Promise<typeof explore> {
  const bug = namedBugs.find((each) => each.id === id) as KnownBug;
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

test.each([
  ['B42', 'a leader counts its own copy before it is durable (§5.3)', replacement, /^I8: /],
  ['B57', 'a membership change starts before the last one has ended (§6)', twoChanges, /^I\d+: /],
  ['B58', 'one half of a joint configuration decides alone (§6)', replacement, /^I\d+: /],
  ['B63', 'a restarted server ignores the configurations in its log (§6)', replacement, /^I\d+: /],
  ['B65', 'votes and copies are counted with different configurations (§6)', replacement, /^I\d+: /],
  ['B73', 'members are replaced without a joint configuration (§6)', replacement, /^I\d+: /],
  ['B76', 'an old snapshot is installed (§7)', newcomer, /^I\d+: /],
  ['B78', 'a snapshot chunk is accepted at any offset (§7)', newcomer, /A piece at \d came after/],
])('the explorer finds %s: %s', async (id, _name, { bounds, maxStates }, message) => {
  const edited = await explorerWith(id);

  const violation = edited(bounds, { maxStates }).counterexample?.violation;

  expect(`${violation?.id}: ${violation?.seen}`).toMatch(message);
});
