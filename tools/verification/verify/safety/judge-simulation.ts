/** Interprets the simulator's report on an edit. */

import type { Outcome } from '../../../check/run-steps.ts';
import type { Report } from '../../simulate/report.ts';

export interface SimulationVerdict {
  /** The lines that describe the violation; null if there is none. */
  readonly violation: readonly string[] | null;
  /** Descriptions of the violated internal invariants. */
  readonly brokenRules: readonly string[];
}

/**
 * The simulator's id for requests without a response. Clients time out, so this is not a safety violation.
 */
const OPEN_REQUESTS = 'I19';
const ANSWERED = 'Every request is answered when nothing fails any more.';

/** Interprets the outcome of `simulate --json --only-harm`, if it ran. */
export function judgeSimulation(outcome: Outcome | undefined): SimulationVerdict {
  if (outcome?.isPassed !== false) return { violation: null, brokenRules: [] };
  const { output } = outcome;
  const report = reportIn(output);
  if (report === null || report.failures.length === 0)
    return { violation: [output.trimEnd()], brokenRules: [] };
  const { failures, shrunk } = report;
  const brokenRules = failures.some(({ id }) => id === OPEN_REQUESTS) ? [ANSWERED] : [];
  const violation = failures.find(({ id }) => id !== OPEN_REQUESTS);
  if (violation === undefined) return { violation: null, brokenRules };
  const shortest =
    shrunk?.failure.id === violation.id ? { ...shrunk.failure, replay: shrunk.replay } : violation;
  const server = shortest.server === null ? '' : ` on ${shortest.server}`;
  const lines = [
    `In a simulated cluster, after ${shortest.atTick} ms${server}: ${shortest.seen}`,
    '',
    `Replay it:                ${shortest.replay}`,
    `Open it in the inspector: ${shortest.replay} --trace run.ndjson && npm run inspect -- run.ndjson`,
  ];
  return { violation: lines, brokenRules };
}

/** Parses the simulator's JSON report. Returns null if there is none, because the simulator crashed. */
function reportIn(output: string): Report | null {
  try {
    return JSON.parse(output) as Report;
  } catch {
    return null;
  }
}
