/** Reads the states of a chart from XState's state nodes, and refuses unsupported features. */

import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { keysOfState } from '../lib/chart/state-nodes.ts';
import {
  type Branch,
  type BranchList,
  type ChartState,
  citationOf,
  type Trigger,
  triggerText,
} from './chart.ts';
import type { ChartSyntax } from './chart-syntax.ts';
import {
  guardInCode,
  isUnsupported,
  raisesSameEvent,
  readAction,
  readGuard,
  type Unsupported,
} from './read-rules.ts';
import type { Refusals } from './refusal.ts';
import { type Doc, Node, type SourceLocation } from './spec-source.ts';
import { insteadOfStateKey, insteadOfTransitionKey } from './subset.ts';

type Path = readonly (string | number)[];
type Transitions = readonly AnyTransitionDefinition[];
type Origin = Pick<Branch, 'source' | 'trigger'>;
type Mutable<Shape> = { -readonly [Key in keyof Shape]: Shape[Key] };

const noDoc: Doc = { text: '', tags: [] };

export class StateReader {
  readonly machine: AnyStateMachine;
  readonly syntax: ChartSyntax;
  readonly refusals: Refusals;
  readonly states: ChartState[] = [];
  readonly branches: Branch[] = [];
  /** False if an unsupported feature may lead to a state, which would then look unreachable. */
  hasAllPaths = true;
  readonly #byNode = new Map<AnyStateNode, Mutable<ChartState>>();

  constructor(machine: AnyStateMachine, syntax: ChartSyntax, refusals: Refusals) {
    this.machine = machine;
    this.syntax = syntax;
    this.refusals = refusals;
  }

  /** Reads all states first, because branches refer to them. */
  read(): ChartState {
    const root = this.#readState(this.machine.root, undefined);
    for (const [node, state] of this.#byNode) state.lists = this.#readLists(node, state);
    return root;
  }

  #readState(node: AnyStateNode, parent: ChartState | undefined): ChartState {
    const path = keysOfState(node);
    this.#refuseKeys(node, path);
    this.#refuseSecondId(node, path);
    const doc = this.syntax.doc(path);
    const state: Mutable<ChartState> = {
      path: node.path.join('.'),
      kind: kindOf(node),
      parent,
      children: [],
      initial: undefined,
      order: node.order,
      entry: this.#rulesIn(node.config.entry, [...path, 'entry']),
      exit: this.#rulesIn(node.config.exit, [...path, 'exit']),
      timers: Object.keys(node.config.after ?? {}),
      lists: [],
      doc,
      citation: citation(doc, node.meta),
      location: this.syntax.location(path),
      entryLocation: this.syntax.location([...path, 'entry']),
      exitLocation: this.syntax.location([...path, 'exit']),
    };
    this.states.push(state);
    this.#byNode.set(node, state);
    state.children = Object.values(node.states).map((child) => this.#readState(child, state));
    if (state.kind === 'compound') {
      state.initial = this.#byNode.get(node.initial.target[0] as AnyStateNode) ?? state.children[0];
    }
    return state;
  }

  #refuseKeys(node: AnyStateNode, path: Path): void {
    for (const [key, value] of Object.entries(node.config)) {
      const instead =
        value === undefined ? undefined : insteadOfStateKey(key, value, node.parent === undefined);
      if (instead !== undefined) this.#refuse(instead, [...path, key, instead.inside ?? '']);
    }
  }

  /** Refuses a duplicate state id, which XState would silently resolve to the later state. */
  #refuseSecondId(node: AnyStateNode, path: Path): void {
    const other = [...this.#byNode.keys()].find(({ id }) => id === node.id);
    if (other === undefined) return;
    const problem = `Two states have the id '${node.id}'.`;
    const fix = 'Delete it, or choose another id. By default, the id of a state is its path.';
    this.refusals.add(this.syntax.location([...path, 'id']), problem, fix, { rank: 'cause' });
  }

