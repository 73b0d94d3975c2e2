/**
 * Tracks which Raft group the traces belong to. Each group has its own log, so traces of different groups
 * cannot be merged.
 */

import { visibleText } from '../../runtime/base/visible-text.ts';
import { fieldsOf } from './line-kinds.ts';

interface Life {
  /** Null for a standalone server. */
  readonly group: string | null;
  readonly file: string;
}

export class TracedGroup {
  #first: Life | null = null;

  /** Null if the traces are from standalone servers, or have no `life` line. */
  get name(): string | null {
    return this.#first?.group ?? null;
  }

  /**
   * Accepts any parsed line of a file. Returns an error message if it is a `life` line of a different group
   * than the earlier ones, and null otherwise.
   */
  conflictIn(line: unknown, file: string): string | null {
    const { kind, group } = fieldsOf(line);
    if (kind !== 'life') return null;
    const life = { group: typeof group === 'string' ? group : null, file };
    this.#first ??= life;
    const first = this.#first;
    if (life.group === first.group) return null;
    return first.file === file
      ? `it continues with ${nameOf(life)} after ${nameOf(first)}. Give each group a file.`
      : `it is a trace of ${nameOf(life)}, and ${first.file} one of ${nameOf(first)}. Each group has its own log: ` +
          'choose the files of one group.';
  }
}

function nameOf({ group }: Life): string {
  return group === null ? 'a server without groups' : `the group "${visibleText(group)}"`;
}
