import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  playTour,
  serverAt,
  serversIn,
  shownMomentOf,
} from '../../../tools/inspect/playground/played-tour.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { guidedTours } from '../../../tools/inspect/playground/tour-titles.ts';
import { readTour } from '../../../tools/inspect/playground/tours.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';

/** The told steps of a tour, each with the moment that the page shows. */
function shownSteps(name: string) {
  const text = readFileSync(new URL(`../../spec/scenarios/${name}.scenario.txt`, import.meta.url), 'utf8');
  const tour = readTour(name, text);
  const timeline = new Timeline();
  const playground = new Playground({ onMoment: (one) => timeline.take(one), isPaced: true });
  const played = playTour(tour, playground, timeline);
  const run = new RunHistory(timeline);
  run.update();
  const captions = tour.steps.map(({ caption }) => caption).filter((caption) => caption !== '');
  const steps = played.map((step, position) => {
    const moment = shownMomentOf(step, timeline, run);
    return { ...step, moment, caption: captions[position] ?? '', event: run.eventAt(moment)?.text };
  });
  return { steps, timeline };
}

describe('the steps of a tour', () => {
  test.each(guidedTours)('explain a server at which they point, in the order of time: %s', (name) => {
    const { steps, timeline } = shownSteps(name);

    for (const [position, { caption, targets, moment }] of steps.entries()) {
      const explained = serverAt(timeline, moment);
      const pointed = serversIn(targets);
      // A partition is no step of a server.
      if (pointed.length > 0 && explained !== null) expect(pointed, caption).toContain(explained);
      expect(moment, caption).toBeGreaterThan(steps[position - 1]?.moment ?? -1);
    }
  });

  test('Figure 8 stops where the leader knows of three copies and commits none (§5.4.2)', () => {
    const { steps, timeline } = shownSteps('figure-8');

    const step = steps.find(({ caption }) => caption.includes('must not commit'));

    expect(step?.event).toBe('S1 learns that S3 has its log up to 2');
    const leader = timeline.snapshotAt('S1', step?.moment ?? 0)?.view;
    const copies = Object.values(leader?.followers ?? {}).filter(({ matchIndex }) => matchIndex >= 2);
    expect(copies).toHaveLength(2);
    expect(leader?.commitIndex).toBe(0);
  });
});
