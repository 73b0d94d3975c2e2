/** `npm run explore -- --random SECONDS`: random runs instead of all runs within bounds. */

import type { Branch } from '../../../generated/branch.ts';
import { generatedCore } from '../../../runtime/raft/server-core.ts';

import { within } from '../search/cpu-budget.ts';
import { recordRun } from '../search/record-run.ts';
import { search } from '../search/search.ts';
import { nameOfBranch, searchedBranches } from '../search/searched-branches.ts';

/**
 * Why a search of the unedited protocol never takes some transitions. The first matching reason is reported.
 */
const reasons: readonly (readonly [reason: string, fits: (branch: Branch) => boolean])[] = [
  [
    'it halts a server that detects a safety violation',
    ({ actions }) => actions.some((name) => name.startsWith('halt')),
  ],
  [
    'it ignores a late report about a snapshot, and reports are never late here',
    ({ on }) => /^Snapshot/.test(on),
  ],
  ['the target of a transfer already knows the term of its leader', ({ on }) => on === 'TimeoutNowRequest'],
  [
    'the report cannot arrive in this state',
    ({ state, actions }) => state.endsWith(':') && state !== 'follower:' && actions.length === 0,
  ],
];

export interface RandomRuns {
  /** The lines to print. */
  readonly text: readonly string[];
  /** The trace of the counterexample; null if no violation was found. */
  readonly trace: readonly string[] | null;
}

/** Searches for `seconds` of CPU time. */
export function exploreAtRandom(seconds: number, seed: number): RandomRuns {
  const { finding, phases, branches } = search({ core: generatedCore, seed, mayContinue: within(seconds) });
  const counts = `${phases.toLocaleString('en')} phases, ${branches.size} of ${searchedBranches.length} transitions taken`;
  if (finding !== null) {
    const { id, name, server, seen } = finding.violation;
    if (finding.kind === 'model')
      return { text: [counts, `VIOLATED: ${id} (${name}): ${seen}`, ...finding.story], trace: [] };
    const { lines, branches: steps } = recordRun(finding, generatedCore);
    const text = `VIOLATED after ${steps.length} steps: ${id} (${name}) on ${server}: ${seen}`;
    return { text: [counts, text], trace: lines };
  }
  const missed = searchedBranches.filter(({ number }) => !branches.has(number));
  return { text: ['No violation was found.', `${counts}. Not taken:`, ...missed.map(lineOf)], trace: null };
}

function lineOf(branch: Branch): string {
  const reason = reasons.find(([, fits]) => fits(branch))?.[0] ?? 'rare';
  return `  ${nameOfBranch(branch)}: ${reason}`;
}
