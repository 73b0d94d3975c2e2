/** The command line of `npm run fuzz`. */

import type { Command } from 'commander';
import { oneOf, scriptCommand, wholeNumber } from '../../lib/script-command.ts';
import { ONLY_SHARD, type Shard, shardOption } from '../../lib/shard.ts';
import { type SubjectName, subjectNames } from './exhaustive/subject.ts';

export interface Settings {
  readonly seed: number;
  readonly runs: number;
  readonly shard: Shard;
  readonly workers: number;
  readonly json: boolean;
  /** Null for all targets. */
  readonly target: string | null;
  /** The path of a file with one input. */
  readonly replay: string | null;
  readonly exhaustive: SubjectName | null;
  readonly bytes: number;
}

export function fuzzCommand(): Command {
  return scriptCommand('fuzz')
    .description('Feeds random and corrupted input to every decoder and to storage recovery.')
    .option('--runs <N>', 'the number of inputs for each target', wholeNumber(0, 1e9), 20_000)
    .option('--seed <N>', 'the seed of the inputs', wholeNumber(0), 1)
    .addOption(shardOption('the inputs of each target').conflicts(['replay', 'exhaustive']))
    .option('--target <name>', 'only this target, without the injected bugs')
    .option('--replay <file>', 'run one saved input of that target')
    .option(
      '--exhaustive <what>',
      `instead, try every bit flip and truncation of ${subjectNames.join(' or ')}`,
      oneOf(subjectNames),
    )
    .option(
      '--bytes <N>',
      'the size of the log for --exhaustive, 1024 to 1048576',
      wholeNumber(1024, 2 ** 20),
      65_536,
    )
    .option('--workers <N>', 'the number of threads, 1 to 16', wholeNumber(1, 16), 2)
    .option('--json', 'print one JSON object instead of text');
}

/** Throws an Error that names the invalid flag. */
export function readCommandLine(given: readonly string[], command = fuzzCommand()): Settings {
  const flags = command.parse(given, { from: 'user' }).opts<Settings>();
  const { json = false, target = null, replay = null, exhaustive = null, shard = ONLY_SHARD } = flags;
  if (replay !== null && target === null)
    throw new Error('--replay needs the target of the file: add --target NAME.');
  return { ...flags, json, target, replay, exhaustive, shard };
}
