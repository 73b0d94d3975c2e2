/** The group that traces are of. Each group has its own log, so the traces of two do not merge. */

import { visibleText } from '../../runtime/raft/trace/visible-text.ts';

interface Life {
  /** Null for a single server. */
  readonly group: string | null;
  readonly file: string;
}

export class TracedGroup {
  #first: Life | null = null;

  /** Null if the traces are of single servers, or have no life line. */
  get name(): string | null {
    return this.#first?.group ?? null;
  }

  /**
   * Takes any line of a file, as JSON.parse returns it. If it begins a life in another group than the lines
   * before, returns two sentences: what differs, and what to do. Otherwise null.
   */
  conflictIn(line: unknown, file: string): string | null {
    const { kind, group } = (line ?? {}) as { readonly kind?: unknown; readonly group?: unknown };
    if (kind !== 'life') return null;
    const life = { group: typeof group === 'string' ? group : null, file };
    this.#first ??= life;
    const first = this.#first;
    if (life.group === first.group) return null;
    return first.file === file
      ? `it goes on with ${nameOf(life)} after ${nameOf(first)}. Give each group a file.`
      : `it is a trace of ${nameOf(life)}, and ${first.file} one of ${nameOf(first)}. Each group has its own log: ` +
          'choose the files of one group.';
  }
}

function nameOf({ group }: Life): string {
  return group === null ? 'a server without groups' : `the group "${visibleText(group)}"`;
}
