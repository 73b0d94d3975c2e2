/** Every entry that has been in a server's log, and when it was appended, committed and truncated. */

import type { KnownView } from '../protocol/inspection.ts';
import { firstFrom } from '../timeline/sorted.ts';
import type { TracedEntry } from '../timeline/traced-log.ts';
import { entryText } from './entry-text.ts';
import type { LoggedEntry } from './what-happened.ts';

type MutableEntry = { -readonly [Name in keyof LoggedEntry]: LoggedEntry[Name] };

export interface LogChange {
  readonly appended: readonly LoggedEntry[];
  readonly removed: readonly LoggedEntry[];
  /** The entries that the server did not know to be committed before. */
  readonly committed: readonly LoggedEntry[];
}

type Progress = 'storedIn' | 'committedIn' | 'appliedIn';
type Indexes = Pick<KnownView, 'durableIndex' | 'commitIndex' | 'lastApplied'>;

const none: readonly never[] = [];
/** Shared by all steps that do not change the log, which most do not. */
const nothing: LogChange = { appended: none, removed: none, committed: none };

export class LogHistory {
  readonly #server: string;
  /** In the order in which they were appended. */
  #all: MutableEntry[] = [];
  /** The current log, which is contiguous. */
  #log: MutableEntry[] = [];
  #last: TracedEntry | null = null;
  /** The highest index recorded so far as durable, as committed and as applied. */
  readonly #reached = { storedIn: 0, committedIn: 0, appliedIn: 0 };

  constructor(server: string) {
    this.#server = server;
  }

  get all(): readonly LoggedEntry[] {
    return this.#all;
  }

  /** Records the server's log after `moment`: its last entry, and its durable, commit and applied indexes. */
  follow(last: TracedEntry | null, indexes: Indexes, moment: number): LogChange {
    const changed = last === this.#last ? nothing : this.#take(last, moment);
    this.#advance('storedIn', indexes.durableIndex, moment);
    const committed = this.#advance('committedIn', indexes.commitIndex, moment);
    this.#advance('appliedIn', indexes.lastApplied, moment);
    if (committed === none) return changed;
    return { appended: changed.appended, removed: changed.removed, committed };
  }

  /** The entry at `index` in the log after `moment`. */
  at(index: number, moment: number): LoggedEntry | null {
    const present = this.#present(index);
    if (present !== undefined && present.appendedIn <= moment) return present;
    return this.#all.findLast((one) => one.index === index && isInLog(one, moment)) ?? null;
  }

  /** The entry with this index and term, even if it was removed later. */
  find(index: number, term: number): LoggedEntry | null {
    const present = this.#present(index);
    if (present?.term === term) return present;
    return this.#all.findLast((one) => one.index === index && one.term === term) ?? null;
  }

  /** The last `count` entries of the log after `moment`, oldest first. */
  lastAt(moment: number, count: number): readonly LoggedEntry[] {
    const found: LoggedEntry[] = [];
    let position = firstFrom(this.#all, moment + 1, ({ appendedIn }) => appendedIn) - 1;
    for (; position >= 0 && found.length < count; position -= 1) {
      const one = this.#all[position] as MutableEntry;
      if (isInLog(one, moment)) found.push(one);
    }
    return found.reverse();
  }

  forgetBefore(moment: number): void {
    const start = firstFrom(this.#all, moment, ({ appendedIn }) => appendedIn);
    // The log at the first retained moment still contains entries that were appended earlier.
    const older = this.#all.slice(0, start).filter((one) => isInLog(one, moment));
    this.#all = [...older.slice(-KEPT_ENTRIES), ...this.#all.slice(start)];
    const firstIndex = this.#all[0]?.index ?? 0;
    this.#log = this.#log.filter(({ index }) => index >= firstIndex);
  }

  #present(index: number): MutableEntry | undefined {
    return this.#log[index - (this.#log[0]?.index ?? 0)];
  }

  #take(last: TracedEntry | null, moment: number): LogChange {
    this.#last = last;
    const fresh: TracedEntry[] = [];
    let shared = last;
    for (; shared !== null && this.#present(shared.index)?.term !== shared.term; shared = shared.previous)
      fresh.push(shared);
    fresh.reverse();
    const removed = this.#keepUpTo(shared?.index ?? (fresh[0]?.index ?? 1) - 1, moment);
    return { appended: fresh.map((entry) => this.#append(entry, moment)), removed, committed: none };
  }

  #append(entry: TracedEntry, moment: number): MutableEntry {
    const { index, term } = entry;
    const copy: MutableEntry = {
      server: this.#server,
      index,
      term,
      text: entryText(entry),
      appendedIn: moment,
      storedIn: null,
      committedIn: null,
      appliedIn: null,
      removedIn: null,
    };
    this.#all.push(copy);
    this.#log.push(copy);
    return copy;
  }

  /** Truncates the log. Committed entries do not count as removed: a snapshot has replaced them. */
  #keepUpTo(index: number, moment: number): readonly LoggedEntry[] {
    const removed: MutableEntry[] = [];
    while ((this.#log.at(-1)?.index ?? 0) > index) {
      const entry = this.#log.pop() as MutableEntry;
      if (entry.committedIn !== null) continue;
      entry.removedIn = moment;
      removed.unshift(entry);
    }
    // The known entries end before `index`, because a snapshot has skipped those in between. Start afresh.
    if ((this.#log.at(-1)?.index ?? index) < index) this.#log = [];
    this.#reached.storedIn = Math.min(this.#reached.storedIn, index);
    return removed;
  }

  /**
   * Marks the entries up to `index` as durable, committed or applied at `moment`, according to `progress`.
   * Returns the entries that were not marked so before.
   */
  #advance(progress: Progress, index: number, moment: number): readonly LoggedEntry[] {
    const reached = this.#reached[progress];
    if (index <= reached) return none;
    this.#reached[progress] = index;
    const start = this.#log[0]?.index ?? 1;
    const fresh = this.#log.slice(Math.max(0, reached + 1 - start), Math.max(0, index + 1 - start));
    for (const entry of fresh) entry[progress] ??= moment;
    return fresh;
  }
}

/** How many older entries `forgetBefore` keeps when it trims the history. */
const KEPT_ENTRIES = 500;

const isInLog = ({ appendedIn, removedIn }: LoggedEntry, moment: number) =>
  appendedIn <= moment && (removedIn === null || removedIn > moment);
