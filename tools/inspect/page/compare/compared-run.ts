/** One side of a comparison as a drawing: what happened, and where the step that differs stands. */

import { differenceIn, type Moments, type Side, type Sides } from '../../compare/difference.ts';
import { RunHistory } from '../../run/run-history.ts';
import { TimeScale } from '../../timeline/time-scale.ts';
import { type Drawing, Frame, type Layout } from '../lanes/frame.ts';

export interface ComparedRun extends Side {
  readonly history: RunHistory;
  readonly scale: TimeScale;
  /** The first moment that differs. If the run has ended before, its last moment. */
  readonly moment: number;
}

export type BothRuns = Sides<ComparedRun>;

export function bothRuns(played: Sides<Moments>): BothRuns {
  const { old, edited } = differenceIn(played);
  return { old: comparedRun(old), edited: comparedRun(edited) };
}

function comparedRun({ timeline, moment: different }: Side): ComparedRun {
  const history = new RunHistory(timeline);
  history.update();
  const { first, last } = timeline;
  const timeMs = (moment: number) => timeline.moment(moment)?.timeMs ?? 0;
  const isRoutine = (moment: number) => moment !== different && history.eventAt(moment)?.weight === 'routine';
  const scale = new TimeScale({ first, last, timeMs, isRoutine }, true);
  return { timeline, history, scale, moment: different ?? last };
}

/** Enough space for the labels of an election. */
const PIXELS_PER_STEP = 14;
const MOST_PIXELS_PER_STEP = 44;
/** The part of the drawing that is kept for what follows the difference. */
const PART_AFTER = 0.7;
/** They are left of the lanes. */
const NAMES_WIDTH = 58;

/** Both have the first difference at the same place, so the same steps before it are below each other. */
export function drawingsOf(runs: BothRuns, wholeWidth: number): Sides<Drawing> {
  const width = Math.max(1, wholeWidth - NAMES_WIDTH);
  const positions = { old: positionIn(runs.old), edited: positionIn(runs.edited) };
  const before = Math.max(positions.old, positions.edited) + 1;
  const after = 2 + Math.max(runs.old.scale.end - positions.old, runs.edited.scale.end - positions.edited);
  const steps = Math.max(width / MOST_PIXELS_PER_STEP, Math.min(before + after, width / PIXELS_PER_STEP));
  const shownAfter = Math.min(after, Math.max(PART_AFTER * steps, steps - before));
  const shownBefore = Math.min(before, steps - shownAfter);
  const drawingOf = (run: ComparedRun): Drawing => {
    const from = positionIn(run) - shownBefore;
    const frame = new Frame(run.scale, { from, to: from + steps }, width);
    return { frame, layout: layoutOf(runs), timeline: run.timeline, history: run.history, isFar: false };
  };
  return { old: drawingOf(runs.old), edited: drawingOf(runs.edited) };
}

const positionIn = ({ scale, moment }: ComparedRun) => scale.positionOf(moment);

/** Closer together than in the view "Time", so that both runs are visible at once. */
const [FIRST_LANE, MOST_PITCH, MOST_HEIGHT, BOTTOM] = [58, 62, 220, 44] as const;

function layoutOf({ old, edited }: BothRuns): Layout {
  const serversOf = ({ timeline }: ComparedRun) =>
    timeline.actorsAt(timeline.last).flatMap(({ id }) => (timeline.isServer(id) ? [id] : []));
  const servers = [...new Set([...serversOf(old), ...serversOf(edited)])];
  const pitch = Math.min(MOST_PITCH, MOST_HEIGHT / Math.max(1, servers.length - 1));
  const height = FIRST_LANE + (servers.length - 1) * pitch + BOTTOM;
  return { servers, first: FIRST_LANE, pitch, log: 20, client: null, height };
}
