import { messageOf } from '../../../base/value-kinds.ts';
import { readTextFile } from '../../../node/text-files/read-text-file.ts';
import { CommandLineError } from '../command-errors.ts';

/** Reads one secret from each line. Throws CommandLineError, which names the setting. */
export function secretsInFile(setting: string, path: string, minLength = 1): readonly string[] {
  try {
    const lines = readTextFile(path).split('\n');
    const secrets = lines.map((line) => line.trim()).filter((line) => line !== '');
    if (secrets.length === 0) throw new Error('it is empty');
    if (secrets.some(({ length }) => length < minLength))
      throw new Error(`a secret has fewer than ${minLength} characters`);
    return secrets;
  } catch (cause) {
    throw new CommandLineError(
      `Cannot use --${setting} ${path}: ${messageOf(cause)}. Name a readable file with one secret per line.`,
      { cause },
    );
  }
}
