/** The error for a file that cannot be judged. */

export class MalformedHistory extends Error {
  override readonly name = 'MalformedHistory';
  /** One-based, or 0 if the error does not concern a single line. */
  readonly line: number;

  /** `fact` says what is wrong, and `fix` tells the reader what to do. Both are without a full stop. */
  constructor(line: number, fact: string, fix: string) {
    super(`${fact}. ${fix}.`);
    this.line = line;
  }
}
