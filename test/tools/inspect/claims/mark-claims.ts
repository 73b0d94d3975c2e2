/** Compares the marks of the entries, and the notes beside the logs, with the truth. */

import { holdersOf, markAt, noteOnEntries } from '../../../../tools/inspect/run/entry-fate.ts';
import type { RunHistory } from '../../../../tools/inspect/run/run-history.ts';
import type { Timeline } from '../../../../tools/inspect/timeline/timeline.ts';
import { check, checkText, type Truth } from './truth.ts';

export function checkMarks(truth: Truth, timeline: Timeline, run: RunHistory, moment: number): void {
  const commitIndex = timeline.commits.indexAt(moment);
  check(commitIndex === truth.committed.length, `the commit line is at ${commitIndex}`);
  for (const id of truth.ids) {
    for (const entry of truth.state(id).log) {
      const name = `${entry.index}@${entry.term} of ${id}`;
      const { fate, isAlone } = markAt(timeline, moment, entry);
      const trueFate = truth.isCommitted(entry) ? 'committed' : truth.isLost(entry) ? 'lost' : 'open';
      check(fate === trueFate, `${name} is ${fate}`);
      const isHeld = truth.isCommitted(entry) || truth.running.some((one) => truth.has(one, entry));
      check(isAlone !== isHeld, `the dashes of ${name}`);
      const isFilled = (run.commitOf(entry) ?? Number.POSITIVE_INFINITY) <= moment;
      check(isFilled === truth.isCommitted(entry), `the timeline's mark of ${name}`);
      const holders = holdersOf(timeline, moment, entry).join();
      check(holders === truth.ids.filter((one) => truth.has(one, entry)).join(), `${name} is on ${holders}`);
    }
    for (const leader of truth.inRole('leader')) {
      const missing = truth.state(id).log.filter((entry) => !truth.has(leader, entry));
      const isOnlyHolder = missing.every(
        (entry) => !truth.ids.some((one) => one !== id && truth.has(one, entry)),
      );
      checkText(`the note on ${id}`, noteOnEntries(timeline, moment, id, leader), [
        [/only on \w+:?/, () => missing.length > 0 && isOnlyHolder],
        [
          /\w+ can overwrite (it|them)/,
          (them) => (them === 'it' ? missing.length === 1 : missing.length > 1),
        ],
        [
          /\w+ will overwrite (it|them)/,
          () => missing.length > 0 && missing.every((entry) => truth.isLost(entry)),
        ],
      ]);
    }
  }
}
