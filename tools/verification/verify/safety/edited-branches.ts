/** Finds the transitions that an edit of the specification can affect, for the searches near it. */

import type { Branch } from '../../../../generated/branch.ts';
import { allCharts, type ChartName, chartOf } from '../../search/searched-branches.ts';
import { compareCharts, type Transition } from './chart-changes.ts';
import { findSpecEdit, type ProtocolFunction, protocolFunctions } from './spec-edit.ts';

/** If an edit affects a larger fraction of the transitions, only those that it affects directly count. */
const MAX_AFFECTED_FRACTION = 0.4;

/** Functions of the spec that the search calls directly, outside the core, as the runtime does. */
export const calledBySearch = [
  'awaitedIndex',
  'bootBallot',
  'bootServerState',
  'cannotBeReplaced',
  'cardOf',
  'claimedIndex',
  'copyServerState',
  'followerMayRest',
  'forcedCluster',
  'formerMembers',
  'goalAfterRequest',
  'hasRecovered',
  'isDroppedAtRest',
  'isMajority',
  'leaderMayRest',
  'leadershipEndMs',
  'ledTerm',
  'lockEndMs',
  'lossOf',
  'majorityIndex',
  'recoveryGoal',
  'rememberDisk',
  'renewalsAreUnconfirmed',
  'requestHasExpired',
  'requestHasTurn',
  'roundIsConfirmed',
  'savedConfigurations',
  'campaignBarOf',
  'startDelayMs',
  'startState',
  'takesMessage',
  'timerLengthMs',
  'withAcknowledged',
];

/** The files that only one chart uses. All others count as the server's. */
const ownFiles: readonly (readonly [ChartName, RegExp])[] = [
  ['lock request', /^spec\/((rules|lemmas)\/)?locks\.ts$|^spec\/machines\/lock-request\./],
  ['migration', /^spec\/(rules\/|machines\/)?migration\./],
  ['admission', /^spec\/((rules\/|machines\/)?admission\.|rules\/cards\.)/],
];

export interface EditedBranches {
  /** The charts to search near the edit: all of them, if the edit is unknown or changes the proof. */
  readonly charts: readonly ChartName[];
  /**
   * The numbers of the affected branches: those that were edited, run an edited function directly or through
   * others, take over from a branch whose condition was edited, or handle an edited message.
   */
  readonly affected: ReadonlySet<number>;
  /** True if the edit affects so many branches that `affected` has only those which it affects directly. */
  readonly isEverywhere: boolean;
  /** True if a message is new, or has other fields or tags. */
  readonly editsMessages: boolean;
  /** See `SpecEdit`. */
  readonly lemmaFiles: readonly string[];
  /** The functions whose own code was edited. Constants and classes count as functions. */
  readonly functions: ReadonlySet<string>;
  /**
   * True if every change of behaviour shows in a step of the core. A change does not if the search calls the
   * edited function itself, or if it is one of another chart, of a delay, or a new field.
   */
  readonly isComparable: boolean;
}

export function findEditedBranches(
  root: string,
  branches: readonly Branch[],
  edit = findSpecEdit(root),
): EditedBranches {
  const functions = protocolFunctions(root);
  const callers = callersAmong(functions);
  const reached = new Set([...edit.functions].flatMap((name) => [...callers(name)]));
  const { transitions, edited, takingOver } = compareCharts(root, edit, reached);
  const running = (names: ReadonlySet<string>) =>
    transitions.filter((transition) => functionsOf(transition).some((name) => names.has(name)));
  const direct = [...edited, ...transitions.filter(({ on }) => edit.messages.has(on))];
  const all = new Set([...direct, ...takingOver, ...running(reached)]);
  const isEverywhere = all.size > MAX_AFFECTED_FRACTION * branches.length;
  const affected = isEverywhere ? [...direct, ...running(edit.functions)] : [...all];
  const numberOf = ({ state, on, position }: Transition) =>
    branches.filter((branch) => branch.state === state && branch.on === on)[position]?.number ?? [];
  const paths = functions.filter(({ name }) => reached.has(name)).map(({ path }) => path);
  return {
    charts: edit.lemmaFiles.length > 0 ? allCharts : chartsUsing([...edit.before.keys(), ...paths]),
    affected: new Set(affected.flatMap(numberOf).sort((one, other) => one - other)),
    isEverywhere,
    editsMessages: edit.messages.size > 0,
    lemmaFiles: edit.lemmaFiles,
    functions: edit.functions,
    isComparable:
      !calledBySearch.some((name) => reached.has(name)) &&
      [...all].every(isOfServer) &&
      ![...edited].some(isTimed) &&
      !['spec/messages.ts', 'spec/followers.ts'].some((path) => edit.before.has(path)),
  };
}

function chartsUsing(paths: readonly string[]): readonly ChartName[] {
  const charts = paths.map((path) => ownFiles.find(([, pattern]) => pattern.test(path))?.[0] ?? 'server');
  return allCharts.filter((chart) => charts.length === 0 || charts.includes(chart));
}

const isOfServer = (transition: Transition) => chartOf(transition) === 'server';
const isTimed = ({ on }: Transition) => on.startsWith('after ');

/** The functions that decide whether and when a transition is taken, and what it does. */
function functionsOf(transition: Transition): readonly string[] {
  // Only the lengths of the server's timers come from timers.ts.
  const timing = isTimed(transition) && isOfServer(transition) ? ['timerLengthMs'] : [];
  return [...transition.guards, ...transition.actions, ...timing];
}

/** Returns a lookup from a function to itself and all its transitive callers. */
export function callersAmong(all: readonly ProtocolFunction[]): (name: string) => ReadonlySet<string> {
  const users = new Map(all.map(({ name }) => [name, new Set<string>()]));
  for (const { name, code } of all) for (const word of code.match(/\w+/g) ?? []) users.get(word)?.add(name);
  return (called) => {
    const found = new Set([called]);
    for (const name of found) for (const user of users.get(name) ?? []) found.add(user);
    return found;
  };
}
