/** The command line of `npm run mutate`. */

import { availableParallelism } from 'node:os';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { scriptCommand, wholeNumber } from '../../lib/script-command.ts';

export interface Settings {
  /** Selects the mutants whose id contains this string. */
  readonly only: string | null;
  /** Selects the mutants of lines that differ from this commit. */
  readonly changed: string | null;
  readonly named: boolean;
  readonly list: boolean;
  /** Selects this many mutants at random. */
  readonly sample: number | null;
  readonly seed: number;
  readonly workers: number;
  readonly json: string | null;
  /** The file for the table of named bugs. */
  readonly table: string | null;
  /** One warning for each flag that was passed but has no effect. */
  readonly warnings: readonly string[];
}

/** Flags that are accepted so that existing scripts keep working, each with the reason why it is ignored. */
const ignoredFlags = {
  unknown: 'there is no list of equivalent mutants',
  seeds: 'mutants are not simulated',
  ticks: 'mutants are not simulated',
  states: 'mutants are not model-checked',
};

export function mutateCommand(): Command {
  const number = (flag: string, description: string) =>
    new Option(`${flag} <n>`, description).argParser(wholeNumber(1));
  const text = (flags: string, description: string) => new Option(flags, description).argParser(notAFlag);
  return scriptCommand('mutate')
    .description('Runs the protocol tests on mutants of the specification, and reports the survivors.')
    .addOption(
      text('--changed [commit]', 'only mutants of lines that differ from this commit').preset('HEAD'),
    )
    .addOption(text('--only <text>', 'only mutants whose id contains this string'))
    .option('--named', 'only the named bugs')
    .addOption(number('--sample', 'only N mutants, selected at random'))
    .addOption(number('--seed', 'the seed for --sample').default(1))
    .option('--list', 'print the selected mutants and run nothing')
    .addOption(number('--workers', 'the number of processes').default(availableParallelism(), 'one per core'))
    .addOption(
      text('--json <file>', 'write the score, the counts, every verdict and the survivors to a file'),
    )
    .addOption(text('--table <file>', 'write a Markdown table of the named bugs and what finds each'))
    .option('--unknown', `no effect: ${ignoredFlags.unknown}`)
    .addOption(number('--seeds', `no effect: ${ignoredFlags.seeds}`))
    .addOption(number('--ticks', `no effect: ${ignoredFlags.ticks}`))
    .addOption(number('--states', `no effect: ${ignoredFlags.states}`));
}

/** Throws an Error that names the invalid flag. */
export function readCommandLine(words: readonly string[], command = mutateCommand()): Settings {
  const given = command.parse(words, { from: 'user' }).opts<Partial<Settings>>();
  const warnings = Object.entries(ignoredFlags)
    .filter(([flag]) => flag in given)
    .map(([flag, reason]) => `--${flag} has no effect: ${reason}.`);
  return {
    only: null,
    changed: null,
    named: false,
    list: false,
    sample: null,
    json: null,
    table: null,
    ...(given as Pick<Settings, 'seed' | 'workers'>),
    warnings,
  };
}

/** Rejects a flag in place of a value, as in `--json --list`, where the file name is missing. */
function notAFlag(text: string): string {
  if (!text.startsWith('--')) return text;
  throw new InvalidArgumentError('This is a flag, but a value is needed here.');
}
