/** What the machine under test is compared with. */
import assert from 'node:assert/strict';
import { WITH_LISTED_REVISIONS } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import type { KeyValueStore } from '../../../../runtime/store/key-value-store.ts';
import { checkRequest, maxOperationsAt } from '../../../../runtime/store/request-checks.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import { decodeResult, encodeResult } from '../../../../runtime/store/result-encoding.ts';
import type { KeyValue } from '../../../../runtime/store/results.ts';
import { NaiveStore } from './naive-store.ts';

type Command = { readonly kind: 'command'; readonly request: KvRequest; readonly bytes: Uint8Array };
type Jump = { readonly kind: 'raiseRevision' | 'skipRevisions'; readonly count: number };
export type Entry = Command | Jump | { readonly kind: 'version'; readonly version: number };

/** Reaches the store as the subclasses in runtime/member do. Both methods finish a sliced command. */
export class Machine extends KeyValueMachine {
  applyEntry(entry: Exclude<Entry, Command>): void {
    if (entry.kind === 'version') return this.onVersion(entry.version);
    this.withStore(new Uint8Array(0), (store) => {
      if (entry.kind === 'skipRevisions') store.skipRevisions(entry.count);
      else store.raiseRevision(store.revision + entry.count);
    });
    // The product skips revisions only before a snapshot, whose end starts the sweep.
    if (entry.kind === 'skipRevisions') this.snapshot().close();
  }

  currentStore(): KeyValueStore {
    return this.withStore(null, (store) => store);
  }
}

/** The model has no users, alarms, announcements or hashes. Only the twin judges those. */
const MODELLED_KINDS = /^(put|deleteRange|txn|range|compact|grantLease|revokeLease|takeExpiryToken|leases?)$/;
const UNMODELLED_REFUSALS = /^(noSpace|permissionDenied|invalidToken|userEmpty)$/;

/** A simple model, and a twin of the machine that has no slices, disk, restores or concurrent readers. */
export class Reference {
  readonly model = new NaiveStore();
  readonly twin = new Machine({ limits: { keysAtOnce: 1e9, bytesAtOnce: 1e9 } });
  readonly log: Entry[] = [];
  version = 1;
  /** What the restored snapshot could not list: the order of operations, and a compaction's deletions. */
  readonly unlisted = { revision: 1, compactRevision: -1 };
  readonly restoredCompactRevision: number;

  /** @param restoredLog The entries that the machine under test has received as a snapshot. */
  constructor(restoredLog: readonly Entry[] = []) {
    for (const entry of restoredLog) {
      if (entry.kind === 'command') this.apply(entry);
      else this.applyEntry(entry);
      if (this.version >= WITH_LISTED_REVISIONS) continue;
      this.unlisted = { revision: this.model.revision, compactRevision: this.model.compactRevision };
    }
    this.restoredCompactRevision = this.model.compactRevision;
  }

  apply(command: Command): Uint8Array {
    this.log.push(command);
    return this.#checked(command.request, this.twin.apply(command.bytes));
  }

  applyEntry(entry: Exclude<Entry, Command>): void {
    this.log.push(entry);
    this.twin.applyEntry(entry);
    if (entry.kind === 'version') this.version = entry.version;
    else this.model.addRevisions(entry.count);
    if (entry.kind === 'skipRevisions')
      this.model.execute({ kind: 'compact', revision: this.model.revision });
  }

  query(request: KvRequest, bytes: Uint8Array): Uint8Array {
    return this.#checked(request, this.twin.query(bytes));
  }

  /** Executes the request in the model, too, and returns the twin's response if both agree. */
  #checked(request: KvRequest, response: Uint8Array): Uint8Array {
    if (!MODELLED_KINDS.test(request.kind)) return response;
    const result = decodeResult(response);
    if (result?.kind === 'refused' && UNMODELLED_REFUSALS.test(result.refusal)) return response;
    // The model has no pages.
    if (result !== undefined && 'next' in result && result.next !== '') return response;
    const refusal = checkRequest(request, maxOperationsAt(this.version));
    const expected = refusal ? ({ kind: 'refused', refusal } as const) : this.model.execute(request);
    assertSameResponse(response, encodeResult(expected), 'the twin and the model');
    return response;
  }
}

export function assertSameResponse(actual: Uint8Array, expected: Uint8Array, of: string): void {
  if (Buffer.compare(actual, expected) === 0) return;
  // Decoding is slow, but shows the difference.
  assert.deepEqual({ of, ...decodeResult(actual) }, { of, ...decodeResult(expected) });
  assert.fail(`The responses of ${of} have different bytes.`);
}

/** Strings are much faster to compare than objects. */
export const pairAsString = (pair: KeyValue | undefined) =>
  pair &&
  [pair.key, pair.createRevision, pair.modRevision, pair.version, pair.lease, pair.value.join('')].join();
