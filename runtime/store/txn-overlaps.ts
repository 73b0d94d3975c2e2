/**
 * Rejects transactions that could change a key twice. Follows etcd (`server/etcdserver/api/v3rpc/key.go`,
 * `checkIntervals`), and so misses the same overlaps as etcd does.
 */
import type { ByteString } from './byte-string.ts';
import type { DeleteRangeRequest, Operation, TxnRequest } from './requests.ts';

/** The keys that one branch of a transaction may put or delete, including in nested transactions. */
interface Changes {
  readonly puts: Set<ByteString>;
  readonly deletions: DeletedKeys;
}

export function hasDuplicateKeys({ success, failure }: TxnRequest): boolean {
  return changesOf(success) === undefined || changesOf(failure) === undefined;
}

/**
 * Returns undefined if a key would be changed twice. Deletions may overlap, and so may the two branches of a
 * nested transaction.
 */
function changesOf(operations: readonly Operation[]): Changes | undefined {
  const changes: Changes = { puts: new Set(), deletions: new DeletedKeys() };
  for (const operation of operations) {
    if (operation.kind === 'deleteRange') changes.deletions.add(operation);
  }
  for (const operation of operations) {
    if (operation.kind === 'txn' && !addNested(changes, operation)) return undefined;
  }
  for (const operation of operations) {
    if (operation.kind !== 'put') continue;
    if (isTaken(changes, operation.key)) return undefined;
    changes.puts.add(operation.key);
  }
  return changes;
}

function addNested(changes: Changes, { success, failure }: TxnRequest): boolean {
  const onSuccess = changesOf(success);
  const onFailure = changesOf(failure);
  if (onSuccess === undefined || onFailure === undefined) return false;
  for (const key of onSuccess.puts) if (isTaken(changes, key)) return false;
  for (const key of onFailure.puts) if (isTaken(changes, key)) return false;
  for (const key of onSuccess.puts) changes.puts.add(key);
  for (const key of onFailure.puts) changes.puts.add(key);
  changes.deletions.addAll(onSuccess.deletions);
  changes.deletions.addAll(onFailure.deletions);
  return true;
}

function isTaken({ puts, deletions }: Changes, put: ByteString): boolean {
  return puts.has(put) || deletions.has(put);
}

/** The keys in [start, end). */
interface Interval {
  readonly start: ByteString;
  readonly end: ByteString;
}

/**
 * The keys that a transaction may delete, as sorted, disjoint intervals, so that thousands of puts can be
 * checked against thousands of deletions.
 */
class DeletedKeys {
  #intervals: readonly Interval[] = [];
  /** New intervals, not merged yet. */
  #added: Interval[] = [];

  /**
   * Takes the range end literally. So a range end of one zero byte, which elsewhere means all keys from `key`
   * onwards, matches no key, not even `key`. etcd has the same quirk.
   */
  add({ key, rangeEnd }: DeleteRangeRequest): void {
    const end = rangeEnd === '' ? (`${key}\0` as ByteString) : rangeEnd;
    if (key < end) this.#added.push({ start: key, end });
  }

  addAll(other: DeletedKeys): void {
    for (const interval of other.#merged()) this.#added.push(interval);
  }

  has(key: ByteString): boolean {
    const intervals = this.#merged();
    let low = 0;
    for (let high = intervals.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if ((intervals[middle] as Interval).start <= key) low = middle + 1;
      else high = middle;
    }
    const nearest = intervals[low - 1];
    return nearest !== undefined && key < nearest.end;
  }

  #merged(): readonly Interval[] {
    if (this.#added.length === 0) return this.#intervals;
    const added = this.#added.sort((one, other) => (one.start < other.start ? -1 : 1));
    const merged: Interval[] = [];
    let [old, fresh] = [0, 0];
    while (old < this.#intervals.length || fresh < added.length) {
      const [one, other] = [this.#intervals[old], added[fresh]];
      const takesOld = one !== undefined && (other === undefined || one.start <= other.start);
      append(merged, (takesOld ? one : other) as Interval);
      if (takesOld) old += 1;
      else fresh += 1;
    }
    this.#added = [];
    this.#intervals = merged;
    return merged;
  }
}

/** Adds an interval that begins no earlier than the others, and merges it with the last one if they touch. */
function append(intervals: Interval[], { start, end }: Interval): void {
  const last = intervals.at(-1);
  if (last === undefined || last.end < start) intervals.push({ start, end });
  else if (last.end < end) intervals[intervals.length - 1] = { start: last.start, end };
}
