/** A hash over the versions of all keys. It is the same on all servers with the same history. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { type ByteString, EMPTY_KEY } from './byte-string.ts';
import { ByteWriter } from './byte-writer.ts';
import type { KeyRecord, KeyVersion } from './key-record.ts';
import type { KeyValueStore } from './key-value-store.ts';
import type { HashRequest } from './requests.ts';
import type { HashResult, RejectedResult } from './results.ts';
import type { ReadView } from './store-holds.ts';
import type { Steps, WorkMeter } from './work-meter.ts';

/** A page ends after this many keys, versions or bytes, which takes a few milliseconds. */
const MAX_KEYS = 5000;
const MAX_VERSIONS = 5000;
const MAX_VALUE_BYTES = 1024 * 1024;

const writer = new ByteWriter();

/** The inputs for hashing one page. */
export interface HashedStore {
  readonly store: KeyValueStore;
  readonly now: ReadView;
  readonly checksum: Checksum;
  readonly meter: WorkMeter;
}

/**
 * Computes one page of the hash over all readable versions up to a revision. Compacted versions are excluded
 * even if they are not freed yet, because each server frees them at its own pace. Keys are hashed in order,
 * each with its versions, oldest first.
 */
export function* hashPage(hashed: HashedStore, request: HashRequest): Steps<HashResult | RejectedResult> {
  const { store, now, meter } = hashed;
  const { revision, compactRevision } = now;
  if (request.revision > revision) return { kind: 'refused', refusal: 'futureRevision' };
  if (request.revision > 0 && request.revision < compactRevision)
    return { kind: 'refused', refusal: 'compacted' };
  const hashRevision = request.revision > 0 ? request.revision : revision;
  const records = store.recordsFrom(request.from, MAX_KEYS + 1);
  const page: PageState = { hash: request.seed, versions: 0, bytes: 0 };
  let next = records[MAX_KEYS]?.key ?? EMPTY_KEY;
  for (const record of records.slice(0, MAX_KEYS)) {
    if (page.versions > MAX_VERSIONS || page.bytes > MAX_VALUE_BYTES) {
      next = record.key;
      break;
    }
    if (meter.isSpent) yield;
    meter.countItems(1);
    yield* addRecord(page, record, { ...hashed, now: { revision: hashRevision, compactRevision } });
  }
  return { kind: 'hash', revision, compactRevision, hashRevision, hash: page.hash, next };
}

interface PageState {
  hash: number;
  versions: number;
  bytes: number;
}

function* addRecord(page: PageState, record: KeyRecord, { store, now, checksum, meter }: HashedStore): Steps {
  for (const versions = store.versionsOf(record, now); ; ) {
    if (meter.isSpent) yield;
    const version = versions.next();
    if (version === undefined) return;
    const encoded = encode(record.key, version, store.valueOf(version));
    page.hash = (Math.imul(page.hash, 31) + checksum(encoded, 0, encoded.length)) >>> 0;
    page.versions += 1;
    page.bytes += encoded.length;
    meter.countItems(1);
    meter.countBytes(encoded.length);
  }
}

function encode(key: ByteString, version: KeyVersion, value: Uint8Array): Uint8Array {
  writer.key(key);
  writer.integer(version.modRevision);
  writer.integer(version.createRevision);
  writer.integer(version.version);
  writer.int64(version.lease);
  writer.value(value);
  return writer.finish();
}