  #refuse({ problem, fix, grouping, isPath = false }: Unsupported, path: Path): void {
    this.refusals.add(this.syntax.location(path), problem, fix, grouping);
    if (isPath) this.hasAllPaths = false;
  }

  /** Reads `after`, `on` and `always` in the order of the source. */
  #readLists(node: AnyStateNode, source: ChartState): readonly BranchList[] {
    const path = keysOfState(node);
    return Object.keys(node.config).flatMap((key) => {
      if (key === 'always' && node.always !== undefined) {
        return [this.#readList({ source, trigger: { kind: 'always' } }, node.always, [...path, key])];
      }
      if (key === 'after') {
        return source.timers.map((timer) => {
          const delayed = node.after.filter((transition) => String(transition.delay) === timer);
          return this.#readList({ source, trigger: { kind: 'after', timer } }, delayed, [
            ...path,
            key,
            timer,
          ]);
        });
      }
      if (key !== 'on') return [];
      return Object.keys(node.config.on ?? {}).map((event) => {
        const transitions = node.transitions.get(event) ?? [];
        return this.#readList({ source, trigger: { kind: 'on', event } }, transitions, [...path, key, event]);
      });
    });
  }

  #readList({ source, trigger }: Origin, transitions: Transitions, path: Path): BranchList {
    const doc = this.#docOfList(source, trigger, path);
    if (transitions.length === 0) {
      const problem = `The list of branches for ${triggerText(trigger)} is empty.`;
      this.refusals.add(this.syntax.location(path), problem, "Write ignore('why'), or delete the list.");
    }
    const isList = this.syntax.isList(path);
    const branches = transitions.map((transition, position) =>
      this.#readBranch({ source, trigger }, transition, isList ? [...path, position] : path),
    );
    return { source, trigger, branches, doc, citation: citation(doc), location: this.syntax.location(path) };
  }

  /** A branch in an array has a comment of its own. A single branch has the comment of its list. */
  #readBranch({ source, trigger }: Origin, transition: AnyTransitionDefinition, path: Path): Branch {
    const location = this.syntax.location(path);
    const doc: Doc = typeof path.at(-1) === 'number' ? this.syntax.doc(path) : noDoc;
    const before = this.refusals.all.length;
    this.#refuseTransition(transition, path);
    this.#refuseTarget(path);
    const written = this.syntax.find([...path, 'guard'])?.value;
    const hasGuard = transition.guard !== undefined || written !== undefined;
    const guard = hasGuard ? (guardInCode(written) ?? readGuard(transition.guard)) : undefined;
    if (guard !== undefined && isUnsupported(guard)) {
      this.#refuse(guard, [...path, 'guard']);
    }
    const [named, looksAgain] = this.#actionsOf(transition, trigger, path);
    const target = transition.target?.[0] as AnyStateNode | undefined;
    const why =
      target === undefined && named.length === 0 && !looksAgain ? transition.description : undefined;
    const branch: Branch = {
      number: this.branches.length,
      source,
      trigger,
      guard: guard === undefined || isUnsupported(guard) ? undefined : guard,
      target: target === undefined ? undefined : this.#byNode.get(target),
      reenter: transition.reenter,
      actions: named,
      looksAgain,
      why: why ?? '',
      doc: doc.text === '' && why === undefined ? { ...doc, text: transition.description ?? '' } : doc,
      citation: citation(doc, transition.meta),
      location,
    };
    // A branch whose action or target was refused is not really empty.
    if (this.refusals.all.length === before) this.#refuseEmptyBranch(branch);
    this.branches.push(branch);
    return branch;
  }

  /** If `after` has one timer only, the comment may be above `after` itself. */
  #docOfList(source: ChartState, trigger: Trigger, path: Path): Doc {
    const doc = this.syntax.doc(path);
    const isUndocumented = doc.text === '' && doc.tags.length === 0;
    return isUndocumented && trigger.kind === 'after' && source.timers.length === 1
      ? this.syntax.doc(path.slice(0, -1))
      : doc;
  }

  /** Refuses a malformed target path, because XState would silently ignore its last part. */
  #refuseTarget(path: Path): void {
    const found = this.syntax.find([...path, 'target']) ?? this.syntax.find(path);
    const target = found && Node.isStringLiteral(found.value) ? found.value.getLiteralValue() : '';
    if (target === '' || target === '.' || /^[#.]?[^./]+(?:\.[^./]+)*$/.test(target)) return;
    const problem = `The target '${target}' is not the path of a state.`;
    const fix = "Write 'state' for a sibling, '.state' for a child, or '#id.state' from the root.";
    this.refusals.add(this.syntax.location(path), problem, fix);
  }

  #refuseTransition(transition: AnyTransitionDefinition, path: Path): void {
    for (const [key, value] of Object.entries(transition)) {
      const instead = value === undefined ? undefined : insteadOfTransitionKey(key, value);
      if (instead !== undefined) this.#refuse(instead, [...path, key]);
    }
  }

  #refuseEmptyBranch(branch: Branch): void {
    if (branch.target !== undefined || branch.actions.length > 0 || branch.looksAgain || branch.why !== '')
      return;
    const problem = 'This branch does nothing and gives no reason.';
    const fix = "Write ignore('why'), or give it an action or a target.";
    this.refusals.add(branch.location, problem, fix);
  }

  /** Returns the names of the rules, and whether the same event is raised after them. */
  #actionsOf(
    transition: AnyTransitionDefinition,
    trigger: Trigger,
    path: Path,
  ): [readonly string[], boolean] {
    const names = this.#namesIn(transition.actions, [...path, 'actions']);
    const raises = this.#raises;
    const rules = names.filter((name) => !raises(name));
    if (rules.length === names.length) return [rules, false];
    const raising = names.filter(raises);
    const location = this.syntax.location([...path, 'actions']);
    if (raising.length > 1 || !raises(names.at(-1) ?? '')) {
      const problem = `'${raising[0]}' raises the current event again, but is not the last action.`;
      this.refusals.add(
        location,
        problem,
        'Put it last, and only once: the event is handled again after all other actions.',
      );
    }
    if (trigger.kind !== 'on') this.#refuseRaise(raising[0] ?? '', location);
    return [rules, true];
  }

  readonly #raises = (name: string) => raisesSameEvent(this.machine.implementations.actions[name]);

  #refuseRaise(name: string, location: SourceLocation): void {
    const problem = `'${name}' raises the current event again, but there is no event here.`;
    this.refusals.add(location, problem, 'Use it only under `on`. Here, run the other rule with `always`.');
  }

  /** The rules under `entry` and `exit`. */
  #rulesIn(raw: unknown, path: Path): readonly string[] {
    const names = this.#namesIn(raw, path);
    for (const name of names.filter(this.#raises)) this.#refuseRaise(name, this.syntax.location(path));
    return names.filter((name) => !this.#raises(name));
  }

  #namesIn(raw: unknown, path: Path): readonly string[] {
    const actions = raw === undefined ? [] : [raw].flat();
    return actions.map(readAction).flatMap((action, position) => {
      if (typeof action === 'string') return [action];
      this.#refuse(action, [...path, position]);
      return [];
    });
  }
}

function kindOf(node: AnyStateNode): ChartState['kind'] {
  if (node.type === 'final') return 'final';
  return Object.keys(node.states).length > 0 ? 'compound' : 'atomic';
}

/** Citations are tags of the doc comment, or `meta: { paper, thesis }`. */
function citation(doc: Doc, meta?: unknown): string {
  const { paper, thesis } = (meta ?? {}) as { paper?: string; thesis?: string };
  const cited = [citationOf(doc), paper ?? '', thesis === undefined ? '' : `thesis ${thesis}`];
  return [...new Set(cited.filter((part) => part !== ''))].join(', ');
}
