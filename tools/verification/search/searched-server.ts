/** One server of a run. Runs share servers copy-on-write. */

import type { Server } from '../../../generated/server/role.ts';
import {
  cannotBeReplaced,
  copyServerState,
  type LeaseRound,
  leadershipEndMs,
  ledTerm,
  roundIsConfirmed,
} from '../../../generated/vocabulary.ts';
import { lastIndexOf, termIn } from '../../../spec/properties/cluster-view.ts';
import { leaseCovers } from '../../../spec/rules/leases.ts';
import { confirmedRound } from '../../../spec/rules/reads.ts';
import type { Slowness } from './actions.ts';
import type { ClientRequest } from './response-checker.ts';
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
  /** When it was started, on its own clock. */
  startedMs = 0;
  /** Immutable. */
  rounds: LeaseRounds = noRounds;
  /** The requests since its start, in the order of their tokens. Immutable. */
  requests: readonly ClientRequest[] = [];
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
    copy.startedMs = this.startedMs;
    copy.rounds = this.rounds;
    copy.requests = this.requests;
    copy.openRequests = this.openRequests;
    return copy;
  }

  /** As in the runtime, each server counts all its requests from 1, and starts again when it restarts. */
  get nextToken(): number {
    const last = this.requests.at(-1);
    return last === undefined ? 1 : last.event.token + last.count;
  }

  get isApplying(): boolean {
    return this.live.lastApplied < this.live.applyingIndex;
  }
}

/** The position of the last entry. */
export const endOf = (live: Server) => ({ index: lastIndexOf(live), term: termIn(live, lastIndexOf(live)) });

/**
 * The heartbeat rounds that a leader has started to renew its lease. They determine whether it is certain of
 * its leadership. Only such leaders run jobs, see runtime/raft/leadership. @thesis §6.4.1
 */
interface LeaseRounds {
  /** The oldest round that a majority has not confirmed. */
  readonly pending: LeaseRound | null;
  /** The latest round that a majority has confirmed. */
  readonly confirmed: LeaseRound | null;
}

const noRounds: LeaseRounds = { pending: null, confirmed: null };

/**
 * Call after each step. `beganMs` is the time at which heartbeats were requested, if this step requested
 * them.
 */
export function roundsAfterStep({ live, rounds }: SearchedServer, beganMs: number | undefined): LeaseRounds {
  const { pending, confirmed } = rounds;
  if (pending === null) {
    if (beganMs === undefined || ledTerm(live) === null) return rounds;
    return { pending: { term: live.currentTerm, round: live.readRound, beganMs }, confirmed };
  }
  if (roundIsConfirmed(live, pending)) return { pending: null, confirmed: pending };
  return pending.term === live.currentTerm ? rounds : { pending: null, confirmed };
}

/** True if a job may run on the server. `nowMs` is the time on its clock. */
export function isSureToLead({ live, rounds: { confirmed } }: SearchedServer, nowMs: number): boolean {
  return (confirmed !== null && nowMs < leadershipEndMs(live, confirmed)) || cannotBeReplaced(live);
}

/** True if the leader would serve a read without asking a majority. No operator may overrule that lease. */
export function readsByLease({ live }: SearchedServer, atMs: number): boolean {
  if (live.leaseLimits?.yieldsToOperator) return false;
  return leaseCovers(live, { atMs }, confirmedRound(live));
}
