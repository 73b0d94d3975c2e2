/**
 * The runtime, not the generated code, creates the state of Raft's charts and runs their timers. This file
 * records what it assumes about each chart, and refuses edits that it would ignore.
 */

import { DEFAULT_TTL_MS, lockTimerLengthMs } from '../../../runtime/calls/locks/lock-timers.ts';
import type { timerLengthMs } from '../../../spec/timers.ts';
import { endsChart, listOf } from '../chart.ts';
import type { ReadChart } from '../read-chart.ts';
import type { Refusals } from '../refusal.ts';
import type { SpecSource } from '../spec-source.ts';
import type { Timing } from './timers.ts';

/** The initial context of each chart, and the file that computes it. */
const contexts: Readonly<Record<string, { readonly code: string; readonly file: string }>> = {
  server: { code: '({ input }) => bootServerState(input)', file: 'spec/boot.ts' },
  followerProgress: { code: '({ input }) => input', file: 'spec/rules/replication.ts' },
  lockRequest: { code: '({ input }) => input', file: 'runtime/calls/locks/locks.ts' },
  migration: { code: '({ input }) => input', file: 'runtime/tables/migration.ts' },
  admission: { code: '({ input }) => input', file: 'runtime/node/cluster/admission.ts' },
};

/** The timers that the election timeout sets, with the numbers that stand for them in XState. */
const configuredDelays = { electionTimeout: 10, minimumElectionTimeout: 5 };

/** The defaults of the library and of the server. */
const defaultLengths = [
  { electionTimeoutMs: 400, heartbeatIntervalMs: 50 },
  { electionTimeoutMs: 400, heartbeatIntervalMs: 80 },
];

/** The leader timeout is the request timeout plus two election timeouts. */
const defaultLockLengths = { ttlMs: DEFAULT_TTL_MS, leaderTimeoutMs: 5800 };

/** The lengths that the runtime gives to the timers of a chart, under each default configuration. */
export async function timingsOf(source: SpecSource, { chart }: ReadChart): Promise<readonly Timing[]> {
  const delayOf = (timer: string) => Number(chart.delays.get(timer));
  if (chart.name === 'lockRequest') {
    const { ttlMs, leaderTimeoutMs } = defaultLockLengths;
    const condition = ` with a TTL of ${ttlMs} ms and a leader timeout of ${leaderTimeoutMs} ms`;
    return [{ condition, lengthOf: (timer) => lockTimerLengthMs(timer, delayOf(timer), defaultLockLengths) }];
  }
  if ((chart.parent ?? chart).name !== 'server' || source.timersFile === undefined)
    return [{ condition: '', lengthOf: delayOf }];
  const lengthMs = (await source.load(source.timersFile)).timerLengthMs as typeof timerLengthMs;
  return defaultLengths.map((lengths) => ({
    condition: ` with an election timeout of ${lengths.electionTimeoutMs} ms and a heartbeat every ${lengths.heartbeatIntervalMs} ms`,
    lengthOf: (timer, random, delay = delayOf(timer)) => lengthMs(timer, delay, lengths, () => random),
  }));
}

export function checkRuntimeAssumptions(
  read: ReadChart,
  timings: readonly Timing[],
  refusals: Refusals,
): void {
  const { chart, syntax } = read;
  const context = contexts[chart.name];
  if (context === undefined) return;
  const written = syntax.find(['context'])?.value.getText();
  if (written?.replace(/\s/g, '') !== context.code.replace(/\s/g, '')) {
    const problem = 'Only XState would use this context: the generated code is given its initial state.';
    const fix = `Write \`context: ${context.code}\`, and change the state in ${context.file} or in an entry action.`;
    refusals.add(syntax.location(['context']), problem, fix);
  }
  for (const [timer, usual] of Object.entries(configuredDelays)) {
    const delay = chart.delays.get(timer) ?? usual;
    const isIgnored = ({ lengthOf }: Timing) => lengthOf(timer, 0.5) === lengthOf(timer, 0.5, usual);
    if ((chart.parent ?? chart).name !== 'server' || delay === usual || !timings.every(isIgnored)) continue;
    const problem = `The delay ${delay} of '${timer}' has no effect: this timer follows the configured election timeout.`;
    const fix = `Write ${usual}, and change its case in spec/timers.ts, or the option electionTimeoutMs.`;
    refusals.add(syntax.locationInSetup(timer), problem, fix);
  }
  if (chart.name === 'migration') checkMigration(read, refusals);
  if (chart.name === 'admission')
    refuseTimers(
      read,
      refusals,
      'Delete it: PeersProbed follows once every peer has responded or timed out.',
    );
}

function refuseTimers({ chart }: ReadChart, refusals: Refusals, fix: string): void {
  for (const state of chart.states) {
    for (const timer of state.timers) {
      const { location } = listOf(state, { kind: 'after', timer }) ?? state;
      const problem = `The timer '${timer}' would never expire: the runtime has no timers for the ${chart.name} chart.`;
      refusals.add(location, problem, fix);
    }
  }
}

function checkMigration(read: ReadChart, refusals: Refusals): void {
  refuseTimers(
    read,
    refusals,
    'Delete it, and handle StepFailed instead: a request that times out raises that event.',
  );
  for (const state of read.chart.states) {
    if (!endsChart(state) || ['ended', 'failed'].includes(state.path)) continue;
    const problem = `The runtime would not notice that a migration has ended in '${state.path}'.`;
    refusals.add(state.location, problem, "Use the final state 'ended' or 'failed'.");
  }
}
