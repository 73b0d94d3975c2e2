/**
 * Finds the transitions that an edit of the specification can affect. The search is biased towards them, and
 * the verdict lists those that no run took.
 */

import type { Branch } from '../../../../generated/branch.ts';
import { allRulesOf, rulesOf } from './rules-of-branch.ts';
import { findSpecEdit, protocolFunctions, type SpecEdit } from './spec-edit.ts';

/** If an edit affects a larger fraction of the transitions, biasing the search is pointless. */
const MAX_AFFECTED_FRACTION = 0.4;

/** Functions of the spec that the search calls directly, outside the core, as the runtime does. */
const calledBySearch = [
  'bootServerState',
  'cannotBeReplaced',
  'claimedIndex',
  'leadershipEndMs',
  'ledTerm',
  'lockEndMs',
  'requestHasExpired',
  'roundIsConfirmed',
  'timerLengthMs',
];

export interface EditedBranches {
  /**
   * The numbers of the affected branches: those that were edited, handle a new event, or run a rule that was
   * edited or calls an edited function. Empty if more than `MAX_AFFECTED_FRACTION` are affected.
   */
  readonly affected: ReadonlySet<number>;
  /** The functions whose own code was edited. */
  readonly functions: ReadonlySet<string>;
  /** Edited functions that only the runtime calls, so the search never exercises them. */
  readonly unsearched: readonly string[];
  /**
   * True if the search reaches an edited function from outside the core. Comparing the steps of the old and
   * the new core can then miss a change.
   */
  readonly isCalledOutsideCore: boolean;
  /**
   * True if a chart, an event or a guard was edited, so the path tests may no longer cover every transition.
   */
  readonly changesPaths: boolean;
}

export function findEditedBranches(root: string, branches: readonly Branch[]): EditedBranches {
  const edit = findSpecEdit(root);
  const callers = callersIn(root);
  const withCallers = new Set([...edit.functions].flatMap((name) => [...callers(name)]));
  const affected = branches.filter((branch) => isAffected(branch, edit, withCallers));
  const isEverywhere = affected.length > MAX_AFFECTED_FRACTION * branches.length;
  const searched = new Set([...calledBySearch, ...branches.flatMap(allRulesOf)]);
  const beside = new Set(calledBySearch);
  const isCalledBy = (names: ReadonlySet<string>) => (name: string) =>
    [...callers(name)].some((one) => names.has(one));
  return {
    affected: new Set(isEverywhere ? [] : affected.map(({ number }) => number)),
    functions: edit.functions,
    unsearched: [...edit.functions].filter((name) => !isCalledBy(searched)(name)),
    isCalledOutsideCore: [...edit.functions].some(isCalledBy(beside)),
    changesPaths:
      edit.events.size > 0 ||
      edit.namesInCharts.size > 0 ||
      branches.some(({ guard }) => guard?.match(/\w+/g)?.some((name) => withCallers.has(name))),
  };
}

function isAffected(branch: Branch, edit: SpecEdit, functions: ReadonlySet<string>): boolean {
  if (edit.events.has(branch.on) || allRulesOf(branch).some((name) => functions.has(name))) return true;
  const isOnlyInCharts = edit.functions.size === 0 && edit.events.size === 0;
  const used = rulesOf(branch);
  return isOnlyInCharts && used.length > 0 && used.every((name) => edit.namesInCharts.has(name));
}

/** Returns a lookup from a function to itself and all its transitive callers. */
function callersIn(root: string): (name: string) => ReadonlySet<string> {
  const functions = protocolFunctions(root).map(({ name, code }) => ({
    name,
    words: new Set(code.match(/\w+/g)),
  }));
  return (changed) => {
    const found = new Set([changed]);
    for (let count = 0; count !== found.size; ) {
      count = found.size;
      for (const { name, words } of functions)
        if (!found.has(name) && [...found].some((one) => words.has(one))) found.add(name);
    }
    return found;
  };
}
