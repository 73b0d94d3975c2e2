/** The result of an exploration, as text and as JSON. */

import { type Allowance, allowances, type Bounds } from './bounds.ts';
import type { Settings } from './command-line.ts';
import { unlimited } from './engine/spending.ts';
import type { Exploration } from './explore-cluster.ts';
import type { TraceStep } from './violating-run.ts';

export interface Effort {
  readonly seconds: number;
  /** CPU time, which other load on the machine does not affect. */
  readonly processorSeconds: number;
}

/** For --json. */
export function reportOf({ preset, bounds }: Settings, found: Exploration, effort: Effort): unknown {
  const { counterexample, traceLines, ...counts } = found;
  return {
    preset,
    bounds: Object.fromEntries(
      Object.entries(bounds).map(([name, most]) => [name, most === unlimited ? 'unlimited' : most]),
    ),
    ...counts,
    violation: counterexample?.violation ?? null,
    trace: counterexample === null ? null : traceLines.map((line) => JSON.parse(line)),
    ...effort,
    statesPerSecond: Math.round(found.distinct / effort.seconds),
    transitionsPerSecond: Math.round(found.searched / effort.seconds),
    transitionsPerProcessorSecond: Math.round(found.searched / effort.processorSeconds),
  };
}

export function textOfReport(settings: Settings, found: Exploration, effort: Effort): string {
  const { distinct, transitions, depth, locals, messages, coreSteps } = found;
  const { seconds, processorSeconds } = effort;
  return [
    boundsText(settings.bounds),
    `${count(distinct)} distinct states, ${count(transitions)} transitions, depth ${depth}`,
    `${count(locals)} local states, ${count(messages)} messages, ${count(coreSteps)} steps of the core`,
    `${seconds.toFixed(1)} s: ${count(distinct / seconds)} states/s, ${count(found.searched / seconds)} transitions/s ` +
      `(${count(found.searched / processorSeconds)} per CPU second)`,
    `two different states had the same fingerprint with probability ${found.collisionProbability.toExponential(1)}`,
    verdictText(found),
  ].join('\n');
}

/** Formats the run with one line per step. */
export function textOfTrace(trace: readonly TraceStep[]): string {
  return trace.map((step, index) => `${String(index + 1).padStart(3)}. ${step.text}`).join('\n');
}

function verdictText({ closed, counterexample, waiting, searched, distinct }: Exploration): string {
  if (counterexample !== null) {
    const { violation, trace } = counterexample;
    const { id, name, server, seen } = violation;
    return `VIOLATED after ${trace.length} steps: ${id} (${name}) on ${server}: ${seen}`;
  }
  if (closed) return 'CLOSED: every state within the bounds was explored, and no invariant is violated.';
  return `NOT CLOSED: ${count(waiting)} of ${count(distinct)} states were not explored (${count(searched)} transitions).`;
}

function boundsText(bounds: Bounds): string {
  const { servers, term, log } = bounds;
  const disks =
    bounds.disks.length === 0
      ? []
      : [`logs at the start: ${bounds.disks.map((log) => `[${log.join(' ')}]`).join(' ')}`];
  const some = allowances
    .filter((name) => bounds[name] > 0)
    .map((name) => `${nameOf(name)} <= ${amountText(bounds[name])}`);
  const members = bounds.voters === servers ? [] : [`${bounds.voters} of them members`];
  return [`${servers} servers`, ...members, `term <= ${term}`, `log <= ${log}`, ...some, ...disks].join(', ');
}

const nameOf = (name: Allowance) => name.replace('slow', 'slow ').toLowerCase();
const amountText = (most: number) => (most === unlimited ? 'unlimited' : most);
const count = (number: number) => Math.round(number).toLocaleString('en');
