/** The boot images of the model: empty disks, and disks with a term, a vote and a log. */

import type { BootImage } from '../../../spec/boot.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { LogEntry, LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { getOrInsert } from '../../lib/cache.ts';

const made = new Map<string, LogEntry>();

/** Returns a shared object for each term and index. */
export function entryAt(term: number, index: number): LogEntry {
  return getOrInsert(made, `${term}/${index}`, () => {
    const command = index % 2 === 0 ? new Uint8Array([term, index]) : new Uint8Array(0);
    const kind = command.byteLength === 0 ? 'noop' : 'command';
    return { term: term as Term, index: index as LogIndex, kind, command, configuration: null };
  });
}

/** n1, which is the server under test, and its peers. */
export function voters(clusterSize: number): readonly NodeId[] {
  return Array.from({ length: clusterSize }, (_, position) => `n${position + 1}` as NodeId);
}

interface Disk {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  /** Terms of the entries, from index 1 on. */
  readonly terms: readonly number[];
}

const disks: readonly Disk[] = [
  { currentTerm: 0, votedFor: null, terms: [] },
  { currentTerm: 1, votedFor: null, terms: [1] },
  { currentTerm: 2, votedFor: 'n1', terms: [1, 2] },
  { currentTerm: 2, votedFor: 'n2', terms: [1, 1] },
];

/** Small batches, so that short logs need several messages. */
const batchLimits = { maxBatchBytes: 3, maxBatchEntries: 2 };

/** The leader may have only one message in flight per follower, and only one uncommitted byte. */
const flowLimits = { maxInFlightMessages: 1, maxInFlightBytes: 100, maxUncommittedBytes: 1 };

/** Like `flowLimits`, but `maxUncommittedBytes` is large enough for all entries of a graph. */
export const roomyLimits = { ...flowLimits, maxUncommittedBytes: 100 };

/** High enough that no snapshot is triggered automatically. The snapshot graph sets its own limits. */
const compactionLimits = { maxEntries: 100, maxBytes: 1000, keptEntries: 0, pieceBytes: 2 };

/** An empty disk of n1, with the given overrides. */
export function imageWith(given: Pick<BootImage, 'configuration'> & Partial<BootImage>): BootImage {
  return {
    id: 'n1' as NodeId,
    batchLimits,
    flowLimits,
    compactionLimits,
    currentTerm: 0 as Term,
    votedFor: null,
    snapshot: null,
    log: [],
    ...given,
  };
}

export function bootImages(clusterSize: number): readonly BootImage[] {
  const known = voters(clusterSize);
  const fitting = disks.filter(
    ({ votedFor }) => votedFor === null || known.some((voter) => voter === votedFor),
  );
  const configuration = simpleConfiguration(known);
  return fitting.map(({ currentTerm, votedFor, terms }) =>
    imageWith({
      configuration,
      currentTerm: currentTerm as Term,
      votedFor: votedFor as NodeId | null,
      log: terms.map((term, position) => entryAt(term, position + 1)),
    }),
  );
}
