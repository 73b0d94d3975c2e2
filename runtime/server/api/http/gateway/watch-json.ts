/**
 * Writes watch responses as ASCII JSON. The output is the same as from protobuf-es. That library is not used
 * here because it encodes base64 byte by byte, which would block the server for seconds.
 */

import { setImmediate as turn } from 'node:timers/promises';
import { eventFragments, type ResultWithHeader } from '../../etcd/watch/watch-translation.ts';
import { type Event, Event_EventType, type KeyValue } from '../../protocol/kv_pb.ts';
import type { ResponseHeader } from '../../protocol/rpc_pb.ts';

/** Yields to the event loop between chunks. */
export async function* watchResponseJson({ answer, header }: ResultWithHeader): AsyncGenerator<string> {
  const head = object(
    headerField(header),
    integer('watch_id', answer.watchId),
    answer.isCreated ? '"created":true' : '',
    answer.isCanceled ? '"canceled":true' : '',
    integer('compact_revision', BigInt(answer.compactRevision)),
    answer.cancelReason === '' ? '' : `"cancel_reason":${JSON.stringify(answer.cancelReason)}`,
    answer.isFragment ? '"fragment":true' : '',
  );
  if (answer.events.length === 0) return yield head;
  let before = `${head.slice(0, -1)},"events":[`;
  for (const events of eventFragments(answer)) {
    yield before + events.map(eventJson).join(',');
    before = ',';
    await turn();
  }
  yield ']}';
}

function eventJson({ type, kv, prevKv }: Event): string {
  return object(
    type === Event_EventType.DELETE ? '"type":"DELETE"' : '',
    kv === undefined ? '' : `"kv":${pair(kv)}`,
    prevKv === undefined ? '' : `"prev_kv":${pair(prevKv)}`,
  );
}

function headerField({ clusterId, memberId, revision, raftTerm }: ResponseHeader): string {
  const fields = object(
    integer('cluster_id', clusterId),
    integer('member_id', memberId),
    integer('revision', revision),
    integer('raft_term', raftTerm),
  );
  return `"header":${fields}`;
}

function pair({ key, createRevision, modRevision, version, value, lease }: KeyValue): string {
  return object(
    base64('key', key),
    integer('create_revision', createRevision),
    integer('mod_revision', modRevision),
    integer('version', version),
    base64('value', value),
    integer('lease', lease),
  );
}

/** Omits empty fields. */
function object(...fields: readonly string[]): string {
  return `{${fields.filter((field) => field !== '').join(',')}}`;
}

/** JSON has 64-bit integers as strings, because a JavaScript number cannot hold them. */
function integer(name: string, value: bigint): string {
  return value === 0n ? '' : `"${name}":"${value}"`;
}

function base64(name: string, bytes: Uint8Array): string {
  if (bytes.length === 0) return '';
  return `"${name}":"${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')}"`;
}
