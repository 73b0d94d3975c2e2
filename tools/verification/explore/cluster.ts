/** The servers of an exploration, and the interned local states, messages and histories seen so far. */

import type { LogEntry, LogIndex, NodeId, Term } from '../../../generated/vocabulary.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { Sending } from '../search/invented-messages.ts';
import { SearchedDisk } from '../search/searched-disk.ts';
import { snapshotBytes } from '../search/snapshot-writes.ts';
import { type Bounds, limitsOf } from './bounds.ts';
import { namelessForm } from './engine/canonical-form.ts';
import { InternedValues, type Permutation, permutationsOf } from './engine/interned-values.ts';
import { maxStateLength } from './engine/packed-state.ts';
import { Spending, unlimited } from './engine/spending.ts';
import { type History, noHistory } from './history-variables.ts';
import type { LocalState } from './local-state.ts';
import { unstarted } from './local-step.ts';

export class Cluster {
  readonly bounds: Bounds;
  /** All servers are interchangeable. */
  readonly servers: readonly NodeId[];
  readonly spending: Spending;
  /** The maximum number of equal messages in flight, a small integer. Further ones are lost. */
  readonly maxCopies: number;
  readonly permutations: readonly Permutation[];
  readonly locals: InternedValues<LocalState>;
  readonly messages: InternedValues<Sending>;
  readonly histories: InternedValues<History>;
  readonly #namelessForms = new InternedValues<string>([]);
  readonly #shapes: number[] = [];
  readonly #receivers: number[] = [];

  constructor(bounds: Bounds) {
    this.bounds = bounds;
    this.servers = Array.from({ length: bounds.servers }, (_, index) => `n${index + 1}` as NodeId);
    this.spending = new Spending(limitsOf(bounds));
    this.maxCopies = bounds.duplicates === unlimited ? 1 : maxStateLength;
    this.permutations = permutationsOf(this.servers);
    this.locals = new InternedValues(this.permutations);
    this.messages = new InternedValues(this.permutations);
    this.histories = new InternedValues(this.permutations);
    this.histories.numberOf(noHistory);
  }

  /**
   * The shape of a local state: a number that is equal for states that differ only in server names. States
   * that differ in other ways may have the same shape too.
   */
  shapeOf(local: number): number {
    while (this.#shapes.length <= local) {
      const next = this.locals.valueOf(this.#shapes.length);
      this.#shapes.push(this.#namelessForms.numberOf(namelessForm(next, next.server.id, this.servers)));
    }
    return this.#shapes[local] as number;
  }

  /** The index of the receiver in `servers`. */
  receiverOf(message: number): number {
    while (this.#receivers.length <= message)
      this.#receivers.push(this.servers.indexOf(this.messages.valueOf(this.#receivers.length).to));
    return this.#receivers[message] as number;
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
