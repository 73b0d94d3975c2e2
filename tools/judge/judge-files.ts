/** The command `judge`: judges recorded histories, and prints the verdicts. */
import { NotUtf8Error, TextTooLongError } from '../../runtime/node/text-files/decode-text.ts';
import { PackedFileError } from '../../runtime/node/text-files/packed-files.ts';
import { readTextFile } from '../../runtime/node/text-files/read-text-file.ts';
import { progressPrinter, type VerdictOutput, withEscapes } from '../lib/terminal/verdict-output.ts';
import type { History } from './formats/history-file.ts';
import { MalformedHistory } from './formats/malformed-history.ts';
import { type ReadingOptions, readHistory } from './formats/read-history.ts';
import type { Illegal, Limits, Progress, Verdict } from './verdict.ts';

export const EXIT_OK = 0;
export const EXIT_ILLEGAL = 1;
/** For an undecided verdict, and for files that cannot be read. */
export const EXIT_UNKNOWN = 2;

/**
 * Judges each file. Returns the exit code: an illegal history takes precedence over a file without a verdict.
 */
export function judgeFiles(
  paths: readonly string[],
  { initial, ...limits }: Limits & ReadingOptions,
  output: VerdictOutput,
): number {
  const reading = initial === undefined ? {} : { initial };
  const escaped = withEscapes(output);
  const codes = paths.map((path) => judgeFile(path, limits, reading, escaped));
  return codes.includes(EXIT_ILLEGAL) ? EXIT_ILLEGAL : Math.max(EXIT_OK, ...codes);
}

function judgeFile(path: string, limits: Limits, reading: ReadingOptions, output: VerdictOutput): number {
  const start = performance.now();
  try {
    const history = readHistory(readTextFile(path), reading);
    const verdict = history.judge({ ...limits, progress: progressOf(path, output) });
    const seconds = (performance.now() - start) / 1000;
    output.printVerdict(`${path}: ${verdictText(verdict, history.model, seconds)}`);
    if (verdict.verdict === 'illegal')
      for (const line of explanation(verdict, history)) output.printVerdict(`  ${line}`);
    return { ok: EXIT_OK, illegal: EXIT_ILLEGAL, undecided: EXIT_UNKNOWN }[verdict.verdict];
  } catch (error) {
    output.printVerdict(`${path}${problemOf(error)}`);
    return EXIT_UNKNOWN;
  }
}

/** Describes a problem with the file. Rethrows any other error. */
function problemOf(error: unknown): string {
  if (error instanceof MalformedHistory)
    return `${error.line === 0 ? '' : `:${error.line}`}: malformed: ${error.message}`;
  if (error instanceof NotUtf8Error) return `:${error.line}: ${error.message}.`;
  if (error instanceof PackedFileError) return `: cannot be judged: ${error.message}.`;
  if (error instanceof TextTooLongError) return `: ${error.message} by keys: each key can be judged alone.`;
  if (!(error instanceof Error && 'code' in error)) throw error;
  return `: cannot be read (${error.message}). Give the path of a history.`;
}

function progressOf(path: string, output: VerdictOutput): (progress: Progress) => void {
  const print = progressPrinter(output);
  return ({ keysDone, keys, steps }) =>
    print(() => `${path}: ${number(keysDone)} of ${number(keys)} keys, ${number(steps)} steps …`);
}

const number = (count: number) => count.toLocaleString('en');

function verdictText(verdict: Verdict, model: string, seconds: number): string {
  const { operations, keys, steps } = verdict;
  const size = `${number(operations)} operations, ${number(keys)} keys, ${number(steps)} steps`;
  const figures = `(${model}; ${size}, ${seconds.toFixed(2)} s)`;
  if (verdict.verdict !== 'undecided') return `${verdict.verdict} ${figures}`;
  const [first] = verdict.undecidedKeys;
  const undecided = `${number(verdict.undecidedKeys.length)} keys have no verdict, among them "${first}"`;
  const fix = 'Judge again with a larger --seconds or --megabytes.';
  return `undecided: out of ${verdict.limit}; ${undecided} ${figures}. ${fix}`;
}

function explanation(verdict: Illegal<unknown, unknown>, { texts, remarks }: History): readonly string[] {
  const { key, longest, unplaceable, shrunk } = verdict;
  const name = texts.key(key);
  return [
    `${name === '' ? 'the register' : `key ${name}`}: ${number(longest.length)} operations have a legal order; ` +
      'the last of them:',
    ...longest.slice(-5).map((operation) => `  ${texts.operation(operation)}`),
    'the next operation has no legal position:',
    `  ${texts.operation(unplaceable)}`,
    `these ${number(shrunk.length)} operations alone are not linearizable:`,
    ...shrunk.slice(0, 30).map((operation) => `  ${texts.operation(operation)}`),
    ...remarks(verdict),
  ];
}
