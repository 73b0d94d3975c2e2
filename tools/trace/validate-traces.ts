/** The command `validate-trace`: validates the traces of one cluster, and prints the verdicts. */

import { statSync } from 'node:fs';
import { NotTextError } from '../../runtime/node/text-files/decode-text.ts';
import { progressPrinter, type VerdictOutput, withEscapes } from '../lib/terminal/verdict-output.ts';
import { ClusterCheck } from './cluster-check.ts';
import { IllegalTrace, MalformedTrace } from './malformed.ts';
import { readLines } from './read-lines.ts';
import type { TraceFigures } from './server-validator.ts';
import { TraceValidator } from './trace-validator.ts';

/** Every step of every server is legal. */
export const EXIT_LEGAL = 0;
export const EXIT_ILLEGAL = 1;
/** The trace is malformed, or has gaps. */
export const EXIT_UNKNOWN = 2;

/**
 * Validates each file, and all files against each other. Returns the exit code, in which an illegal file
 * takes precedence over one without a verdict.
 */
export async function validateTraces(paths: readonly string[], output: VerdictOutput): Promise<number> {
  const cluster = new ClusterCheck();
  const codes: number[] = [];
  const escaped = withEscapes(output);
  for (const path of paths) codes.push(await validateTrace(path, cluster, escaped));
  return codes.includes(EXIT_ILLEGAL) ? EXIT_ILLEGAL : Math.max(EXIT_LEGAL, ...codes);
}

async function validateTrace(path: string, cluster: ClusterCheck, output: VerdictOutput): Promise<number> {
  const begin = performance.now();
  const validator = new TraceValidator(path, cluster);
  const { figures } = validator;
  let number = 0;
  try {
    const progress = progressOf(path, figures, output);
    for await (const line of readLines(path)) {
      number = line.number - 1;
      validator.take(line.value, line.number);
      number = line.number;
      progress(line.bytes);
    }
    if (figures.server === null) throw nothingToJudge(figures);
  } catch (thrown) {
    return printProblem(thrown, path, number + 1, output);
  }
  const seconds = (performance.now() - begin) / 1000;
  output.printVerdict(`${path}: ${summary(figures, seconds)}`);
  for (const note of figures.notes) output.printVerdict(`  ${note}`);
  return figures.gaps + figures.early + figures.notes.length === 0 ? EXIT_LEGAL : EXIT_UNKNOWN;
}

function nothingToJudge({ early }: TraceFigures): MalformedTrace {
  return new MalformedTrace(
    early === 0
      ? 'it is empty: no server has started.'
      : `it has only the end of a trace: ${figure(early, 'step')}, and not the state before them. Give the whole file, ` +
          'or a tail that includes a line beginning with {"kind":"life". `raftchart trace` draws it as it is.',
    { line: 1 },
  );
}

function printProblem(thrown: unknown, path: string, line: number, output: VerdictOutput): number {
  output.printVerdict(`${path}${problemOf(thrown, line)}`);
  if (thrown instanceof IllegalTrace || thrown instanceof MalformedTrace)
    for (const detail of thrown.details) output.printVerdict(`  ${detail}`);
  return thrown instanceof IllegalTrace ? EXIT_ILLEGAL : EXIT_UNKNOWN;
}

/** Describes a problem with the file. Rethrows any other error. */
function problemOf(thrown: unknown, line: number): string {
  if (thrown instanceof IllegalTrace) return `:${line}: illegal: ${thrown.message}`;
  if (thrown instanceof MalformedTrace) return `:${thrown.line ?? line}: cannot be judged: ${thrown.message}`;
  if (thrown instanceof NotTextError) return `: cannot be judged: ${thrown.message}.`;
  if (thrown instanceof RangeError)
    return `:${line}: cannot be judged: the line is too long, or nested too deeply (${thrown.message}).`;
  if (!(thrown instanceof Error && 'syscall' in thrown)) throw thrown;
  return `: cannot be read (${thrown.message}). Give the path of a trace.`;
}

function progressOf(path: string, figures: TraceFigures, output: VerdictOutput): (bytes: number) => void {
  const size = statSync(path).size;
  const print = progressPrinter(output);
  return (bytes) =>
    print(() => `${path}: ${figure(figures.steps, 'step')}, ${Math.floor((100 * bytes) / size)} % …`);
}

function figure(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

function summary(traced: TraceFigures, seconds: number): string {
  const { server, group, lives, steps, early, gaps, dropped, torn, otherChart } = traced;
  const whose = group === null ? server : `${server} in the group "${group}"`;
  const size = `${whose}; ${lives === 1 ? '1 life' : `${lives} lives`}, ${figure(steps, 'step')}`;
  const cut = torn === 0 ? '' : `, ${figure(torn, 'line')} cut off where a process was killed`;
  const written = otherChart === null ? '' : `, written with the chart ${otherChart}`;
  const figures = `(${size}${cut}${written}, ${seconds.toFixed(2)} s)`;
  const left = [
    ...(early === 0 ? [] : [`${figure(early, 'step')} before the first complete state were not judged`]),
    ...(gaps === 0
      ? []
      : [`${figure(dropped, 'step')} in ${figure(gaps, 'gap')} were never written, and so not judged`]),
  ];
  return left.length === 0 ? `legal ${figures}` : `legal as far as it goes: ${left.join('; ')} ${figures}`;
}
