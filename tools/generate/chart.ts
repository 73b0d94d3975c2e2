/** The model of a machine that the checks and emitters use, with numbered branches and source locations. */

import type { Guard } from '../lib/chart/guard.ts';
import type { Importable } from './printer.ts';
import type { Doc, FunctionDeclaration, SourceLocation, Type } from './spec-source.ts';

/** The cause of a transition: an event, a timer, or neither. */
export type Trigger =
  | { readonly kind: 'on'; readonly event: string }
  | { readonly kind: 'after'; readonly timer: string }
  | { readonly kind: 'always' };

/** One branch of a list. The first branch whose guard holds is taken. */
export interface Branch {
  /** The position among all branches of the machine, in the order of the chart. */
  readonly number: number;
  readonly source: ChartState;
  readonly trigger: Trigger;
  readonly guard: Guard | undefined;
  /** Undefined for a targetless transition, which leaves and enters no state. */
  readonly target: ChartState | undefined;
  readonly reenter: boolean;
  /** Does not include the action that raises the same event again: see `looksAgain`. */
  readonly actions: readonly string[];
  /** True if the same event is raised again after the actions, and so processed in the new state. */
  readonly looksAgain: boolean;
  /** Why the event is ignored; empty for any other branch. */
  readonly why: string;
  readonly doc: Doc;
  /** The branch's own citation, such as '§5.2' or 'thesis §9.6'. */
  readonly citation: string;
  readonly location: SourceLocation;
}

/** The branches that one state declares for one trigger. */
export interface BranchList {
  readonly source: ChartState;
  readonly trigger: Trigger;
  readonly branches: readonly Branch[];
  readonly doc: Doc;
  readonly citation: string;
  readonly location: SourceLocation;
}

export interface ChartState {
  /** '' for the root, 'follower.hearing' for a child of follower. */
  readonly path: string;
  readonly kind: 'atomic' | 'compound' | 'final';
  readonly parent: ChartState | undefined;
  readonly children: readonly ChartState[];
  /** The child that is entered with a compound state. */
  readonly initial: ChartState | undefined;
  /** The document order. Entry actions run in this order, exit actions in reverse. */
  readonly order: number;
  readonly entry: readonly string[];
  readonly exit: readonly string[];
  /** Started on entry and cancelled on exit, in this order. */
  readonly timers: readonly string[];
  readonly lists: readonly BranchList[];
  readonly doc: Doc;
  readonly citation: string;
  readonly location: SourceLocation;
  readonly entryLocation: SourceLocation;
  readonly exitLocation: SourceLocation;
}

/** A member of the union of events. */
export interface ChartEvent {
  readonly name: string;
  readonly symbol: Importable;
  readonly type: Type;
}

/** A function of spec/rules that is a guard or an action. */
export interface Rule {
  readonly name: string;
  readonly symbol: Importable;
  readonly declaration: FunctionDeclaration;
  /** The number of declared parameters. */
  readonly arity: number;
  /** The type of the second parameter; undefined if the rule does not read the event. */
  readonly eventType: Type | undefined;
  readonly location: SourceLocation;
}

/** Declared relations between guards. The truth tables skip cases that contradict them. */
export interface Exclusions {
  /** Exactly one of these holds. */
  readonly exclusive: readonly (readonly string[])[];
  /** At most one of these holds. */
  readonly atMostOne: readonly (readonly string[])[];
  /** Pairs in which the first guard implies the second. */
  readonly implies: readonly (readonly string[])[];
}

/** `meta.childOf` of the root of a child machine. */
export interface ChildOf {
  /** The id of the parent machine. */
  readonly parent: string;
  /**
   * The name for all children, such as 'followers'. It names two fields: the one in the parent's state that
   * holds the children, and the one in the parent's effects that sends commands to them.
   */
  readonly all: string;
  /** 'follower': the name of one child, used in addresses. */
  readonly one: string;
}

