/** A program that runs the path tests of the edited transitions, or all of them if git shows no such edit. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repository } from '../../build/repository.ts';
import { machines } from '../../paths/machines.ts';
import { hints } from '../../paths/server/shortcut.ts';
import { PathTests, testNameOf } from '../../paths/transition-paths.ts';
import { searchedBranches } from '../../verification/search/searched-branches.ts';
import { findEditedBranches } from '../../verification/verify/safety/edited-branches.ts';
import { baseOfEdit } from '../../verification/verify/safety/spec-edit.ts';

const HINTS = join(repository, '.cache/path-hints.json');

try {
  for (const [name, hint] of JSON.parse(readFileSync(HINTS, 'utf8'))) hints.set(name, hint);
} catch {
  // Hints only save time.
}

// In the order of `searchedBranches`.
const tests = machines.flatMap((machine) => {
  const paths = new PathTests(machine);
  const inOrder = machine.charts.flatMap(({ transitions }) =>
    transitions.toSorted((one, other) => one.number - other.number),
  );
  return inOrder.map((transition) => ({ paths, transition }));
});
const { affected, isEverywhere } = findEditedBranches(repository, searchedBranches);
const isEdit = baseOfEdit(repository) === 'HEAD' && affected.size > 0 && !isEverywhere;
const results = tests
  .filter(
    ({ paths, transition }, number) => paths.isPossible(transition) && (!isEdit || affected.has(number)),
  )
  .map(({ paths, transition }) => {
    try {
      paths.run(transition);
      return { isPassed: true, line: `✓ ${testNameOf(transition)}` };
    } catch (cause) {
      return { isPassed: false, line: `✕ ${testNameOf(transition)}\n    ${(cause as Error).message}` };
    }
  });

const passed = results.filter(({ isPassed }) => isPassed).length;
const subject = `${passed === results.length ? '✓' : '✕'} Path tests of ${isEdit ? 'the edited' : 'all'} transitions`;
console.log(`${subject}: ${passed} of ${results.length} pass.`);
for (const { isPassed, line } of results) if (isEdit || !isPassed) console.log(`  ${line}`);

mkdirSync(dirname(HINTS), { recursive: true });
writeFileSync(HINTS, JSON.stringify([...hints]));
