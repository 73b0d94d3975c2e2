/** A program that searches briefly near the edit, and prints its result as `verify --json` does. */

import { repository } from '../../build/repository.ts';
import { searchedBranches } from '../../verification/search/searched-branches.ts';
import { verdictOfFinding } from '../../verification/verify/edit-verdict.ts';
import { findEditedBranches } from '../../verification/verify/safety/edited-branches.ts';
import { describeCounterexample } from '../../verification/verify/safety/format-safety.ts';
import { prepareSearch, SearchProcess } from '../../verification/verify/safety/search-safety.ts';

const PHASES = 2000;

const edited = findEditedBranches(repository, searchedBranches);
const search = new SearchProcess(await prepareSearch(repository, edited, {}));
// Deriving paths would take as long as the search.
const result = await search.run({ seed: 0, phases: PHASES, near: 'edit' }, () => {}, { paths: new Map() });
search.kill();
if (result === null) throw new Error('The search was interrupted.');

const finding = result.counterexample;
const lines = finding
  ? await describeCounterexample(repository, finding, edited)
  : [`First verdict: a short search of ${PHASES} phases has found no violation.`];
console.log(
  JSON.stringify({ verdict: finding ? verdictOfFinding(finding) : 'searched', text: lines.join('\n') }),
);
