/** Finds the guards, actions and transitions that a run used and that were edited since the last commit. */

import { spawnSync } from 'node:child_process';
import type { AnyTransitionDefinition } from 'xstate';
import type { Lines, SystemSource } from './chart-source.ts';
import type { RunStep } from './run-step.ts';
import { keysOfTransition, nameOfTransition } from './transition-name.ts';

export interface EditedPart {
  /** The name of the guard, action or transition. */
  readonly name: string;
  /** The file and line, such as 'spec/server.machine.ts:25'. */
  readonly location: string;
  /** The steps that used it, numbered from 1. */
  readonly steps: readonly number[];
}

export function editedPartsOf(
  source: SystemSource,
  run: readonly RunStep[],
  edited: readonly Lines[],
): readonly EditedPart[] {
  if (edited.length === 0) return [];
  const found = new Map<string, EditedPart>();
  for (const [index, { actor, taken }] of run.entries()) {
    for (const { name, lines } of taken.flatMap((transition) => partsOf(source, actor, transition))) {
      if (lines === null || !edited.some((other) => overlaps(lines, other))) continue;
      const known = found.get(name)?.steps ?? [];
      const steps = known.includes(index + 1) ? known : [...known, index + 1];
      found.set(name, { name, location: `${lines.file}:${lines.first}`, steps });
    }
  }
  return [...found.values()];
}

/** The named guard and actions of the transition, followed by the transition itself. */
function partsOf(source: SystemSource, actor: string, transition: AnyTransitionDefinition) {
  const { guard, actions } = transition;
  const rules = [guard, ...actions]
    .map(nameOfRule)
    .filter((name) => name !== null)
    .map((name) => ({ name, lines: source.linesOfRule(actor, name) }));
  const whole = {
    name: nameOfTransition(transition),
    lines: source.linesOf(actor, keysOfTransition(transition)),
  };
  return [...rules, whole];
}

function nameOfRule(rule: unknown): string | null {
  if (typeof rule === 'string') return rule;
  const { type } = (typeof rule === 'object' && rule !== null ? rule : {}) as { readonly type?: unknown };
  return typeof type === 'string' ? type : null;
}

const overlaps = (one: Lines, other: Lines) =>
  one.file === other.file && one.first <= other.last && other.first <= one.last;

/** The lines edited since the last commit. Empty if the current folder is not in a git repository. */
export function editedLines(): readonly Lines[] {
  const options = ['diff', '--unified=0', '--no-color', '--no-ext-diff', '--relative', 'HEAD', '--', '*.ts'];
  const { status, stdout } = spawnSync('git', options, { encoding: 'utf8' });
  return status === 0 ? linesInDiff(stdout) : [];
}

/** The added or changed lines. A pure deletion is represented by the line before it. */
export function linesInDiff(diff: string): readonly Lines[] {
  let file = '';
  return diff.split('\n').flatMap((line) => {
    const [, path] = /^\+\+\+ b\/(.*)$/.exec(line) ?? [];
    if (path !== undefined) file = path;
    const [, first, count = '1'] = /^@@ -\S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (first === undefined) return [];
    return [{ file, first: Number(first), last: Number(first) + Math.max(0, Number(count) - 1) }];
  });
}
