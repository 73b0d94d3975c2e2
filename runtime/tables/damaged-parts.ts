/**
 * Replaces parts whose copy on this host is damaged. A handover copies the places to a new part on the same
 * hosts, from the leader of the other copies, so it needs a majority of them, and nothing of the damaged one.
 */

import type { NodeProblem } from '../raft/node-problem.ts';
import type { DamagedStorageError } from '../raft/storage/storage-errors.ts';
import type { Directory } from './directory.ts';
import { moveOrder, type NewPart } from './handover-orders.ts';
import { readState } from './part-state.ts';
import { beginHandover } from './plan-part.ts';
import { isBusy, type PartRecord, runningParts } from './table-record.ts';

const LOOK_EVERY_MS = 1000;
/** The next part is replaced after this time, also if this one waits for a host. */
const TURN_MS = 60_000;

export class DamagedParts {
  readonly #tables: Directory;
  /** Parts are replaced one after the other. */
  #turn: Promise<void> = Promise.resolve();

  constructor(tables: Directory) {
    this.#tables = tables;
  }

  /** Resolves when the table does not use the part any more, or when the host is closed. */
  async replace(name: string, id: number): Promise<void> {
    while (this.#isUsed(name, id)) {
      if (await this.#hasMajority(id)) {
        this.#turn = this.#turn.then(() => this.#replaceNow(name, id));
        await this.#turn;
      } else await this.#tables.changed(LOOK_EVERY_MS);
    }
  }

  async #replaceNow(name: string, id: number): Promise<void> {
    const endMs = this.#tables.nowMs() + TURN_MS;
    while (this.#isUsed(name, id) && this.#tables.nowMs() < endMs) {
      await this.#begin(name, id).catch(() => undefined);
      await this.#tables.changed(LOOK_EVERY_MS);
    }
  }

  async #begin(name: string, id: number): Promise<void> {
    const record = this.#tables.record(name);
    const own = record?.parts.find((part) => part.id === id);
    if (record === undefined || own === undefined || isBusy(record, id)) return;
    const { members, start }: PartRecord = own;
    const [added] = await this.#tables.newParts(1, members.length);
    const replacement: NewPart = { id: (added as NewPart).id, members };
    await beginHandover({ name, id, tables: this.#tables }, (known) => moveOrder(known, start, replacement));
  }

  /** Only a leader with a majority answers. */
  async #hasMajority(id: number): Promise<boolean> {
    try {
      await (await this.#tables.part(id)).store.read(readState);
      return true;
    } catch {
      return false;
    }
  }

  #isUsed(name: string, id: number): boolean {
    const record = this.#tables.record(name);
    return (
      !this.#tables.isClosed && record !== undefined && runningParts(record).some((part) => part.id === id)
    );
  }
}

interface DamagedCopy {
  /** The name of the table. */
  readonly name: string;
  readonly members: readonly string[];
  /** That with the damaged copy. */
  readonly host: string;
}

export function problemOf(
  { name, members, host }: DamagedCopy,
  { path, expected, actual }: DamagedStorageError,
): NodeProblem {
  const others = members.filter((member) => member !== host);
  const next =
    others.length > members.length / 2
      ? `It is not used, and is replaced while a majority of ${members.join(', ')} answers. See that the others run.`
      : 'The other copies are no majority, so the keys of this part stay unavailable. Use tables with three copies.';
  const detail =
    `${host} has a damaged copy of a part of the table "${name}": ${path} should hold ${expected}, but it holds ` +
    `${actual}. ${next}`;
  return { kind: 'damagedPart', peer: null, detail };
}
