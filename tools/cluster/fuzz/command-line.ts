/** The command line of `npm run fuzz`. */

import type { Command } from 'commander';
import { scriptCommand } from '../../build/script-command.ts';
import { type SubjectName, subjectNames } from './exhaustive/subject.ts';

export type Settings = ReturnType<typeof readCommandLine>;

export function fuzzCommand(): Command {
  return scriptCommand('fuzz')
    .description('Feeds random and corrupted input to every decoder and to storage recovery.')
    .option('--runs <N>', 'the number of inputs for each target', '20000')
    .option('--seed <N>', 'the seed of the inputs', '1')
    .option('--target <name>', 'only this target, without the injected bugs')
    .option('--replay <file>', 'run one saved input of that target')
    .option(
      '--exhaustive <what>',
      `instead, try every bit flip and truncation of ${subjectNames.join(' or ')}`,
    )
    .option('--bytes <N>', 'the size of the log for --exhaustive, 1024 to 1048576', '65536')
    .option('--workers <N>', 'the number of threads, 1 to 16', '2')
    .option('--json', 'print one JSON object instead of text');
}

type Flags = Readonly<Partial<Record<string, string>>>;

/** Throws an Error that names the invalid flag. */
export function readCommandLine(given: readonly string[], command = fuzzCommand()) {
  command.parse(given, { from: 'user' });
  const { seed = '', runs = '', workers = '', bytes = '', ...flags } = command.opts<Flags>();
  const { json } = command.opts<{ readonly json?: boolean }>();
  if (flags.replay !== undefined && flags.target === undefined)
    throw new Error('--replay needs the target of the file: add --target NAME.');
  return {
    seed: wholeNumber('--seed', seed, [0, Number.MAX_SAFE_INTEGER]),
    runs: wholeNumber('--runs', runs, [0, 1e9]),
    workers: wholeNumber('--workers', workers, [1, 16]),
    json: json ?? false,
    /** Null for all targets. */
    target: flags.target ?? null,
    /** The path of a file with one input. */
    replay: flags.replay ?? null,
    exhaustive: flags.exhaustive === undefined ? null : subjectOf(flags.exhaustive),
    bytes: wholeNumber('--bytes', bytes, [1024, 2 ** 20]),
  };
}

function subjectOf(text: string): SubjectName {
  const found = subjectNames.find((name) => name === text);
  if (found !== undefined) return found;
  throw new Error(`--exhaustive takes ${subjectNames.join(' or ')}, not "${text}".`);
}

function wholeNumber(name: string, text: string, [least, most]: readonly [number, number]): number {
  const number = Number(text);
  if (text !== '' && Number.isSafeInteger(number) && number >= least && number <= most) return number;
  throw new Error(`${name} takes a whole number from ${least} to ${most}, not "${text}".`);
}
