/** Reports when a server's disk fills up and when space is available again. */

import type { ReportProblem } from '../node-problem.ts';
import { describeNeed } from '../storage/space-need.ts';
import type { Storage } from '../storage/storage.ts';

export interface DiskWatchDependencies {
  readonly id: string;
  readonly storage: Pick<Storage, 'spaceNeed'>;
  readonly onProblem: ReportProblem;
}

/** The write that did not fit: log entries, a local snapshot, or a snapshot from the leader. */
type Refused = 'entries' | 'ownSnapshot' | 'receivedSnapshot';

const consequences: Readonly<Record<Refused, string>> = {
  entries: 'saves no entries, rejects commands and cannot be the leader',
  ownSnapshot: 'cannot take a snapshot, so its log grows',
  receivedSnapshot: 'cannot store the snapshot that its leader sends, and falls behind',
};

export class DiskWatch {
  readonly #dependencies: DiskWatchDependencies;
  readonly #refused = new Set<Refused>();
  #savedIndex = 0;

  constructor(dependencies: DiskWatchDependencies) {
    this.#dependencies = dependencies;
  }

  /** Whether a full disk prevents the server from replicating the leader's log. */
  get isFull(): boolean {
    return this.#refused.has('entries') || this.#refused.has('receivedSnapshot');
  }

  /** Reports a full disk once per kind of write, until space is available again. */
  reportFull(refused: Refused): void {
    if (this.#refused.has(refused)) return;
    this.#refused.add(refused);
    const { id, storage, onProblem } = this.#dependencies;
    // The size of a snapshot is not known before it is written.
    const need = refused === 'entries' ? storage.spaceNeed?.() : undefined;
    const reason = need === undefined ? '' : `: ${describeNeed(need)}`;
    const detail =
      `The disk of ${id} is full${reason}. Until space is freed, the server ${consequences[refused]}. Free some space: it ` +
      'then continues without a restart. If the disk has space, the process lacks file descriptors or memory.';
    onProblem({ kind: 'diskFull', peer: null, detail });
  }

  /** A log that grows needs no snapshot any more: a new leader may still have the entries. */
  noteSaved(lastIndex: number): void {
    if (lastIndex > this.#savedIndex && this.#refused.size > 0) this.reportSpace('receivedSnapshot');
    this.#savedIndex = lastIndex;
  }

  reportSpace(...refused: readonly Refused[]): void {
    const had = refused.filter((each) => this.#refused.delete(each));
    if (had.length === 0 || this.#refused.size > 0) return;
    const { id, onProblem } = this.#dependencies;
    const detail = `The disk of ${id} has space again, and the server continues.`;
    onProblem({ kind: 'diskHasRoom', peer: null, detail });
  }
}
