/** Summarizes the results of many seeds, as text and as JSON. */

import { allBranches } from '../../lib/chart/all-branches.ts';
import type { SeedResult } from './batch.ts';
import { replayLine, type Settings } from './command-line.ts';
import { drawPlan } from './plan.ts';
import type { SmallRun } from './shrink.ts';

export type Report = ReturnType<typeof reportOf>;

export function reportOf(
  settings: Settings,
  results: readonly SeedResult[],
  measured: { readonly seconds: number; readonly small: SmallRun | null },
) {
  const { seconds, small } = measured;
  const sum = (figure: (result: SeedResult) => number) =>
    results.reduce((total, result) => total + figure(result), 0);
  const coreSteps = sum(({ steps }) => steps);
  const failures = results.flatMap(({ seed, failure }) => {
    const replay = replayLine(seed, settings.ticks, settings.limits, settings.injectedBug);
    return failure === null ? [] : [{ seed, ...failure, replay }];
  });
  return {
    seeds: results.length,
    /** Of all shards together. */
    firstSeed: settings.seed,
    shard: settings.shard,
    ticks: sum(({ ticks }) => ticks),
    coreSteps,
    commands: sum(({ commands }) => commands),
    operations: sum(({ operations }) => operations),
    seconds,
    coreStepsPerSecond: Math.round(coreSteps / seconds),
    /** Per CPU second, so that other load on the machine does not affect it. */
    coreStepsPerProcessorSecond: Math.round(coreSteps / sum(({ processorSeconds }) => processorSeconds)),
    /** The combined digest of all seeds. It is the same on every machine. */
    digest: results.reduce((digest, result) => Math.imul(digest ^ result.digest, 0x0100_0193), 0),
    /** The numbers of the transitions that no seed took. */
    untakenBranches: allBranches
      .filter(({ number }) => results.every(({ branchCounts }) => branchCounts[number] === 0))
      .map(({ number }) => number),
    failures,
    shrunk: small && {
      ...small,
      replay: replayLine(small.seed, small.ticks, small.limits, settings.injectedBug),
    },
  };
}

const number = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 });

export function textOfReport(report: Report): string {
  const { seeds, firstSeed, shard, ticks, coreSteps, commands, operations, seconds } = report;
  const share = shard.count === 1 ? '' : `, shard ${shard.number}/${shard.count}`;
  const lines = [
    `${number.format(seeds)} seeds from ${firstSeed}${share}: ${number.format(ticks)} ticks, ` +
      `${number.format(coreSteps)} core steps, ${number.format(operations)} judged calls, ` +
      `${number.format(commands)} commands applied`,
    `${number.format(seconds)} s, ${number.format(report.coreStepsPerSecond)} core steps/s; ` +
      `${number.format(report.coreStepsPerProcessorSecond)} per CPU second`,
    `digest ${report.digest}`,
  ];
  // Some modes do not watch the core, and so cannot tell which transitions it has taken.
  if (coreSteps > 0) {
    lines.push(`${report.untakenBranches.length} of ${allBranches.length} transitions were never taken`);
    if (seeds > 1) for (const index of report.untakenBranches) lines.push(`  ${branchText(index)}`);
  }
  for (const failure of report.failures.slice(0, 20)) lines.push(...failureLines(failure));
  if (report.failures.length > 20) lines.push(`… and ${report.failures.length - 20} more failed seeds`);
  if (report.shrunk !== null) {
    const { failure, runs, replay, seed, ticks, limits } = report.shrunk;
    const { servers, clients, schedule } = drawPlan(seed, ticks, limits);
    lines.push(
      `shrunk in ${runs} runs to tick ${failure.atTick}, ${servers} servers, ${clients} clients, ` +
        `${schedule.length} scheduled faults: ${failure.seen}`,
      `  ${replay}`,
    );
  }
  lines.push(report.failures.length === 0 ? 'no violation' : `${report.failures.length} seeds failed`);
  return lines.join('\n');
}

function branchText(index: number): string {
  const branch = allBranches[index];
  if (branch === undefined) return String(index);
  const guard = branch.guard === null ? '' : `, ${branch.guard}`;
  return `${index} ${branch.state || 'server'} on ${branch.on}${guard}`;
}

function failureLines({
  seed,
  id,
  atTick,
  server,
  seen,
  replay,
}: Report['failures'][number]): readonly string[] {
  return [
    `seed ${seed}, tick ${atTick}${server === null ? '' : `, ${server}`}: ${id}. ${seen}`,
    `  ${replay}`,
  ];
}
