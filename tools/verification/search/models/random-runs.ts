/** Random runs of a small model: checks its lemmas after every step, and shortens a run that fails. */

import type { NodeId } from '../../../../generated/vocabulary.ts';
import type { ModelGuarantee } from '../../../../spec/lemmas/model-lemma.ts';
import type { Violation } from '../../../../spec/properties/invariants.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { resetRounds } from '../../bugs/loop-limit.ts';
import { nameOfServer } from '../cluster-settings.ts';
import { shorten } from '../shorten.ts';

export interface ModelFinding {
  readonly kind: 'model';
  readonly violation: Violation;
  /** True if only a lemma is broken, and users would see no violation. */
  readonly isLemma: boolean;
  readonly isLiveness: boolean;
  /** The name of the model, and the shortened run, to replay it. */
  readonly model: string;
  readonly run: DrawnRun<unknown, unknown>;
  /** That run, as it is printed. */
  readonly story: readonly string[];
  /** For each action, the transitions that it took, by their numbers in searched-branches.ts. */
  readonly branches: readonly (readonly number[])[];
}

export interface RandomModel<Settings, Action> {
  readonly name: string;
  /** The id of its liveness property, if it has one. */
  readonly livenessId?: string;
  /** Draws a whole run. */
  draw(random: SeededRandom): DrawnRun<Settings, Action>;
  /**
   * `take` must do nothing if the action is impossible, so that any sublist of the actions is a run, too, and
   * the actions of one run can continue another.
   */
  start(settings: Settings, journal: Journal): { take(action: Action): void };
}

export interface DrawnRun<Settings, Action> {
  readonly settings: Settings;
  readonly actions: readonly Action[];
}

/** How the last line of a printed run begins. */
const endings = { brokenLemma: 'This breaks lemma', violation: 'VIOLATION' };

/** Begins a line that a report shows only if it is the deciding step. */
export const ROUTINE = '\0';

/** What a run reports. */
export class Journal {
  /** The first violation that users would see. */
  violation: Violation | null = null;
  /** The first broken lemma. The run goes on, to find out whether users would see it. */
  brokenLemma: Violation | null = null;
  /** The number of actions before the one that broke it. */
  soundActions = 0;
  /** The transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: number[] = [];
  /** Null during the search, which would spend most of its time on formatting. */
  readonly lines: string[] | null;

  constructor(lines: string[] | null = null) {
    this.lines = lines;
  }

  check<View>({ lemmas }: ModelGuarantee<View>, server: NodeId, view: View): void {
    if (this.brokenLemma !== null) return;
    for (const { id, name, checkModel } of lemmas) {
      const seen = checkModel(view);
      if (seen === null) continue;
      this.brokenLemma = { id, name, server, seen };
      this.lines?.push(`${endings.brokenLemma} ${id} (${name}) on ${server}: ${seen}`);
      return;
    }
  }

  report(property: Pick<Violation, 'id' | 'name'>, server: NodeId, seen: string): void {
    if (this.violation !== null) return;
    this.violation = { ...property, server, seen };
    this.lines?.push(`${endings.violation} on ${server}: ${seen}`);
  }
}

/** After a broken lemma or a liveness violation, this many runs search for a safety violation. */
export const FURTHER_RUNS = 2000;

export interface ModelOptions {
  readonly random: SeededRandom;
  readonly runs: number;
  /** Gets the transitions of all runs. */
  readonly taken: { add(branch: number): void };
}

/** Returns the worst finding, as `rankOf` ranks them. */
export function searchModel<Settings, Action>(
  model: RandomModel<Settings, Action>,
  { random, runs, taken }: ModelOptions,
): ModelFinding | null {
  /** Each ends with the action that breaks a lemma. */
  const breaking: DrawnRun<Settings, Action>[] = [];
  let stalled: DrawnRun<Settings, Action> | null = null;
  for (let count = 0; count < runs + ((breaking[0] ?? stalled) ? FURTHER_RUNS : 0); count += 1) {
    const start = breaking.length > 0 && random.chance(0.7) ? random.pick(breaking) : null;
    const run = continued(start, model.draw(random));
    const { violation, brokenLemma, soundActions, branches } = play(model, run);
    branches.forEach(taken.add, taken);
    if (violation !== null && violation.id !== model.livenessId) return findingOf(model, run, 'violation');
    if (brokenLemma !== null && start === null)
      breaking.push({ ...run, actions: run.actions.slice(0, soundActions + 1) });
    if (violation !== null) stalled ??= run;
  }
  if (stalled !== null) return findingOf(model, stalled, 'violation');
  return breaking[0] === undefined ? null : findingOf(model, breaking[0], 'brokenLemma');
}

