/** One server of a run. Runs share servers copy-on-write. */

import type { Server } from '../../../generated/server/role.ts';
import { copyServerState } from '../../../generated/vocabulary.ts';
import type { Slowness } from './actions.ts';
import { type LeaseRounds, noRounds } from './lease-rounds.ts';
import type { SearchedDisk } from './searched-disk.ts';

export class SearchedServer {
  /** The run that may change this server. */
  readonly owner: object;
  live: Server;
  readonly disk: SearchedDisk;
  /** When each timer of the server's chart was started, on the server's clock; -1 if it is not running. */
  readonly timers: number[];
  /** The components that are slow until the next `work` action. */
  slowParts: Slowness = 0;
  /** The last entry that the state machine was given, or that its snapshot contains. */
  machineIndex = 0;
  /** Immutable. */
  rounds: LeaseRounds = noRounds;
  /** The tokens of the pending client requests. Immutable. */
  openRequests: readonly number[] = [];
  /** Cached hashes of the state class, see state-classes.ts; 0 if not computed yet. */
  fineClass = 0;
  coarseClass = 0;

  constructor(owner: object, from: Pick<SearchedServer, 'live' | 'disk' | 'timers'>) {
    this.owner = owner;
    this.live = from.live;
    this.disk = from.disk;
    this.timers = from.timers;
  }

  copyFor(owner: object): SearchedServer {
    const { live, disk, timers } = this;
    const copy = new SearchedServer(owner, {
      live: copyServerState(live),
      disk: disk.copy(),
      timers: timers.slice(),
    });
    copy.slowParts = this.slowParts;
    copy.machineIndex = this.machineIndex;
    copy.rounds = this.rounds;
    copy.openRequests = this.openRequests;
    return copy;
  }

  get isApplying(): boolean {
    return this.live.lastApplied < this.live.applyingIndex;
  }
}
