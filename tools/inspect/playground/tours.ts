/** Turns the scenarios of test/spec/scenarios into guided tours: captions with their commands, and a task. */

import type { Hint, Target } from '../../verification/scenario/guide.ts';
import { parseScript, type ScriptLine } from '../../verification/scenario/script-lines.ts';

import type { Condition } from '../../verification/scenario/task-conditions.ts';

export interface Tour {
  /** The name of the file: 'normal-election'. */
  readonly name: string;
  readonly title: string;
  readonly steps: readonly TourStep[];
  /** Null if the scenario has no task. */
  readonly task: TourTask | null;
}

export interface TourStep {
  /** The caption. Empty if the commands only set up the cluster. */
  readonly caption: string;
  readonly commands: readonly string[];
  /** The elements to highlight. */
  readonly targets: readonly Target[];
  /**
   * The number of commands after which the step is shown: those above its `point at` line. The rest run with
   * the next step. If null, `shownMomentOf` chooses the moment.
   */
  readonly shownAfter: number | null;
}

/** An exercise for the user at the end of a tour. */
export interface TourTask {
  readonly caption: string;
  readonly conditions: readonly Condition[];
  /** The first hint whose conditions hold is shown. */
  readonly hints: readonly Hint[];
  /** Why the solution works. */
  readonly because: string;
  /** Commands that solve it. */
  readonly solution: readonly string[];
}

/** Throws ScenarioError if the text is not a scenario. */
export function readTour(path: string, text: string): Tour {
  const name = path.replace(/^.*\//, '').replace(/\.scenario\.txt$/, '');
  const [first, ...rest] = parseScript(text, path);
  const title = first?.kind === 'story' ? captionIn(first.text) : name;
  const lines = first?.kind === 'command' ? [first, ...rest] : rest;
  const isTask = (line: ScriptLine) => line.kind === 'guide' && line.guide.verb === 'task';
  const taskAt = lines.findIndex(isTask);
  const steps = stepsIn(taskAt === -1 ? lines : lines.slice(0, taskAt));
  if (taskAt === -1) return { name, title, steps, task: null };
  const { caption = '' } = steps.at(-1) ?? {};
  return { name, title, steps: steps.slice(0, -1), task: taskIn(caption, lines.slice(taskAt)) };
}

interface OpenStep extends TourStep {
  caption: string;
  readonly commands: string[];
  readonly targets: Target[];
  shownAfter: number | null;
}

function stepsIn(lines: readonly ScriptLine[]): readonly TourStep[] {
  const steps: OpenStep[] = [];
  const begin = (caption: string) => steps.push({ caption, commands: [], targets: [], shownAfter: null });
  let before: ScriptLine['kind'] = 'blank';
  for (const line of withoutNotes(lines)) {
    if (line.kind === 'story') {
      if (before === 'story') (steps.at(-1) as OpenStep).caption += ` ${captionIn(line.text)}`;
      else begin(captionIn(line.text));
    } else if (line.kind !== 'blank' && steps.length === 0) begin('');
    if (line.kind === 'command') steps.at(-1)?.commands.push(line.text);
    if (line.kind === 'guide' && line.guide.verb === 'point') pointAt(steps.at(-1), line.guide.targets);
    before = line.kind;
  }
  return steps;
}

function pointAt(step: OpenStep | undefined, targets: readonly Target[]): void {
  if (step === undefined) return;
  step.targets.push(...targets);
  if (step.commands.length > 0) step.shownAfter = step.commands.length;
}

/**
 * A comment after an empty line begins a step. A comment directly below a command is only for readers of the
 * file, and is dropped.
 */
function withoutNotes(lines: readonly ScriptLine[]): readonly ScriptLine[] {
  let isNote = false;
  return lines.filter(({ kind }, position) => {
    const before = lines[position - 1]?.kind ?? 'blank';
    if (kind === 'story' && before !== 'story') isNote = before !== 'blank';
    return kind !== 'story' || !isNote;
  });
}

function taskIn(caption: string, lines: readonly ScriptLine[]): TourTask {
  const guides = lines.flatMap((line) => (line.kind === 'guide' ? [line.guide] : []));
  return {
    caption,
    conditions: guides.flatMap((one) => (one.verb === 'task' ? one.conditions : [])),
    hints: guides.filter((one) => one.verb === 'hint'),
    because: guides.flatMap((one) => (one.verb === 'because' ? [one.text] : [])).join(' '),
    solution: lines.flatMap((line) => (line.kind === 'command' ? [line.text] : [])),
  };
}

const captionIn = (story: string) => story.replace(/^#\s*/, '');