function continued<Run extends DrawnRun<unknown, unknown>>(start: Run | null, rest: Run): Run {
  return start === null ? rest : { ...start, actions: [...start.actions, ...rest.actions] };
}

/** Takes the actions, up to the first violation. Calls `onStep` after the start (0) and each action. */
export function play<Settings, Action>(
  model: RandomModel<Settings, Action>,
  { settings, actions }: DrawnRun<Settings, Action>,
  journal = new Journal(),
  onStep?: (step: number) => void,
): Journal {
  try {
    const run = model.start(settings, journal);
    onStep?.(0);
    for (let step = 1; step <= actions.length && journal.violation === null; step += 1) {
      // With a planted bug, the loops of the rules are limited per step, and no core starts one here.
      resetRounds();
      run.take(actions[step - 1] as Action);
      if (journal.brokenLemma === null) journal.soundActions = step;
      onStep?.(step);
    }
  } catch (thrown) {
    // Not a safety violation: the edit may be correct, and use an effect that the model does not have yet.
    journal.brokenLemma ??= { ...noException, server: nameOfServer(0), seen: String(thrown) };
  }
  return journal;
}

const noException = {
  id: 'exception',
  name: 'A rule never throws, and uses only the effects of its model in tools/verification/search/models/.',
};

function findingOf<Settings, Action>(
  model: RandomModel<Settings, Action>,
  failed: DrawnRun<Settings, Action>,
  kind: 'violation' | 'brokenLemma',
): ModelFinding {
  const id = play(model, failed)[kind]?.id;
  const shortest = shorten(failed, (fewer) => (play(model, fewer)[kind]?.id === id ? fewer : null));
  const isLemma = kind === 'brokenLemma';
  const { journal, lines, branches } = tell(model, shortest, isLemma);
  const story = storyOf(lines, null);
  const violation = journal[kind] as Violation;
  const isLiveness = violation.id === model.livenessId;
  return { kind: 'model', model: model.name, run: shortest, violation, isLemma, isLiveness, story, branches };
}

export interface ToldLine {
  readonly step: number;
  readonly text: string;
}

/** Replays a run with the lines of its journal, up to the broken lemma or the violation. */
export function tell<Settings, Action>(
  model: RandomModel<Settings, Action>,
  run: DrawnRun<Settings, Action>,
  isLemma: boolean,
) {
  const texts: string[] = [];
  const journal = new Journal(texts);
  const lines: ToldLine[] = [];
  const branches: number[][] = [];
  play(model, run, journal, (step) => {
    lines.push(...texts.splice(0).map((text) => ({ step, text })));
    if (step > 0) branches.push(journal.branches.splice(0));
  });
  const end = lines.findIndex(({ text }) => text.includes(endings[isLemma ? 'brokenLemma' : 'violation']));
  if (end >= 0) lines.length = end + 1;
  return { journal, lines, branches };
}

/**
 * The run as it is printed. `before` is the same run without the edit, or null. The deciding step is the
 * first that differs from it, or else the one that breaks a lemma.
 */
export function storyOf(lines: readonly ToldLine[], before: readonly ToldLine[] | null): readonly string[] {
  const plain = (line: ToldLine | undefined) => line?.text.replaceAll(ROUTINE, '') ?? 'the run ends here';
  const differing = lines.findIndex((line, index) => plain(line) !== plain((before ?? lines)[index]));
  const lemma = lines.findIndex(({ text }) => text.includes(endings.brokenLemma));
  const differs = differing >= 0 && (lemma < 0 || differing < lemma);
  const deciding = lines[differs ? differing : lemma - 1];
  const mark = `^^^^^^^  THE DECIDING STEP${differs ? `. Without the edit: ${plain(before?.[differing])}` : ''}`;
  const shown = lines.filter((line) => line === deciding || !line.text.startsWith(ROUTINE));
  return shown.flatMap((line, index) => {
    const number = line.step === shown[index - 1]?.step ? '' : String(line.step);
    const text = line.step === 0 ? plain(line) : `${number.padStart(7)}  ${plain(line)}`;
    return line === deciding ? [text, mark] : text;
  });
}

/** Swarm testing: a random subset of the optional actions reaches rarer states than all of them together. */
export function drawKinds<Kind>(
  random: SeededRandom,
  usual: readonly Kind[],
  optional: readonly Kind[],
): readonly Kind[] {
  return [...usual, ...optional.filter(() => random.chance(0.5))];
}
