/** Reports the progress of a long step on stderr. */
import { say } from '../command-line/command-errors.ts';

const INTERVAL_MS = 2000;

/** Returns a function that prints `done` as a share of `total`, at most every two seconds. */
export function progressOf(step: string, total: number): (done: number) => void {
  let nextMs = performance.now() + INTERVAL_MS;
  return (done) => {
    if (performance.now() < nextMs) return;
    nextMs = performance.now() + INTERVAL_MS;
    say(`${step}: ${Math.floor((100 * done) / Math.max(1, total))}%`);
  };
}
