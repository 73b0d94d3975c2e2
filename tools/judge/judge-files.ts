/** The command `judge`: judges recorded histories, and prints the verdicts. */
import { NotTextError } from '../../runtime/node/text-files/decode-text.ts';
import { readTextFile } from '../../runtime/node/text-files/read-text-file.ts';
import { progressPrinter, type VerdictOutput, withEscapes } from '../lib/terminal/verdict-output.ts';
import type { History } from './formats/history-file.ts';
import { MalformedHistory } from './formats/malformed-history.ts';
import { type ReadingOptions, readHistory } from './formats/read-history.ts';
import { UNKNOWN } from './operation.ts';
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
    const doubt = doubtAbout(verdict, history);
    const figures = figuresOf(verdict, history, seconds);
    if (doubt !== null) {
      output.printVerdict(`${path}: undecided: ${doubt.reason} ${figures}. ${doubt.fix}`);
      return EXIT_UNKNOWN;
    }
    output.printVerdict(`${path}: ${verdict.verdict} ${figures}`);
    if (verdict.verdict !== 'illegal') return EXIT_OK;
    for (const line of explanation(verdict, history)) output.printVerdict(`  ${line}`);
    return EXIT_ILLEGAL;
  } catch (error) {
    output.printVerdict(`${path}${problemOf(error)}`);
    return EXIT_UNKNOWN;
  }
}

/** Describes a problem with the file. Rethrows any other error. */
function problemOf(error: unknown): string {
  if (error instanceof MalformedHistory)
    return `${error.line === 0 ? '' : `:${error.line}`}: malformed: ${error.message}`;
  if (error instanceof NotTextError) return `: cannot be judged: ${error.message}.`;
  if (!(error instanceof Error && 'code' in error)) throw error;
  if (/^ERR_.*_TOO_(LONG|LARGE)$/.test(String(error.code)))
    return ': cannot be judged: it has more than 512 MB of text. Split it by keys: each key can be judged alone.';
  return `: cannot be read (${error.message}). Give the path of a history.`;
}

function progressOf(path: string, output: VerdictOutput): (progress: Progress) => void {
  const print = progressPrinter(output);
  return ({ keysDone, keys, steps }) =>
    print(() => `${path}: ${number(keysDone)} of ${number(keys)} keys, ${number(steps)} steps …`);
}

const number = (count: number) => count.toLocaleString('en');

function figuresOf({ operations, keys, steps }: Verdict, history: History, seconds: number): string {
  const size = `${number(operations)} operations, ${number(keys)} keys, ${number(steps)} steps`;
  const unknown = history.operations.filter(({ output }) => output === UNKNOWN).length;
  const succeeded = history.operations.length - unknown;
  const outcomes = `${number(succeeded)} succeeded, ${number(history.failed)} failed, ${number(unknown)} unknown`;
  return `(${history.model}; ${size}, ${seconds.toFixed(2)} s): ${outcomes}`;
}

interface Doubt {
  readonly reason: string;
  readonly fix: string;
}

/**
 * Why the history has no verdict, or null. An operation with an unknown outcome fits any order, so it can
 * hide a violation, but cannot cause one.
 */
function doubtAbout(verdict: Verdict, { operations, texts }: History): Doubt | null {
  if (verdict.verdict === 'illegal') return null;
  if (verdict.verdict === 'undecided') {
    const { limit, undecidedKeys: keys } = verdict;
    return {
      reason: `out of ${limit}; ${number(keys.length)} keys have no verdict, among them "${keys[0]}"`,
      fix: 'Judge again with a larger --seconds or --megabytes.',
    };
  }
  const unknown = operations.filter(({ output }) => output === UNKNOWN);
  const answered = unknown.filter((operation) => operation.return !== null);
  if (answered[0] !== undefined)
    return {
      reason: `${number(answered.length)} operations have a "return" time, but no "output"`,
      fix:
        'Record the result, which is {} for a write, or "return":null if the outcome is unknown. ' +
        `The first is ${texts.operation(answered[0])}`,
    };
  if (unknown.length < operations.length) return null;
  return {
    reason: 'no operation succeeded, so nothing was checked',
    fix: 'Check that the clients reach the system, and that their results are recorded.',
  };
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
