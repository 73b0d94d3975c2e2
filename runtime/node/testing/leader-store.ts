/** The shared store of a test cluster as a client sees it: it survives the loss of any member. */

import { RaftError } from '../../base/errors.ts';
import type { CallWindows } from '../../calls/call-window.ts';
import type { MapStore } from '../../calls/maps/shared-map.ts';
import type { RangeReader } from '../../calls/paged-follower.ts';
import { SharedStore } from '../../calls/shared-store.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import type { RangeFollower } from '../../member/range-follower.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import type { KeyRange } from '../../store/requests.ts';

interface Watch {
  readonly range: KeyRange;
  readonly reader: RangeReader;
  follower?: RangeFollower;
}

export class LeaderStore implements MapStore {
  readonly change: MapStore['change'];
  readonly read: MapStore['read'];
  readonly windows: CallWindows;
  readonly #leader: () => Promise<RaftNode>;
  readonly #watches = new Set<Watch>();
  #hasStopped = false;

  constructor(clock: Clock, leader: () => Promise<RaftNode>) {
    this.#leader = leader;
    const store = new SharedStore({
      clock,
      propose: (command) => this.#relay('command', command),
      read: (query) => this.#relay('query', query),
    });
    this.change = store.change.bind(store);
    this.read = store.read.bind(store);
    this.windows = store.windows;
  }

  follow(range: KeyRange, reader: RangeReader): { close(): void } {
    const watch: Watch = { range, reader };
    this.#watches.add(watch);
    if (this.#hasStopped) this.stop();
    else void this.#attach(watch);
    const close = () => {
      this.#watches.delete(watch);
      watch.follower?.close();
    };
    return { close };
  }

  /** Call when a member has become the leader. */
  moveWatches(): void {
    for (const watch of this.#watches) void this.#attach(watch);
  }

  stop(): void {
    this.#hasStopped = true;
    for (const { reader } of this.#watches) reader.stopped?.();
    this.#watches.clear();
  }

  async #relay(kind: 'command' | 'query', bytes: Uint8Array): Promise<Uint8Array> {
    const leader = await this.#leader();
    try {
      return await leader.sharedStore.relay(kind, bytes);
    } catch (cause) {
      // The session retries a command that may have taken effect.
      const mayRetry = cause instanceof RaftError && (kind === 'query' || cause.outcome === 'refused');
      if (!mayRetry || (await this.#leader()) === leader) throw cause;
      return await this.#relay(kind, bytes);
    }
  }

  /** After a failure, the next leader gets the watch. */
  async #attach(watch: Watch): Promise<void> {
    const { range, reader } = watch;
    watch.follower?.close();
    const leader = await this.#leader().catch(() => undefined);
    if (leader === undefined) return;
    // A new leader may not have applied what the reader has already seen.
    if (!(await leader.sharedStore.isUpToDate()) || !this.#watches.has(watch)) return;
    watch.follower?.close();
    watch.follower = leader.sharedStore.follow(range, {
      begin: (_, clock) => reader.begin(undefined, clock),
      pairs: (pairs) => reader.pairs(pairs),
      end: () => reader.end(),
      changes: (events) => reader.changes(events),
    });
  }
}