/** A machine whose guards and actions are rules. */
export interface Chart {
  /** 'server': the id of the machine, the name of its folder and of the variable in generated code. */
  readonly name: string;
  /** 'spec/machines/server.machine.ts' */
  readonly source: string;
  readonly root: ChartState;
  /** All states in document order, the root first. */
  readonly states: readonly ChartState[];
  /** All branches, indexed by `Branch.number`. */
  readonly branches: readonly Branch[];
  readonly events: readonly ChartEvent[];
  /** The durations of the timers, as setup() declares them. */
  readonly delays: ReadonlyMap<string, number>;
  readonly exclusions: Exclusions;
  readonly eventUnion: Importable;
  readonly rules: ReadonlyMap<string, Rule>;
  readonly stateType: Importable;
  readonly effectsType: Importable;
  readonly childOf: ChildOf | undefined;
  /** The parent of a child machine. Set when all charts have been read. */
  parent: Chart | undefined;
  /** The child machines. The parent's state holds one instance of each child machine per id. */
  children: readonly Chart[];
}

/** The names of all actions, including entry and exit actions. */
export function actionsOf({ states, branches }: Pick<Chart, 'states' | 'branches'>): ReadonlySet<string> {
  const inStates = states.flatMap(({ entry, exit }) => [...entry, ...exit]);
  return new Set([...inStates, ...branches.flatMap(({ actions }) => actions)]);
}

/** The names of all timers, in the order of the chart. */
export function timersOf(chart: Chart): readonly string[] {
  return [...new Set(chart.states.flatMap((state) => state.timers))];
}

/** The state itself, then its ancestors up to the root. */
export function lineage(state: ChartState): readonly ChartState[] {
  const states: ChartState[] = [];
  for (let at: ChartState | undefined = state; at !== undefined; at = at.parent) states.push(at);
  return states;
}

/** The leaf states at or below a state, in document order. */
export function leavesOf(state: ChartState): readonly ChartState[] {
  return state.children.length === 0 ? [state] : state.children.flatMap(leavesOf);
}

/** True for a top-level final state, or a final root. Entering it terminates the machine. */
export function endsChart(state: ChartState): boolean {
  return state.kind === 'final' && (state.parent === undefined || state.parent.parent === undefined);
}

/** The list that a state declares for a trigger. */
export function listOf(state: ChartState, trigger: Trigger): BranchList | undefined {
  return state.lists.find((list) => sameTrigger(list.trigger, trigger));
}

/** The first list for a trigger that one of these states declares. */
export function nearestList(states: readonly ChartState[], trigger: Trigger): BranchList | undefined {
  return states.map((state) => listOf(state, trigger)).find((list) => list !== undefined);
}

/** All branches that XState considers while a leaf is active: first its own, then those of its ancestors. */
export function candidatesOf(leaf: ChartState, trigger: Trigger): readonly Branch[] {
  if (trigger.kind === 'after') return listOf(leaf, trigger)?.branches ?? [];
  return lineage(leaf).flatMap((state) => listOf(state, trigger)?.branches ?? []);
}

function sameTrigger(left: Trigger, right: Trigger): boolean {
  return triggerText(left) === triggerText(right);
}

/** 'AppendEntriesRequest', 'after electionTimeout', 'always'. */
export function triggerText(trigger: Trigger): string {
  if (trigger.kind === 'on') return trigger.event;
  return trigger.kind === 'after' ? `after ${trigger.timer}` : 'always';
}

/** The key of a trigger in the chart: 'AppendEntriesRequest', 'electionTimeout', 'always'. */
export function triggerKey(trigger: Trigger): string {
  return trigger.kind === 'after' ? trigger.timer : triggerText(trigger);
}

/** The last segment of a state's path: 'hearing' for 'follower.hearing'. */
export const stateKey = ({ path }: ChartState) => path.slice(path.lastIndexOf('.') + 1);

/** The name of a state in messages: its path, or the id of the machine for the root. */
export function titleOf(chart: Pick<Chart, 'name'>, state: ChartState): string {
  return state.path === '' ? chart.name : state.path;
}

/** The citations in a doc comment: '§5.2' for `@paper §5.2`, 'thesis §9.6' for `@thesis §9.6`. */
export function citationOf(doc: Doc): string {
  // The paper comes first, because its sections have no prefix.
  const cited = ['paper', 'thesis'].flatMap((work) => doc.tags.filter(({ name }) => name === work));
  const texts = cited.map(
    ({ name, text }) => `${name === 'paper' ? '' : 'thesis '}${text.replace(/,$/, '')}`,
  );
  return texts.join(', ');
}
