/**
 * Which entries are committed at each moment: those that any server has known to be committed by then. The
 * servers' present state cannot tell, because a restart resets the commit index and a snapshot drops terms.
 */

import { getOrInsert } from '../../lib/cache.ts';
import type { KnownView } from '../protocol/inspection.ts';
import { firstFrom } from './sorted.ts';
import type { TracedEntry } from './traced-log.ts';

export interface EntryPosition {
  readonly index: number;
  readonly term: number;
}

/** One leader appended all entries of a term, so each is committed with any later one. @paper §5.3 */
interface CommittedTerm {
  /** The lowest index that is known to have this term. */
  firstIndex: number;
  /** When the last committed index of the term advanced, in chronological order. */
  readonly advances: { readonly index: number; readonly moment: number }[];
}

export class Commits {
  readonly #terms = new Map<number, CommittedTerm>();
  /** The commit index of each server after its last step. */
  readonly #commitIndexes = new Map<string, number>();

  /** Records the state of a server after a step. `last` is the last entry of its log. */
  follow(
    server: string,
    { commitIndex, logStart }: KnownView,
    last: TracedEntry | null,
    moment: number,
  ): void {
    const before = this.#commitIndexes.get(server) ?? 0;
    if (commitIndex === before) return;
    this.#commitIndexes.set(server, commitIndex);
    for (let entry = last; entry !== null && entry.index > before; entry = entry.previous)
      if (entry.index <= commitIndex) this.#add(entry, moment);
    if (logStart.index > before && 'term' in logStart) this.#add(logStart as EntryPosition, moment);
  }

  /** The moment at which the entry was committed, or null if it is not known to be committed. */
  momentOf({ index, term }: EntryPosition): number | null {
    const advances = this.#terms.get(term)?.advances ?? [];
    return advances[firstFrom(advances, index, (advance) => advance.index)]?.moment ?? null;
  }

  /** The range of indexes that is known to be committed in each term. */
  rangesAt(moment: number) {
    return [...this.#terms].flatMap(([term, { firstIndex, advances }]) => {
      const last = advances[firstFrom(advances, moment + 1, (advance) => advance.moment) - 1];
      return last === undefined ? [] : [{ term, firstIndex, lastIndex: last.index }];
    });
  }

  /** The highest committed index. */
  indexAt(moment: number): number {
    return this.rangesAt(moment).reduce((index, { lastIndex }) => Math.max(index, lastIndex), 0);
  }

  /** Keeps the last earlier advance of each term, which stands for all before it. */
  forgetBefore(moment: number): void {
    for (const { advances } of this.#terms.values())
      advances.splice(0, firstFrom(advances, moment, (advance) => advance.moment) - 1);
  }

  #add({ index, term }: EntryPosition, moment: number): void {
    const committed = getOrInsert(this.#terms, term, () => ({ firstIndex: index, advances: [] }));
    committed.firstIndex = Math.min(committed.firstIndex, index);
    if (index > (committed.advances.at(-1)?.index ?? 0)) committed.advances.push({ index, moment });
  }
}
