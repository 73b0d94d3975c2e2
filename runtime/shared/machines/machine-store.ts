/**
 * A replica of the shared store that also executes the calls of typed machines. Their state is ordinary keys,
 * so it needs no snapshots, sessions or watches of its own.
 */

import type { Checksum } from '../../../generated/messages/byte-reader.ts';
import { crc32 } from '../../raft/checksum.ts';
import { CommandRefusedError } from '../../raft/errors.ts';
import type { ReportProblem } from '../../raft/node-problem.ts';
import type { SlicedWork } from '../../raft/state-machine.ts';
import { deletion } from '../../store/build-requests.ts';
import { type ByteString, bytesOf } from '../../store/byte-string.ts';
import { KeyValueMachine } from '../../store/key-value-machine.ts';
import type { KeyValueStore, ReadableStore } from '../../store/key-value-store.ts';
import { decodeCall } from '../../store/request-encoding.ts';
import type { CallRequest } from '../../store/requests.ts';
import { encodeResult } from '../../store/result-encoding.ts';
import type { KvResult } from '../../store/results.ts';
import { textOfKey } from '../store-keys.ts';
import { type Handler, runHandler } from './machine-handler.ts';
import { decodePlain, encodePlain } from './plain-json.ts';
import { StateDraft } from './state-draft.ts';

/** What every command records: its time, its number, and a digest of the changes of all commands so far. */
export type Progress = readonly [nowMs: number, count: number, digest: number];

const PROGRESS = 'machines/progress' as ByteString;
/** The number of recent digests that a replica keeps, to compare them with those of other members. */
const KEPT_DIGESTS = 1024;

export interface MachineStoreDependencies {
  readonly later: (work: () => void) => void;
  readonly checksum?: Checksum | undefined;
  readonly handlers: ReadonlyMap<string, Handler>;
  /** The active machine version. */
  readonly version: () => number;
  readonly onProblem: ReportProblem;
}

export class MachineStore extends KeyValueMachine {
  readonly #dependencies: MachineStoreDependencies;
  /** Indexed by the command's number, modulo KEPT_DIGESTS. */
  readonly #recent: Progress[] = [];
  #hasDiverged = false;

  constructor(dependencies: MachineStoreDependencies) {
    super({ later: dependencies.later, checksum: dependencies.checksum ?? crc32 });
    this.#dependencies = dependencies;
  }

  /** The progress of the last command that this replica has applied. */
  get progress(): Progress {
    return progressIn(this.readable);
  }

  override apply(command: Uint8Array): Uint8Array {
    return this.#applyCall(command) ?? super.apply(command);
  }

  override applyInSlices(command: Uint8Array): Uint8Array | SlicedWork {
    return this.#applyCall(command) ?? super.applyInSlices(command);
  }

  override query(request: Uint8Array): Uint8Array {
    return this.#queryCall(request) ?? super.query(request);
  }

  override queryInSlices(request: Uint8Array): Uint8Array | SlicedWork {
    return this.#queryCall(request) ?? super.queryInSlices(request);
  }

  #applyCall(command: Uint8Array): Uint8Array | undefined {
    const call = decodeCall(command);
    if (call === undefined) return undefined;
    const handler = this.#dependencies.handlers.get(textOfKey(call.name));
    // Other members have applied this command. To refuse it here would make this replica diverge.
    if (handler?.kind !== 'command')
      throw new Error(`this server lacks the command ${textOfKey(call.name)}. Add it to the option machines`);
    this.#compareDigest(call);
    return this.withStore(command, (store) => {
      const [lastMs, count, digest] = progressIn(store);
      const nowMs = Math.max(lastMs, call.nowMs);
      const { response, changes } = this.#run(store, handler, { ...call, nowMs });
      // A refused command has seen the time too, so it also records its progress.
      const progress: Progress = [nowMs, count + 1, digestOf(digest, changes)];
      this.#recent[progress[1] % KEPT_DIGESTS] = progress;
      for (const [key, value] of [...changes, [PROGRESS, encodePlain(progress, 'progress')] as const]) {
        if (value === undefined) store.deleteRange(deletion(key));
        else store.putPlain(key, value);
      }
      return encodeResult(response);
    });
  }

  #queryCall(request: Uint8Array): Uint8Array | undefined {
    const call = decodeCall(request);
    if (call === undefined) return undefined;
    const handler = this.#dependencies.handlers.get(textOfKey(call.name));
    if (handler?.kind !== 'query') return undefined;
    return this.withStore(null, (store) => {
      const nowMs = Math.max(progressIn(store)[0], call.nowMs);
      return encodeResult(this.#run(store, handler, { ...call, nowMs }).response);
    });
  }

  /** Returns the response, and the changes to write, sorted by key as a restored snapshot has them. */
  #run(store: KeyValueStore, handler: Handler, call: CallRequest): Outcome {
    const draft = new StateDraft(
      {
        get: (key) => valueIn(store, key),
        keys: (range, limit) => store.liveKeys(range, limit),
        count: (range) => store.count(range),
      },
      handler.kind === 'command' ? 'write' : 'read',
    );
    const context = { nowMs: call.nowMs, version: this.#dependencies.version() };
    const { revision } = store;
    try {
      const value = runHandler(handler, draft, call.argument, context);
      if (call.isStoreFull && draft.growthBytes > 0)
        return { response: { kind: 'refused', refusal: 'noSpace' }, changes: [] };
      const changes = [...draft.changes].sort(([one], [other]) => (one < other ? -1 : 1));
      return { response: { kind: 'call', revision, isRefused: false, value }, changes };
    } catch (cause) {
      if (!(cause instanceof CommandRefusedError)) throw cause;
      const value = encodePlain({ reason: cause.reason, code: cause.code }, 'The refusal');
      return { response: { kind: 'call', revision, isRefused: true, value }, changes: [] };
    }
  }

  /** Only reports a difference, and does not stop the server: the other member may be the one at fault. */
  #compareDigest({ seenCount, seenDigest }: CallRequest): void {
    const [, count, digest] = this.#recent[seenCount % KEPT_DIGESTS] ?? [];
    if (this.#hasDiverged || count !== seenCount || digest === seenDigest) return;
    this.#hasDiverged = true;
    const detail =
      `The typed machines of this server and of another member have made different changes within their first ${count} commands. ` +
      'A command is not deterministic, or its code was changed without a new machineVersion. Correct that, then replace the members whose state is wrong.';
    this.#dependencies.onProblem({ kind: 'replicasDiverged', peer: null, detail });
  }
}

interface Outcome {
  readonly response: KvResult;
  readonly changes: readonly (readonly [ByteString, Uint8Array | undefined])[];
}

export function valueIn(store: ReadableStore | undefined, key: ByteString): Uint8Array | undefined {
  const record = store?.latest(key);
  return record && store?.valueOf(record);
}

function progressIn(store: ReadableStore | undefined): Progress {
  const bytes = valueIn(store, PROGRESS);
  return bytes === undefined ? [0, 0, 0] : (decodePlain(bytes) as Progress);
}

function digestOf(before: number, changes: Outcome['changes']): number {
  let digest = before;
  for (const [key, value] of changes)
    for (const bytes of [bytesOf(key), value ?? new Uint8Array(0)])
      digest = (Math.imul(digest, 31) + crc32(bytes, 0, bytes.length)) >>> 0;
  return digest;
}
