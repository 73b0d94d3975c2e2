/** Serves the tables of a host to clients, and checks that their requests are those of a `TableData`. */

import { NodeStoppedError, NoLeaderError, OutcomeUnknownError } from '../../base/errors.ts';
import { isName } from '../../calls/store-keys.ts';
import { withoutMark } from '../../calls/store-prefix.ts';
import { checkRequest, invalidRequest, isJson } from '../../member/untrusted-requests.ts';
import { deletion, put, touch } from '../../store/build-requests.ts';
import { type ByteString, compareBytes } from '../../store/byte-string.ts';
import { splitPage } from '../../store/page-query.ts';
import { takesSpace } from '../../store/request-checks.ts';
import { decodeQuery, encodeRequest } from '../../store/request-encoding.ts';
import type { KvCommand, KvRequest, Operation } from '../../store/requests.ts';
import type { HostTables } from '../../tables/host-tables.ts';
import { holdKey } from '../../tables/scan-holds.ts';
import { keyAt, shardKeyOf } from '../../tables/shard-keys.ts';
import { isState, readState, rowKey, shardKeyOfRow } from '../../tables/shard-state.ts';
import { checkTableName } from '../../tables/table-data.ts';
import { activeShards, includes, type ShardRange, type TableRecord } from '../../tables/table-record.ts';
import { fromJson, toJson } from '../base/json.ts';

export class TableRelay {
  readonly #open: () => Promise<HostTables>;

  constructor(open: () => Promise<HostTables>) {
    this.#open = open;
  }

  /** Responds to a `TableRequest` with the record, or with null. */
  async record(request: Uint8Array): Promise<Uint8Array> {
    const { name, isFresh } = Object(fromJson(request));
    checkTableName(name);
    const tables = await this.#open();
    // As in `openTable`: shards can serve without the directory.
    if (isFresh === true)
      await tables.directory.refresh(name).catch((cause: unknown) => {
        if (tables.record(name) === undefined) throw cause;
      });
    return toJson(tables.record(name) ?? null);
  }

  async relay(kind: 'command' | 'query', id: number, bytes: Uint8Array): Promise<Uint8Array> {
    const tables = await this.#open();
    const record = [...tables.directory.tables.values()].find((each) =>
      activeShards(each).some((shard) => shard.id === id),
    );
    // The shard may have been moved or merged during a scan. Its replicas are kept for the scan's revision.
    if (record === undefined && continuesScan(kind, bytes))
      // This fails if the replicas are removed meanwhile. One that stops for another cause reports it itself.
      return await (await tables.retiredStore(id)).relay(kind, bytes).catch(() => throwUnusedShard(id));
    if (record === undefined || record.restoring !== undefined) throwUnusedShard(id);
    const command = checkRequest(kind, bytes)?.command;
    if (command !== undefined && !isShardCommand(command, record)) throw invalidRequest(kind);
    // A scan must be able to take its hold on a full host, so that the table can be read and cleaned up.
    if (command?.kind === 'txn' && takesSpace(command) && !command.success.every(isHoldChange))
      tables.space.checkSpace(tables.activeShard(id)?.members ?? []);
    const { client } = await tables.shard(id);
    return await client.relay(kind, bytes).catch((cause: unknown) => {
      if (!(cause instanceof NodeStoppedError)) throw cause;
      // Only this replica has stopped. The client would take the error to be about the whole host.
      const message = `The replica of the shard ${id} has stopped. Try again.`;
      throw cause.outcome === 'refused' ? new NoLeaderError(message) : new OutcomeUnknownError(message);
    });
  }
}

/** The error makes the client fetch the table's record, and route its request again. */
function throwUnusedShard(id: number): never {
  throw new NoLeaderError(`No table uses the shard ${id}, as far as this host knows. Try again.`);
}

/** Whether the request reads a page at a fixed revision, or renews or releases the hold on that revision. */
function continuesScan(kind: 'command' | 'query', bytes: Uint8Array): boolean {
  const command = checkRequest(kind, bytes)?.command;
  if (kind === 'command') return command !== undefined && isHoldUpkeep(command);
  const page = splitPage(withoutMark(bytes));
  const query = page && decodeQuery(page.query);
  // See `descendingPage`.
  const rows = query?.kind === 'txn' && query.success.length === 0 ? query.failure[0] : query;
  return rows?.kind === 'range' && rows.revision > 0;
}

/**
 * A change must be guarded by the shard's state, and stay within the key range of that state. It then has no
 * effect unless the state is the real one, so a client can neither misplace a row nor disturb a migration.
 */
function isShardCommand(command: KvCommand, record: TableRecord): boolean {
  if (command.kind !== 'txn') return isHoldUpkeep(command);
  const [guard] = command.comparisons;
  const [operation] = command.success;
  if (guard?.target !== 'value' || operation === undefined) return false;
  const comparisons = [isState({ bytes: guard.value })];
  const { places: owned } = Object(fromJson(guard.value));
  const isRange = typeof owned?.start === 'string' && (owned.end === null || typeof owned.end === 'string');
  const failure = command.failure.length === 0 ? [] : [readState];
  const isGuarded =
    command.success.length === 1 &&
    isSame({ ...command, success: [] }, { kind: 'txn', comparisons, success: [], failure });
  return isRange && isGuarded && (isHoldChange(operation) || isRowChange(operation, record, owned));
}

function isRowChange(operation: Operation, record: TableRecord, owned: ShardRange): boolean {
  const isRow = (row: ByteString) => {
    const key = keyAt(record, shardKeyOfRow(row));
    return isName(key) && rowKey(shardKeyOf(record, key)) === row && includes(owned, shardKeyOfRow(row));
  };
  const isWrite = (write: Operation) => {
    if (write.kind === 'deleteRange') return isRow(write.key) && isSame(write, deletion(write.key));
    return write.kind === 'put' && isRow(write.key) && isPlainPut(write) && isJson(write.value);
  };
  if (operation.kind !== 'txn') return isWrite(operation);
  const { comparisons, success, failure } = operation;
  const comparesRows = comparisons.every(({ key, rangeEnd }) => rangeEnd === '' && isRow(key));
  return comparesRows && success.every(isWrite) && failure.length === 0;
}

const isPlainPut = ({ prevKv, ignoreValue, ignoreLease, lease }: Extract<Operation, { kind: 'put' }>) =>
  !prevKv && !ignoreValue && !ignoreLease && lease === 0n;

function isHoldKeyOf(request: KvRequest): request is KvRequest & { readonly key: ByteString } {
  const prefix = holdKey('');
  const key = 'key' in request ? request.key : '';
  return key.startsWith(prefix) && /^\d{1,16}\.\d{1,16}$/.test(key.slice(prefix.length));
}

const isHoldUpkeep = (command: KvCommand) =>
  isHoldKeyOf(command) && [touch, deletion].some((build) => isSame(command, build(command.key)));

const isHoldChange = (operation: Operation) =>
  isHoldKeyOf(operation) && isSame(operation, put(operation.key, new Uint8Array(0)));

/** Comparing the encodings leaves no field unchecked. */
const isSame = (one: KvRequest, other: KvRequest) =>
  compareBytes(encodeRequest(one), encodeRequest(other)) === 0;
