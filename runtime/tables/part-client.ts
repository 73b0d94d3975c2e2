/** Sends the requests of a table to one of its parts. */

import { isBytes } from '../raft/value-kinds.ts';
import { revisionOf, type SharedStore } from '../shared/shared-store.ts';
import type { KvAnswer, OperationAnswer } from '../store/answers.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, Operation, RangeRequest } from '../store/requests.ts';
import { isState, type KnownState, placeOfRow, readState, stateIn } from './part-state.ts';
import { includes, type Places } from './table-record.ts';
import { WriteWindow } from './write-window.ts';

export interface PartAnswer {
  readonly answer: OperationAnswer;
  /** The places for which the part has answered. */
  readonly places: Places;
}

/** A shard owns the first key of a change, but not this one. */
export class SeparatedKeys extends Error {
  readonly place: ByteString;

  constructor(place: ByteString) {
    super('A shard boundary separates the keys of a change.');
    this.place = place;
  }
}

export class PartClient {
  readonly #store: SharedStore;
  readonly #window = new WriteWindow();
  #known: KnownState | undefined;
  #learning: Promise<void> | undefined;
  #onLearned = () => {};

  constructor(store: SharedStore) {
    this.#store = store;
  }

  /** Called with the states of the part in any order. The latest one stays. */
  learn(state: KnownState | undefined): void {
    if (state !== undefined && state.handover >= (this.#known?.handover ?? 0)) this.#known = state;
    this.#onLearned();
  }

  /** Whether the part has the place, as far as this host knows. */
  has(place: string): boolean {
    return includes(this.#known?.places ?? null, place);
  }

  /** Whether the handover with this number, or a later one, has changed the places of the part. */
  isAfter(handover: number): boolean {
    return (this.#known?.handover ?? 0) >= handover;
  }

  /** Undefined if the shard does not own the shard key. With `pageBytes`, the response is a page. */
  read(
    place: string,
    request: (owned: Places, epoch: number) => RangeRequest,
    pageBytes?: number,
  ): Promise<PartAnswer | undefined> {
    return this.#ask(place, (isCurrent, owned, epoch) => {
      const success = [request(owned, epoch)];
      const query = { kind: 'txn', comparisons: [isCurrent], success, failure: [readState] } as const;
      return pageBytes === undefined ? this.#store.read(query) : this.#store.readPage(query, pageBytes);
    });
  }

  /**
   * Applies the operation exactly once, if this shard owns all its keys. Undefined if it does not own the
   * shard key `place`. Rejects with SeparatedKeys if it owns that one, but not all others.
   *
   * The state machine compares the key range that was checked here with its current one, in the same
   * transaction. So no row is written outside the range, even if the shard is split meanwhile.
   */
  change(place: string, operation: Operation): Promise<PartAnswer | undefined> {
    const rows = rowsIn(operation);
    const bytes = rows.reduce(
      (sum, { key, value }) => sum + key.length + (isBytes(value) ? value.length : 0),
      0,
    );
    const change = async (isCurrent: Comparison, owned: Places) => {
      const check = { kind: 'txn', comparisons: [isCurrent], success: [], failure: [readState] } as const;
      const outside = rows.map(({ key }) => placeOfRow(key)).find((each) => !includes(owned, each));
      if (outside === undefined) return await this.#store.change({ ...check, success: [operation] });
      // The shard may have grown since this host learned its range.
      const answer = await this.#store.read(check);
      if (answer.kind === 'txn' && answer.succeeded) throw new SeparatedKeys(outside);
      return answer;
    };
    return this.#window.run(bytes, () => this.#ask(place, change));
  }

  async #ask(
    place: string,
    ask: (isCurrent: Comparison, owned: Places, epoch: number) => Promise<KvAnswer>,
  ): Promise<PartAnswer | undefined> {
    let isFresh = false;
    for (;;) {
      const known = this.#known;
      if (known?.places != null && includes(known.places, place)) {
        const answer = await ask(isState(known), known.places, known.handover);
        revisionOf(answer);
        const [first] = answer.kind === 'txn' ? answer.answers : [];
        if (answer.kind === 'txn' && answer.succeeded)
          return { answer: first as OperationAnswer, places: known.places };
        this.learn(stateIn(first));
      } else if (isFresh) return undefined;
      else await this.#learn();
      isFresh = true;
    }
  }

  /** All requests that wait for a state share one question, and the copy of this host may know it earlier. */
  #learn(): Promise<void> {
    this.#learning ??= new Promise<void>((done, failed) => {
      this.#onLearned = done;
      this.#store.read(readState).then((answer) => this.learn(stateIn(answer)), failed);
    }).finally(() => {
      this.#learning = undefined;
    });
    return this.#learning;
  }
}

/** All rows that the operation compares or changes. */
function rowsIn(operation: Operation): readonly { readonly key: ByteString; readonly value?: unknown }[] {
  if (operation.kind !== 'txn') return [operation];
  return [...operation.comparisons, ...[...operation.success, ...operation.failure].flatMap(rowsIn)];
}
