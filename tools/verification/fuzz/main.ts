/** `npm run fuzz`: feeds random and corrupted input to every decoder and to storage recovery. */

import { isMainThread } from 'node:worker_threads';
import { reportFailure } from '../../lib/script-command.ts';
import { progressPrinter } from '../../lib/terminal/verdict-output.ts';
import { fuzzCommand, readCommandLine, type Settings } from './command-line.ts';
import { type ExhaustiveReport, exhaust } from './exhaustive/exhaustive.ts';
import { fuzzAll, replay, type TargetLine } from './fuzz-all.ts';
import { loadTargets, targetNamed } from './load-targets.ts';
import { serve } from './workers.ts';

/** Returns true if every target has the expected result. */
async function run(settings: Settings): Promise<boolean> {
  const { json, exhaustive } = settings;
  const print = progressPrinter({ printProgress: console.error });
  const progress = (text: string) => print(() => text);
  const began = performance.now();
  const seconds = () => Math.round((performance.now() - began) / 100) / 10;
  if (exhaustive !== null) {
    const report = await exhaust(exhaustive, settings, progress);
    console.log(json ? JSON.stringify({ ...report, seconds: seconds() }) : textOfExhaustive(report));
    return report.isFine;
  }
  const all = await loadTargets();
  const targets = settings.target === null ? all : [targetNamed(all, settings.target)];
  if (settings.replay !== null && settings.target !== null) {
    const result = await replay(targets, settings.target, settings.replay);
    console.log(json ? JSON.stringify({ target: settings.target, result }) : result);
    return result === 'accepted' || result === 'refused';
  }
  const lines = await fuzzAll(targets, settings, progress);
  const short = lines.map(({ finding, ...line }) => ({
    ...line,
    finding: finding && { kind: finding.kind, reason: finding.reason, bytes: finding.input.length },
  }));
  console.log(
    json ? JSON.stringify({ shard: settings.shard, targets: short, seconds: seconds() }) : textOfLines(lines),
  );
  return lines.every(({ isFine }) => isFine);
}

const number = (count: number) => count.toLocaleString('en');

/** Formats the findings as text. */
function textOfLines(lines: readonly TargetLine[]): string {
  return lines.map(textOfLine).join('\n');
}

function textOfLine(line: TargetLine): string {
  const { target, inputs, accepted, refused, finding, canary, isFine, replay } = line;
  if (canary && isFine) return `${target}: caught after ${number(inputs)} inputs (${finding?.kind})`;
  const figures = `${number(inputs)} inputs, ${number(accepted)} accepted, ${number(refused)} refused`;
  if (finding === null) return canary ? `${target}: NOT CAUGHT in ${figures}` : `${target}: ${figures}`;
  return [
    `${target}: ${finding.kind.toUpperCase()} after ${figures}`,
    `  ${finding.reason}`,
    `  minimized from ${finding.drawn.length} to ${finding.input.length} bytes: ${replay}`,
  ].join('\n');
}

const clusterLine = (kept: number, count: number) =>
  `${kept} of ${count} outcomes lose no acknowledged command in a cluster of three`;

function textOfExhaustive(report: ExhaustiveReport): string {
  const { subject, bytes, batches, entries, flips, truncations, violations, proofs } = report;
  const broken = proofs.filter((proof) => proof.broken !== null);
  return [
    `${subject}: ${number(bytes)} bytes, ${batches} batches, ${entries} entries at the end; ` +
      `${number(flips)} flips, ${number(truncations)} truncations`,
    ...report.endings.map(({ kind, outcome, count }) => `  ${kind}, ${number(count)}: ${outcome}`),
    `acknowledged batches silently lost: ${number(report.shortened)}`,
    ...(proofs.length === 0 ? [] : [clusterLine(proofs.length - broken.length, proofs.length)]),
    ...broken.map((proof) => `  BROKEN, ${proof.damage} (${proof.outcome}): ${proof.broken}`),
    ...violations.map((violation) => `  VIOLATION, ${violation}`),
  ].join('\n');
}

const command = fuzzCommand();

async function main(given: readonly string[]): Promise<void> {
  if (!(await run(readCommandLine(given, command)))) process.exitCode = 1;
}

if (!isMainThread) await serve();
else await main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));
