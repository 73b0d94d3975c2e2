/**
 * Takes a snapshot when the log becomes larger than the store. A small store thus keeps a short log, and a
 * large store is not snapshotted too often.
 */

import type { RaftNode } from '../../../../member/raft-node.ts';
import type { Clock, RunningTimer } from '../../../../raft/clock/clock.ts';
import type { NodeStatus } from '../../../../raft/node-status.ts';
import type { KeyValueMachine } from '../../../../store/key-value-machine.ts';

export interface LogCompactorOptions {
  readonly node: Pick<RaftNode, 'status' | 'trigger'>;
  /** The state machine of the node. */
  readonly machine: Pick<KeyValueMachine, 'appliedBytes' | 'storeBytes'>;
  readonly clock: Clock;
  /** The limits at which the node takes a snapshot in any case. */
  readonly limits: { readonly maxEntries: number; readonly maxBytes: number };
}

const CHECK_MS = 250;
/** A shorter log is not worth a snapshot. */
const MIN_BYTES = 24 * 1024 * 1024;
/**
 * All servers apply the same commands at about the same time. To stagger their snapshots, each voter takes
 * its snapshot at a different fraction of `limits`: `FIRST_SHARE` for the first voter in sorted order, rising
 * to `LAST_SHARE` for the last.
 */
const [FIRST_SHARE, LAST_SHARE] = [0.6, 0.9];

export class LogCompactor {
  readonly #options: LogCompactorOptions;
  /** `appliedBytes` at the last snapshot. */
  #compactedBytes = 0;
  #snapshotIndex = 0;
  #timer: RunningTimer;

  constructor(options: LogCompactorOptions) {
    this.#options = options;
    this.#timer = this.#startTimer();
  }

  stop(): void {
    this.#timer.cancel();
  }

  #startTimer(): RunningTimer {
    return this.#options.clock.startTimer(CHECK_MS, () => {
      this.#timer = this.#startTimer();
      this.#compactIfDue();
    });
  }

  #compactIfDue(): void {
    const { node } = this.#options;
    const status = statusOf(node);
    if (status === undefined) return this.stop();
    // The node took or received a snapshot that this compactor did not request.
    if (status.snapshotIndex > this.#snapshotIndex) this.#noteSnapshot(status.snapshotIndex);
    if (!this.#isDue(status) || sendsSnapshot(status)) return;
    this.#noteSnapshot(status.lastApplied);
    node.trigger({ type: 'CompactionRequested' });
  }

  #noteSnapshot(index: number): void {
    this.#snapshotIndex = index;
    this.#compactedBytes = this.#options.machine.appliedBytes;
  }

  #isDue(status: NodeStatus): boolean {
    const { machine, limits } = this.#options;
    const bytes = machine.appliedBytes - this.#compactedBytes;
    const share = shareOf(status);
    return (
      bytes >= Math.min(Math.max(MIN_BYTES, machine.storeBytes), share * limits.maxBytes) ||
      status.lastApplied - this.#snapshotIndex >= share * limits.maxEntries
    );
  }
}

/** Returns undefined if the node has stopped. */
function statusOf(node: LogCompactorOptions['node']): NodeStatus | undefined {
  try {
    return node.status();
  } catch {
    return undefined;
  }
}

function shareOf({ id, configuration: { voters } }: NodeStatus): number {
  const position = voters.toSorted().indexOf(id);
  return FIRST_SHARE + ((LAST_SHARE - FIRST_SHARE) * Math.max(0, position)) / Math.max(1, voters.length - 1);
}

/** A new snapshot would restart any snapshot transfer in progress. */
function sendsSnapshot({ followers }: NodeStatus): boolean {
  return Object.values(followers).some(({ progress }) => progress.startsWith('snapshot'));
}
