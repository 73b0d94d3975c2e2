/**
 * The command line of an `npm run` script. All scripts share the style of flags and help, and the exit codes.
 */

import { Command, CommanderError, InvalidArgumentError } from 'commander';

/** `name` is the name of the script in package.json. `parse` throws if a flag is wrong; it does not exit. */
export function scriptCommand(name: string): Command {
  return new Command(`npm run ${name} --`)
    .helpOption('--help', 'show this help')
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({ writeErr: () => {} });
}

/** Parses the value of a flag. Commander adds the flag and the value to the message of the error. */
type ValueParser<Value> = (text: string) => Value;

export function wholeNumber(least: number, most = Number.POSITIVE_INFINITY): ValueParser<number> {
  const range = Number.isFinite(most) ? `from ${least} to ${most}` : `of at least ${least}`;
  return (text) => {
    const number = Number(text);
    if (text !== '' && Number.isSafeInteger(number) && number >= least && number <= most) return number;
    throw new InvalidArgumentError(`It takes a whole number ${range}.`);
  };
}

export function oneOf<Value>(values: readonly Value[]): ValueParser<Value> {
  return (text) => {
    const found = values.find((value) => String(value) === text);
    if (found !== undefined) return found;
    throw new InvalidArgumentError(`"${text}" is not one of ${values.join(', ')}.`);
  };
}

/** A comma-separated list, which may be empty. */
export function listOf<Item>(parseItem: ValueParser<Item>): ValueParser<Item[]> {
  return (text) => text.split(',').flatMap((item) => (item === '' ? [] : [parseItem(item)]));
}

/**
 * Prints why a script failed, and its help, and sets exit code 2. After `--help` there is nothing to report.
 */
export function reportFailure(command: Command, cause: unknown): void {
  if (cause instanceof CommanderError && cause.exitCode === 0) return;
  console.error(`${cause instanceof Error ? cause.message : String(cause)}\n\n${command.helpInformation()}`);
  process.exitCode = 2;
}
