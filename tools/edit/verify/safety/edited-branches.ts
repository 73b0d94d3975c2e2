/**
 * Finds the transitions that an edit of the specification can affect. The search is biased towards them, and
 * the verdict lists those that no run took.
 */

import type { Branch } from '../../../../generated/branch.ts';
import { compareCharts, type Transition } from './chart-changes.ts';
import { findSpecEdit, type ProtocolFunction, protocolFunctions } from './spec-edit.ts';
import { testsOfUncoveredFiles } from './uncovered-files.ts';

/** If an edit affects a larger fraction of the transitions, only those that it affects directly count. */
const MAX_AFFECTED_FRACTION = 0.4;

/** Functions of the spec that the search calls directly, outside the core, as the runtime does. */
const calledBySearch = [
  'bootBallot',
  'bootServerState',
  'cannotBeReplaced',
  'claimedIndex',
  'followerMayRest',
  'forcedCluster',
  'formerMembers',
  'goalAfterRequest',
  'hasRecovered',
  'isDroppedAtRest',
  'leaderMayRest',
  'leadershipEndMs',
  'ledTerm',
  'lockEndMs',
  'lossOf',
  'recoveryGoal',
  'rememberDisk',
  'renewalsAreUnconfirmed',
  'requestHasExpired',
  'requestHasTurn',
  'roundIsConfirmed',
  'savedConfigurations',
  'timerLengthMs',
  'timerStretch',
  'withAcknowledged',
];

export interface EditedBranches {
  /**
   * The numbers of the affected branches: those that were edited, run an edited function directly or through
   * others, or take over from a branch whose condition was edited.
   */
  readonly affected: ReadonlySet<number>;
  /** The edited TypeScript files of `spec/`, relative to the root. */
  readonly paths: readonly string[];
  /** The edited files of spec/lemmas/. Empty if the spec had no lemmas before. */
  readonly lemmaFiles: readonly string[];
  /** The functions whose own code was edited. Constants and classes count as functions. */
  readonly functions: ReadonlySet<string>;
  /** The edited functions, and all that call them. */
  readonly reached: ReadonlySet<string>;
  /**
   * What the search never exercises: the paths of edited files that no lemma covers, and the names of other
   * edited functions that only the runtime calls.
   */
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
  const functions = protocolFunctions(root);
  const callers = callersAmong(functions);
  const reached = new Set([...edit.functions].flatMap((name) => [...callers(name)]));
  const { transitions, edited, takingOver } = compareCharts(root, edit, reached);
  const running = (names: ReadonlySet<string>) =>
    transitions.filter((transition) => functionsOf(transition).some((name) => names.has(name)));
  const all = new Set([...edited, ...takingOver, ...running(reached)]);
  const isEverywhere = all.size > MAX_AFFECTED_FRACTION * branches.length;
  const affected = isEverywhere ? [...edited, ...running(edit.functions)] : [...all];
  const numberOf = ({ state, on, position }: Transition) =>
    branches.filter((branch) => branch.state === state && branch.on === on)[position]?.number ?? [];
  const searched = new Set([...calledBySearch, ...transitions.flatMap(functionsOf)]);
  const isSearched = (name: string) => [...callers(name)].some((caller) => searched.has(caller));
  const uncoveredFiles = [...edit.before.keys()].filter((path) => testsOfUncoveredFiles.has(path));
  const isInUncoveredFile = (name: string) =>
    functions.some((one) => one.name === name && uncoveredFiles.includes(one.path));
  return {
    affected: new Set(affected.flatMap(numberOf).sort((one, other) => one - other)),
    paths: [...edit.before.keys()],
    lemmaFiles: edit.lemmaFiles,
    functions: edit.functions,
    reached,
    unsearched: [
      ...uncoveredFiles,
      ...[...edit.functions].filter((name) => !isSearched(name) && !isInUncoveredFile(name)),
    ],
    isCalledOutsideCore: calledBySearch.some((name) => reached.has(name)),
    changesPaths:
      [...edit.before.keys()].some((path) => path.startsWith('spec/machines/')) ||
      transitions.some(({ guards }) => guards.some((name) => reached.has(name))),
  };
}

/** The functions that decide whether and when a transition is taken, and what it does. */
function functionsOf({ state, on, guards, actions }: Transition): readonly string[] {
  // The length of a timer of the lock request chart does not come from timers.ts.
  const isTimed = on.startsWith('after ') && !state.startsWith('lock request:');
  return [...guards, ...actions, ...(isTimed ? ['timerLengthMs', 'timerStretch'] : [])];
}

/** Returns a lookup from a function to itself and all its transitive callers. */
function callersAmong(all: readonly ProtocolFunction[]): (name: string) => ReadonlySet<string> {
  const functions = all.map(({ name, code }) => ({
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
