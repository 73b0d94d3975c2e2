/** The servers of an exploration. */

import type { LogEntry, LogIndex, NodeId, Term } from '../../../generated/vocabulary.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { Sending } from '../search/invented-messages.ts';
import { SearchedDisk } from '../search/searched-disk.ts';
import { snapshotBytes } from '../search/snapshot-writes.ts';
import { allowances, type Bounds, limitsOf } from './bounds.ts';
import { maxStateLength } from './engine/packed-state.ts';
import { Spending, unlimited } from './engine/spending.ts';
import { StateSpace } from './engine/state-space.ts';
import { type History, noHistory } from './history-variables.ts';
import type { LocalState } from './local-state.ts';
import { unstarted } from './local-step.ts';

const faults = {
  drop: allowances.indexOf('drops'),
  duplicate: allowances.indexOf('duplicates'),
  crash: allowances.indexOf('restarts'),
};

export class Cluster extends StateSpace<LocalState, Sending, History> {
  readonly bounds: Bounds;
  readonly servers: readonly NodeId[];

  constructor(bounds: Bounds) {
    const servers = Array.from({ length: bounds.servers }, (_, index) => `n${index + 1}` as NodeId);
    super({
      actors: servers,
      spending: new Spending(limitsOf(bounds)),
      faults,
      maxCopies: bounds.duplicates === unlimited ? 1 : maxStateLength,
      noHistory,
      ownerOf: ({ server }) => server.id,
    });
    this.bounds = bounds;
    this.servers = servers;
  }

  /** The servers before their first start. */
  unstarted(): readonly LocalState[] {
    const { voters, batch, disks, pieces, kept, priorities } = this.bounds;
    const first = simpleConfiguration(this.servers.slice(0, voters));
    const none = simpleConfiguration([]);
    const limits = {
      batchLimits: { maxBatchBytes: 1024, maxBatchEntries: batch },
      flowLimits: smallWindow,
      compactionLimits: { ...noAutomaticCompaction, keptEntries: kept, pieceBytes: snapshotBytes / pieces },
      priorities: this.servers.flatMap((id, index) => {
        const priority = priorities[index] ?? 0;
        return priority === 0 ? [] : [{ id, priority }];
      }),
    };
    const images = diskImages(this.servers, disks);
    return this.servers.map((id, index) => {
      const configuration = index < voters ? first : none;
      return unstarted(id, { configuration, ...limits }, images[index] as SearchedDisk);
    });
  }
}

/** Small limits, so that they are reached now and then. */
const smallWindow = { maxInFlightMessages: 2, maxInFlightBytes: 1024, maxUncommittedBytes: 1024 };

/** High limits, so that snapshots are only taken on request. */
const noAutomaticCompaction = { maxEntries: 1000, maxBytes: 1_000_000 };

function diskImages(
  servers: readonly NodeId[],
  disks: readonly (readonly number[])[],
): readonly SearchedDisk[] {
  const currentTerm = Math.max(0, ...disks.flat()) as Term;
  const leader =
    currentTerm === 0 ? undefined : servers[disks.findIndex((terms) => terms.includes(currentTerm))];
  return servers.map((_, index) => {
    const disk = new SearchedDisk();
    disk.logAtCrash = (disks[index] ?? []).map((term, before) => noop(before + 1, term));
    disk.contents = { ...disk.contents, currentTerm, votedFor: leader ?? null, log: disk.logAtCrash };
    return disk;
  });
}

const noop = (index: number, term: number): LogEntry => ({
  term: term as Term,
  index: index as LogIndex,
  kind: 'noop',
  command: new Uint8Array(0),
  configuration: null,
});
