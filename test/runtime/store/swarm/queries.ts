/** A query responds with the state at its start, whatever happens between its slices. */
import assert from 'node:assert/strict';
import { isSlicedWork, type SlicedWork } from '../../../../runtime/raft/state-machine.ts';
import { encodePage } from '../../../../runtime/store/page-query.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { HashRequest } from '../../../../runtime/store/requests.ts';
import { decodeResult } from '../../../../runtime/store/result-encoding.ts';
import type { Steps } from '../../../../runtime/store/work-meter.ts';
import { assertSameResponse, pairAsString } from './reference.ts';
import type { Replica } from './replica.ts';

type Ask = (query: Uint8Array) => Uint8Array | SlicedWork;

export function* query(replica: Replica, method: 'query' | 'queryInSlices'): Steps {
  const { machine, reference, random } = replica;
  const request = replica.any.query();
  // Leases have no history, so these queries would see a part of the command.
  if (replica.command?.hasBegun && (request.kind === 'lease' || request.kind === 'leases')) return;
  replica.trace(method, request);
  const ask: Ask = (bytes) => machine[method](bytes);
  if (request.kind === 'hash') {
    const expected = wholeHash((bytes) => reference.twin.query(bytes), request).next().value;
    const actual = yield* wholeHash(ask, request);
    if (actual !== undefined) assert.equal(actual, expected, 'The twin has another hash.');
  } else if (request.kind === 'size' || request.kind === 'defragment') {
    // The figures depend on how much is swept, so they are compared at the end of the run.
    const { revision, compactRevision } = reference.model;
    const size = decodeResult(yield* responseOf(ask(encodeRequest(request))));
    assert.deepEqual(size, { ...size, revision, compactRevision });
  } else {
    const isPage = random.chance(0.1);
    const bytes = isPage ? encodePage(request, random.below(100)) : replica.encode(request);
    const expected = isPage ? reference.twin.query(bytes) : reference.query(request, bytes);
    assertSameResponse(yield* responseOf(ask(bytes)), expected, 'a query');
  }
}

/** Reads a key on the fast path, and compares the leases that the observer has been told about. */
export function readDirectly({ machine: { readable }, reference, any, observedLeases }: Replica): void {
  if (readable === undefined) return;
  const name = any.name();
  const latest = readable.latest(name);
  assert.equal(
    pairAsString(latest && readable.pair(name, latest)),
    pairAsString(reference.model.pairAt(name)),
  );
  assert.deepEqual(observedLeases, new Set(reference.model.leases.keys()));
}

function* responseOf(work: Uint8Array | SlicedWork): Steps<Uint8Array> {
  if (!isSlicedWork(work)) return work;
  let response: Uint8Array | null = null;
  try {
    for (; response === null; response = work.next()) yield;
    return response;
  } finally {
    if (response === null) work.abandon();
  }
}

/**
 * Pages end at different keys on each machine, so only whole hashes are equal. Returns undefined if a
 * compaction between two pages has spoiled the hash.
 */
function* wholeHash(ask: Ask, request: HashRequest): Steps<unknown> {
  let page = decodeResult(yield* responseOf(ask(encodeRequest(request))));
  if (page?.kind !== 'hash') return JSON.stringify(page);
  const { compactRevision, hashRevision: revision } = page;
  while (page.next !== '') {
    const next = encodeRequest({ kind: 'hash', revision, from: page.next, seed: page.hash });
    page = decodeResult(yield* responseOf(ask(next)));
    if (page?.kind !== 'hash' || page.compactRevision !== compactRevision) return undefined;
  }
  return page.hash;
}
