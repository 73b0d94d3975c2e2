/** The durable state of a scenario server: term and vote, the log, and the newest complete snapshot. */

import { bootServerState } from '../../../spec/boot.ts';
import type { DiskView } from '../../../spec/properties/cluster-view.ts';
import type { ServerState } from '../../../spec/state.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../spec/vocabulary.ts';

/** The options of the `cluster` command. By default, batches are large and compaction is rare. */
export interface Limits {
  readonly maxBatchEntries: number;
  readonly maxEntries: number;
  readonly keptEntries: number;
  readonly pieceBytes: number;
  /** The number of the preferred leader; 0 for none. */
  readonly preferred: number;
  /** The minimum election timeout that leader leases rely on; 0 disables lease reads. */
  readonly leaseMs: number;
}

/** A pending write. */
export type Write =
  | { readonly kind: 'saveTermAndVote'; readonly currentTerm: Term; readonly votedFor: NodeId | null }
  | { readonly kind: 'saveEntries'; readonly entries: readonly LogEntry[] }
  | { readonly kind: 'saveLogStart'; readonly start: LogPosition; readonly keepsRest: boolean };

/** A server's id and startup options. */
export interface Beginning {
  readonly id: NodeId;
  readonly configuration: Configuration;
  readonly limits: Limits;
}

/** The maximum clock drift that leases tolerate. */
const CLOCK_DRIFT = 0.2;

export class ScenarioDisk implements DiskView {
  currentTerm = 0 as Term;
  votedFor: NodeId | null = null;
  snapshot: SnapshotMetadata | null = null;
  /** The snapshot's data. */
  content = new Uint8Array(0);
  logStart: LogPosition = { index: 0 as LogIndex, term: 0 as Term };
  log: LogEntry[] = [];

  /** Returns the state at startup. Entries that do not continue the snapshot are discarded from the disk. */
  boot({ id, configuration, limits }: Beginning): ServerState {
    const { maxBatchEntries, preferred, leaseMs, ...compactionLimits } = limits;
    const state = bootServerState({
      id,
      configuration,
      batchLimits: { maxBatchBytes: 1_000_000, maxBatchEntries },
      flowLimits: { maxInFlightMessages: 4, maxInFlightBytes: 1_000_000, maxUncommittedBytes: 1_000_000 },
      compactionLimits: { maxBytes: 1_000_000, ...compactionLimits },
      priorities: preferred === 0 ? [] : [{ id: `n${preferred}` as NodeId, priority: 1 }],
      leaseLimits: leaseMs === 0 ? null : { minimumElectionTimeoutMs: leaseMs, clockDrift: CLOCK_DRIFT },
      currentTerm: this.currentTerm,
      votedFor: this.votedFor,
      snapshot: this.snapshot,
      log: this.log,
    });
    this.logStart = state.logStart;
    this.log = state.log.slice();
    return state;
  }

  write(change: Write): void {
    switch (change.kind) {
      case 'saveTermAndVote':
        this.currentTerm = change.currentTerm;
        this.votedFor = change.votedFor;
        return;
      case 'saveEntries': {
        const [first] = change.entries;
        if (first !== undefined) this.log.length = first.index - this.logStart.index - 1;
        this.log.push(...change.entries);
        return;
      }
      case 'saveLogStart':
        this.log = change.keepsRest ? this.log.filter(({ index }) => index > change.start.index) : [];
        this.logStart = change.start;
    }
  }

  /** Fills the log with entries of these terms. Each command is the entry's `index@term`. */
  fill(term: number, terms: readonly number[]): void {
    this.currentTerm = term as Term;
    this.log = terms.map((each, index) => ({
      index: (index + 1) as LogIndex,
      term: each as Term,
      kind: 'command',
      configuration: null,
      command: new TextEncoder().encode(`${index + 1}@${each}`),
    }));
  }
}
