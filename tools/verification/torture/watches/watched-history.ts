/**
 * Checks what watchers of the whole store receive: every revision once, in order, with all its events in one
 * response, and the same on every server.
 */

/** An event as the gateway sends it, with key and value decoded. */
export interface WatchedEvent {
  readonly revision: number;
  readonly key: string;
  /** Null if the key was deleted. */
  readonly value: string | null;
}

/** A prefix of this length identifies the put that wrote a value. */
const COMPARED_LENGTH = 40;

export class WatchedHistory {
  readonly violations: string[] = [];
  /** The number of revisions that were compared. */
  comparedCount = 0;
  /** The events of each revision, as a client or watcher has first seen them. */
  readonly #texts = new Map<number, string>();
  #compacted = 0;

  /** Called when a write was acknowledged, with the events that it must have. */
  acknowledge(events: readonly WatchedEvent[]): void {
    this.#compare('The client that wrote it', events);
  }

  /** Called before a client compacts the store. */
  compact(revision: number): void {
    this.#compacted = Math.max(this.#compacted, revision);
  }

  /**
   * Checks one watch response. `next` is the first revision that the watcher has not received. Returns the
   * new value of `next`.
   */
  take(watcher: string, next: number, events: readonly WatchedEvent[]): number {
    let due = next;
    for (const group of byRevision(events)) {
      const { revision } = group[0] as WatchedEvent;
      if (revision < due) this.#fail(`${watcher} received events of revision ${revision} after ${due - 1}.`);
      if (revision > due) this.#fail(`${watcher} received revision ${revision}, but not ${due}.`);
      this.#compare(watcher, group);
      due = Math.max(due, revision + 1);
    }
    return due;
  }

  /** Called when a server has canceled a watcher because of a compaction. Returns the next revision. */
  skip(watcher: string, next: number, firstWatchable: number): number {
    if (firstWatchable <= next || firstWatchable > this.#compacted + 1)
      this.#fail(
        `${watcher} waited for revision ${next}, and was told to continue at ${firstWatchable}; ` +
          `the store was compacted up to ${this.#compacted}.`,
      );
    return Math.max(next, firstWatchable);
  }

  #compare(reader: string, events: readonly WatchedEvent[]): void {
    const { revision } = events[0] as WatchedEvent;
    const text = events.map(textOf).join(', ');
    const known = this.#texts.get(revision);
    if (known === undefined) this.#texts.set(revision, text);
    else this.comparedCount += 1;
    if (known !== undefined && known !== text)
      this.#fail(`${reader} has for revision ${revision}: ${text}. Others have: ${known}.`);
  }

  #fail(message: string): void {
    this.violations.push(message);
  }
}

function textOf({ key, value }: WatchedEvent): string {
  return value === null ? `${key} deleted` : `${key} = ${value.slice(0, COMPARED_LENGTH)}`;
}

/** Groups consecutive events with the same revision. */
function byRevision(events: readonly WatchedEvent[]): readonly (readonly WatchedEvent[])[] {
  const groups: WatchedEvent[][] = [];
  for (const event of events) {
    const group = groups.at(-1);
    if (group?.[0]?.revision === event.revision) group.push(event);
    else groups.push([event]);
  }
  return groups;
}
