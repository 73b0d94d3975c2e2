/** Application thread: the proxy for the store behind the maps of a node that runs in a worker thread. */

import { defined } from '../../base/assert.ts';
import type { Abort } from '../../calls/abort.ts';
import type { CallWindows } from '../../calls/call-window.ts';
import { END_OF_LISTING, type UnreadChange } from '../../calls/maps/map-changes.ts';
import type { MapStore } from '../../calls/maps/shared-map.ts';
import type { RangeReader } from '../../calls/paged-follower.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import type { KeyRange, KvCommand, KvQuery } from '../../store/requests.ts';
import { decodeResult } from '../../store/result-encoding.ts';
import type { KvResult } from '../../store/results.ts';
import { systemClock } from '../system/system-clock.ts';
import type { CallNode } from './thread-calls.ts';

type Call = CallNode<'nextChanges' | 'endChanges' | 'abortRequest'>;
/**
 * Sends a request to the node's thread. Unlike a `Call`, it counts towards the limits on pending requests.
 */
type Request = (name: 'readStore' | 'changeStore', payload: Uint8Array, id?: number) => Promise<Uint8Array>;

const nothing = new Uint8Array(0);
/** Placeholders for the version fields of a pair, which readers of maps do not use. */
const noVersions = { createRevision: 0, modRevision: 0, version: 0, lease: 0n };

export class MainStore implements MapStore {
  readonly windows: CallWindows;
  readonly #call: Call;
  readonly #request: Request;
  #followerCount = 0;
  #abortableCount = 0;

  constructor(call: Call, request: Request, windows: CallWindows) {
    this.windows = windows;
    this.#request = request;
    this.#call = call;
  }

  async read(query: KvQuery, abort?: Abort): Promise<KvResult> {
    return defined(decodeResult(await this.#send('readStore', encodeRequest(query), abort)));
  }

  async change(command: KvCommand, abort?: Abort): Promise<KvResult> {
    return defined(decodeResult(await this.#send('changeStore', encodeRequest(command), abort)));
  }

  follow(range: KeyRange, reader: RangeReader): { close(): void } {
    this.#followerCount += 1;
    const followed = { id: this.#followerCount, range };
    let isClosed = false;
    const pass = async () => {
      while (!isClosed) {
        // The call fails once the node has stopped, or its thread has ended.
        const changes = await this.#call('nextChanges', followed).catch(() => null);
        if (changes === null) return reader.stopped?.();
        const real = changes.filter(({ key }) => key !== END_OF_LISTING);
        reader.changes(real.map(eventOf));
        if (real.length < changes.length) reader.end();
        await reader.room?.();
      }
    };
    const close = () => {
      isClosed = true;
      // This fails after stop(), when the watch has ended anyway.
      this.#call('endChanges', followed.id).catch(() => undefined);
    };
    reader.begin(undefined, systemClock);
    void pass();
    return { close };
  }

  #send(name: Parameters<Request>[0], payload: Uint8Array, abort: Abort | undefined): Promise<Uint8Array> {
    if (abort === undefined) return this.#request(name, payload);
    this.#abortableCount += 1;
    const id = this.#abortableCount;
    // This fails after stop(), when the request has ended anyway.
    abort.listeners.push(() => void this.#call('abortRequest', id).catch(() => undefined));
    return abort.send(name === 'changeStore' ? 'command' : 'query', () => this.#request(name, payload, id));
  }
}

function eventOf({ key, value }: UnreadChange): Parameters<RangeReader['changes']>[0][number] {
  const pair = { key, value: value ?? nothing, ...noVersions };
  return { kind: value === null ? 'delete' : 'put', pair, previous: undefined };
}
