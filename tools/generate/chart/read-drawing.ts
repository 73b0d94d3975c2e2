/**
 * Reads the contents of a diagram from a chart. Branches within a role become text in its box; the others
 * become arrows.
 */

import { guardText as codeOf, type Guard } from '../../lib/chart/guard.ts';
import { type Branch, type Chart, type ChartState, lineage, stateKey, triggerKey } from '../chart.ts';

const EVERY_STATE = 'everyState';

export function readDrawing({ name, root, states }: Chart): Drawing {
  const everywhere = boxOf(root);
  // An arrow needs the box at which it starts, even if that is empty.
  const isShown = everywhere.lines.length > 0 || arrowsOf(root).length > 0;
  return {
    name,
    boxes: [...(isShown ? [everywhere] : []), ...root.children.map(boxOf)],
    arrows: merge(states.flatMap(arrowsOf)),
  };
}

export function boxOf(state: ChartState): Box {
  const isEverywhere = state.parent === undefined;
  return {
    id: idOf(state),
    title: isEverywhere ? 'in every state' : stateKey(state),
    citation: state.citation,
    isInitial: state.parent?.initial === state,
    isFinal: state.kind === 'final',
    isEverywhere,
    lines: linesOf(state),
    children: isEverywhere ? [] : state.children.map(boxOf),
  };
}

const idOf = ({ path }: ChartState) => (path === '' ? EVERY_STATE : path);

export const marks = { after: 'timer', on: 'event', always: 'always' } as const;

/** All branches of a state: first those of timers, then of events, then `always`. */
function branchesOf({ lists }: ChartState) {
  const branches = lists.flatMap((list) => list.branches);
  return (['after', 'on', 'always'] as const).flatMap((kind) =>
    branches.filter(({ trigger }) => trigger.kind === kind).map((branch) => ({ branch, mark: marks[kind] })),
  );
}

/** True if the branch is drawn as an arrow: it leaves the role, or goes from one child of it to another. */
function isArrow({ source, target }: Branch): boolean {
  if (target === undefined || target === source) return false;
  return source.parent === undefined || !lineage(target).includes(source);
}

function linesOf(state: ChartState): readonly BoxLine[] {
  const lines = new Map<string, { mark: Mark; trigger: string; effects: Effect[] }>();
  const add = (mark: Mark, trigger: string, effects: readonly Effect[]) => {
    const line = lines.get(trigger) ?? { mark, trigger, effects: [] };
    line.effects.push(...effects);
    lines.set(trigger, line);
  };
  add('entry', 'entry', namedOf(state.entry));
  for (const { branch, mark } of branchesOf(state)) {
    if (!isArrow(branch)) add(mark, triggerKey(branch.trigger), effectsOf(branch));
  }
  add('exit', 'exit', namedOf(state.exit));
  return [...lines.values()].filter((line) => line.effects.length > 0);
}

/** The label of a branch. Empty if it always ignores the event. */
function effectsOf(branch: Branch): readonly Effect[] {
  const { number, source, target, guard, actions, looksAgain } = branch;
  const where = target === undefined ? '' : target === source ? '↻' : `→ ${stateKey(target)}`;
  const effect = `${[...actions, ...(looksAgain ? ['again'] : [])].join(', ')} ${where}`.trim();
  if (effect === '' && guard === undefined) return [];
  return [{ text: `${conditionText(branch)} ${effect || 'ignored'}`.trim(), branches: [number] }];
}

/** A branch without a guard would look unconditional, even if others are tried before it. */
function conditionText({ source, number, guard }: Branch): string {
  const isFirst = source.lists.some(({ branches }) => branches[0]?.number === number);
  return guard === undefined && !isFirst ? '[else]' : guardText(guard);
}

function namedOf(actions: readonly string[]): readonly Effect[] {
  return actions.length === 0 ? [] : [{ text: actions.join(', '), branches: [] }];
}

function arrowsOf(state: ChartState): readonly Arrow[] {
  return branchesOf(state)
    .filter(({ branch }) => isArrow(branch))
    .map(({ branch }) => labelledArrowOf(branch, conditionText(branch)));
}

