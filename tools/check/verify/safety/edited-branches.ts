/**
 * Finds the transitions that an edit of the specification can affect. The search is biased towards them, and
 * the verdict lists those that no run took.
 */

import type { Branch } from '../../../../generated/branch.ts';
import { allCharts, type ChartName, chartOf } from '../../search/searched-branches.ts';
import { compareCharts, type Transition } from './chart-changes.ts';
import {
  findSpecEdit,
  type ProtocolFunction,
  protocolFunctions,
  type SpecEdit,
  textOf,
} from './spec-edit.ts';
import { testsOfUncoveredFiles } from './uncovered-files.ts';

/** If an edit affects a larger fraction of the transitions, only those that it affects directly count. */
const MAX_AFFECTED_FRACTION = 0.4;

/** Functions of the spec that the search calls directly, outside the core, as the runtime does. */
const calledBySearch = [
  'awaitedIndex',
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
  'timerLengthMs',
  'withAcknowledged',
];

/** The files that only one chart uses. All others count as the server's. */
const ownFiles: readonly (readonly [ChartName, RegExp])[] = [
  ['lock request', /^spec\/((rules|lemmas)\/)?locks\.ts$|^spec\/machines\/lock-request\./],
  ['migration', /^spec\/(rules\/|machines\/)?migration\./],
];

export interface EditedBranches {
  /** The charts whose checkers must run: all of them, if the edit is unknown or changes the proof. */
  readonly charts: readonly ChartName[];
  /**
   * The numbers of the affected branches: those that were edited, run an edited function directly or through
   * others, or take over from a branch whose condition was edited.
   */
  readonly affected: ReadonlySet<number>;
  /** The branches that were edited in a chart. Those that were edited in the same way form a group. */
  readonly editedGroups: readonly (readonly number[])[];
  /** The guards that only new events use. Where one is false, the server behaves as before the edit. */
  readonly guardsOfNewEvents: ReadonlySet<string>;
  /** The limits of fields, such as `@maxBytes`, that were changed or removed. The search encodes nothing. */
  readonly editedLimits: readonly string[];
  /** See `SpecEdit`. */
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
   * True if every change of behaviour shows in a step of the core. A change does not if the search calls the
   * edited function itself, or if it is one of another chart, of a delay, or a new field.
   */
  readonly isComparable: boolean;
  /**
   * True if a chart, an event or a guard was edited, so the path tests may no longer cover every transition.
   */
  readonly changesPaths: boolean;
}

export function findEditedBranches(
  root: string,
  branches: readonly Branch[],
  edit = findSpecEdit(root),
): EditedBranches {
  const functions = protocolFunctions(root);
  const callers = callersAmong(functions);
  const reached = new Set([...edit.functions].flatMap((name) => [...callers(name)]));
  const { transitions, edited, takingOver, newEvents } = compareCharts(root, edit, reached);
  const running = (names: ReadonlySet<string>) =>
    transitions.filter((transition) => functionsOf(transition).some((name) => names.has(name)));
  const all = new Set([...edited.keys(), ...takingOver, ...running(reached)]);
  const isEverywhere = all.size > MAX_AFFECTED_FRACTION * branches.length;
  const affected = isEverywhere ? [...edited.keys(), ...running(edit.functions)] : [...all];
  const numberOf = ({ state, on, position }: Transition) =>
    branches.filter((branch) => branch.state === state && branch.on === on)[position]?.number ?? [];
  const searched = new Set([...calledBySearch, ...transitions.flatMap(functionsOf)]);
  const isSearched = (name: string) => [...callers(name)].some((caller) => searched.has(caller));
  const uncoveredFiles = [...edit.before.keys()].filter((path) => testsOfUncoveredFiles.has(path));
  const isInUncoveredFile = (name: string) =>
    functions.some((one) => one.name === name && uncoveredFiles.includes(one.path));
  const guardsOf = (isNew: boolean) =>
    transitions.flatMap(({ on, guards }) => (newEvents.has(on) === isNew ? guards : []));
  const otherGuards = new Set(guardsOf(false));
  const paths = functions.filter(({ name }) => reached.has(name)).map(({ path }) => path);
  return {
    charts: edit.lemmaFiles.length > 0 ? allCharts : chartsUsing([...edit.before.keys(), ...paths]),
    affected: new Set(affected.flatMap(numberOf).sort((one, other) => one - other)),
    editedGroups: [...new Set(edited.values())].map((change) =>
      [...edited].flatMap(([transition, own]) => (own === change ? numberOf(transition) : [])),
    ),
    guardsOfNewEvents: new Set(guardsOf(true).filter((guard) => !otherGuards.has(guard))),
    editedLimits: editedLimits(root, edit),
    lemmaFiles: edit.lemmaFiles,
    functions: edit.functions,
    reached,
    unsearched: [
      ...uncoveredFiles,
      ...[...edit.functions].filter((name) => !isSearched(name) && !isInUncoveredFile(name)),
    ],
    isComparable:
      !calledBySearch.some((name) => reached.has(name)) &&
      [...all].every(isOfServer) &&
      ![...edited.keys()].some(isTimed) &&
      !['spec/messages.ts', 'spec/followers.ts'].some((path) => edit.before.has(path)),
    changesPaths:
      [...edit.before.keys()].some((path) => path.startsWith('spec/machines/')) ||
      transitions.some(({ guards }) => guards.some((name) => reached.has(name))),
  };
}

function chartsUsing(paths: readonly string[]): readonly ChartName[] {
  const charts = paths.map((path) => ownFiles.find(([, pattern]) => pattern.test(path))?.[0] ?? 'server');
  return allCharts.filter((chart) => charts.length === 0 || charts.includes(chart));
}

const isOfServer = (transition: Transition) => chartOf(transition) === 'server';
const isTimed = ({ on }: Transition) => on.startsWith('after ');

function editedLimits(root: string, { before }: SpecEdit): readonly string[] {
  const limitsIn = (text: string | null) => text?.match(/@(max|min)\w+ \d+/g) ?? [];
  const kept = [...before.keys()].flatMap((path) => limitsIn(textOf(root, path)));
  const edited: string[] = [];
  for (const [path, text] of before)
    for (const limit of limitsIn(text))
      if (kept.includes(limit)) kept.splice(kept.indexOf(limit), 1);
      else edited.push(`${path}: the limit \`${limit}\` was edited, but the search does not apply it`);
  return edited;
}

/** The functions that decide whether and when a transition is taken, and what it does. */
function functionsOf(transition: Transition): readonly string[] {
  // Only the lengths of the server's timers come from timers.ts.
  const timing = isTimed(transition) && isOfServer(transition) ? ['timerLengthMs'] : [];
  return [...transition.guards, ...transition.actions, ...timing];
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
