/**
 * Which entries are committed at each moment: those that any server has known to be committed by then. The
 * servers' present state cannot tell, because a restart resets the commit index and a snapshot drops terms.
 */

import { getOrInsert } from '../../lib/cache.ts';
import type { KnownView } from '../protocol/inspection.ts';
import { firstFrom } from './sorted.ts';
import type { TracedEntry } from './traced-log.ts';
import { ValueHistory } from './value-history.ts';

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
  /** The terms of the present cluster. */
  #terms = new Map<number, CommittedTerm>();
  /** The terms of the cluster at each moment: a new one may take over the names of the servers. */
  readonly #clusters = new ValueHistory<Map<number, CommittedTerm>>();
  /** The commit index of each server after its last step. */
  readonly #commitIndexes = new Map<string, number>();
  /** The last committed index that each server has had on its disk. Its log never ends before that. */
  readonly #storedIndexes = new Map<string, number>();

  /** Records the state of a server after a step. `last` is the last entry of its log. */
  follow(
    server: string,
    { commitIndex, durableIndex, logStart }: KnownView,
    last: TracedEntry | null,
    moment: number,
  ): void {
    this.#clusters.add(moment, this.#terms);
    if (commitIndex > 0) this.#storedIndexes.set(server, Math.min(commitIndex, durableIndex));
    const before = this.#commitIndexes.get(server) ?? 0;
    if (commitIndex === before) return;
    this.#commitIndexes.set(server, commitIndex);
    for (let entry = last; entry !== null && entry.index > before; entry = entry.previous)
      if (entry.index <= commitIndex) this.#add(entry, moment);
    if (logStart.index > before && 'term' in logStart) this.#add(logStart as EntryPosition, moment);
  }

  /**
   * Call this before `follow` for the state after a gap. If the server's data was deleted, the record begins
   * anew. Should the cluster still be the same, the next steps of the other servers restore it.
   */
  noticeGap(server: string, { lastLogIndex }: KnownView): void {
    if (lastLogIndex >= (this.#storedIndexes.get(server) ?? 0)) return;
    this.#terms = new Map();
    this.#commitIndexes.clear();
    this.#storedIndexes.clear();
  }

  /** The moment at which the cluster of the moment `at` committed the entry. Null if that is not known. */
  momentOf({ index, term }: EntryPosition, at = Number.POSITIVE_INFINITY): number | null {
    const advances = this.#clusters.at(at)?.get(term)?.advances ?? [];
    return advances[firstFrom(advances, index, (advance) => advance.index)]?.moment ?? null;
  }

  /** The range of indexes that is known to be committed in each term. */
  rangesAt(moment: number) {
    return [...(this.#clusters.at(moment) ?? [])].flatMap(([term, { firstIndex, advances }]) => {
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
    this.#clusters.forgetBefore(moment);
    for (const { advances } of this.#terms.values())
      advances.splice(0, firstFrom(advances, moment, (advance) => advance.moment) - 1);
  }

  #add({ index, term }: EntryPosition, moment: number): void {
    const committed = getOrInsert(this.#terms, term, () => ({ firstIndex: index, advances: [] }));
    committed.firstIndex = Math.min(committed.firstIndex, index);
    if (index > (committed.advances.at(-1)?.index ?? 0)) committed.advances.push({ index, moment });
  }
}