export const arrowOf = (branch: Branch): Arrow => labelledArrowOf(branch, guardText(branch.guard));

function labelledArrowOf({ number, source, target, trigger }: Branch, condition: string): Arrow {
  const mark = marks[trigger.kind];
  const text = [mark === 'always' ? '' : triggerKey(trigger), condition].join(' ').trim();
  return { from: idOf(source), to: idOf(target as ChartState), lines: [{ mark, text, branches: [number] }] };
}

/**
 * Formats a guard as a list of conditions that must all hold: '[termIsCurrent, ¬voteIsGranted, (a ∨ b)]'.
 * Empty if there is no guard.
 */
export function guardText(guard: Guard | undefined): string {
  return guard === undefined ? '' : `[${conditionsOf(guard).join(', ')}]`;
}

function conditionsOf(guard: Guard): readonly string[] {
  if (guard.kind === 'and') return guard.parts.flatMap(conditionsOf);
  const text = codeOf(guard).replaceAll('!', '¬').replaceAll('&&', '∧').replaceAll('||', '∨');
  return [guard.kind === 'or' ? `(${text})` : text];
}

/** One arrow per pair of states; triggers that share their guards share a line. */
export function merge(arrows: readonly Arrow[]): readonly Arrow[] {
  const merged = new Map<string, { from: string; to: string; lines: ArrowLine[] }>();
  for (const { from, to, lines } of arrows) {
    const key = `${from} ${to}`;
    const arrow = merged.get(key) ?? { from, to, lines: [] };
    merged.set(key, arrow);
    for (const line of lines) {
      const guard = /\[.*\]$/.exec(line.text)?.[0];
      const index = arrow.lines.findIndex(
        (known) => guard !== undefined && known.mark === line.mark && known.text.endsWith(` ${guard}`),
      );
      const known = arrow.lines[index];
      if (known === undefined || guard === undefined) {
        arrow.lines.push(line);
      } else {
        const trigger = line.text.slice(0, -guard.length - 1);
        arrow.lines[index] = {
          ...known,
          text: `${known.text.slice(0, -guard.length - 1)}, ${trigger} ${guard}`,
          branches: [...known.branches, ...line.branches],
        };
      }
    }
  }
  return [...merged.values()];
}

/** The symbol before a line. */
export type Mark = 'event' | 'timer' | 'always' | 'entry' | 'exit';

/** The numbers of the branches that an element of the picture shows. */
export type BranchNumbers = readonly number[];

/** The actions and the target of one branch, or all actions of `entry` or `exit`. */
export interface Effect {
  readonly text: string;
  readonly branches: BranchNumbers;
}

/** The branches of a state that do not leave its role. */
export interface BoxLine {
  readonly mark: Mark;
  /** An event, a timer, or 'always', 'entry', 'exit'. */
  readonly trigger: string;
  /** The branches, in order. */
  readonly effects: readonly Effect[];
}

/** The trigger and the guards of an arrow. */
export interface ArrowLine {
  readonly mark: Mark;
  readonly text: string;
  readonly branches: BranchNumbers;
}

export interface Box {
  /** 'follower.hearing'; 'everyState' for what the machine itself declares. */
  readonly id: string;
  readonly title: string;
  /** '§5.2' */
  readonly citation: string;
  readonly isInitial: boolean;
  readonly isFinal: boolean;
  /** True for the box with the branches of the machine itself, which apply in all states. */
  readonly isEverywhere: boolean;
  readonly lines: readonly BoxLine[];
  /** True if all children of the state are active at the same time. */
  readonly isParallel?: boolean;
  /** Places a box that no arrow connects in the last row instead of the first. */
  readonly isAtBottom?: boolean;
  readonly children: readonly Box[];
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly lines: readonly ArrowLine[];
}

export interface Drawing {
  readonly name: string;
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
  /** Options of ELK that replace the usual ones. */
  readonly layoutOptions?: Readonly<Record<string, string>>;
}
