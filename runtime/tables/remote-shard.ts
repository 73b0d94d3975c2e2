/** A proxy for the store of a shard without a local replica. It forwards each request to a member. */

import type { NodeId } from '../../generated/vocabulary.ts';
import {
  FinalTimeoutError,
  NoLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  type RaftError,
  RequestTimeoutError,
  RequestTooLargeError,
} from '../base/errors.ts';
import { SharedStore } from '../calls/shared-store.ts';
import { forStore } from '../calls/store-prefix.ts';
import type { HostTransport } from '../groups/host-transport.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import { defaultRequestLimits, MAX_TIMEOUTS } from '../raft/requests/request-limits.ts';
import { encodeRequest } from '../store/request-encoding.ts';

export type Links = Pick<HostTransport, 'calls' | 'isReachable'>;

interface CallingHost {
  readonly links: Links;
  readonly clock: Clock;
}

type Relay = Pick<SharedStore, 'relay'>;
type StoreCall = 'command' | 'query';

/** Each call starts with the shard id, as a 64-bit float. */
const HEADER_BYTES = 8;

export function remoteStore(id: number, members: readonly string[], host: CallingHost): SharedStore {
  const shard = new RemoteShard(id, members as readonly NodeId[], host);
  const send = (kind: StoreCall) => (bytes: Uint8Array) => shard.send(kind, bytes);
  return new SharedStore({ clock: host.clock, propose: send('command'), read: send('query') });
}

/**
 * Reads from the local replica, and from the others too if that takes long. Imports and migrations wait only
 * for a majority, so a replica can lag for as long as they last.
 */
export function hedgedRead(
  local: SharedStore,
  openOthers: () => SharedStore,
  clock: Clock,
): SharedStore['read'] {
  let others: SharedStore | undefined;
  return (query, abort) =>
    new Promise((resolve, reject) => {
      const timer = clock.startTimer(HEDGE_DELAY_MS, () => {
        others ??= openOthers();
        // If they fail too, the local error says why.
        others.read(query, abort).then(resolve, () => undefined);
      });
      void local
        .read(query, abort)
        .then(resolve, reject)
        .then(() => timer.cancel());
    });
}

/** Serves the requests that other hosts forward. `storeOf` rejects if there is no local replica. */
export function serveShardCalls({ calls }: Links, storeOf: (id: number) => Promise<Relay>): void {
  for (const kind of ['command', 'query'] as const)
    calls.handle(kind, async (call) => {
      const view = new DataView(call.buffer, call.byteOffset, call.length);
      const store = await storeOf(view.getFloat64(0));
      return await store.relay(kind, call.subarray(HEADER_BYTES));
    });
}

/** The request goes to the next member if one rejects it, or is silent for this long. */
const HEDGE_DELAY_MS = 1000;
/** The hedge delay grows with the size of the request, by one millisecond per this many bytes. */
const BYTES_PER_MS = 1000;
/** A copy of a smaller command costs no more than a probe, and the leader appends only one of them. */
const MIN_PROBED_BYTES = 4096;
const { requestTimeoutMs } = defaultRequestLimits;
/** The member lets a command time out if its log does not advance. This is only for a lost message. */
const COMMAND_OPTIONS = { timeoutMs: (MAX_TIMEOUTS + 2) * requestTimeoutMs };

class RemoteShard {
  readonly #id: number;
  /** The member that responded most recently comes first. */
  #members: readonly NodeId[];
  readonly #links: Links;
  readonly #clock: Clock;
  /** The number of responses from each host. */
  readonly #responses = new Map<NodeId, number>();
  /** The members that have a probe to respond to. */
  readonly #probed = new Set<NodeId>();

  constructor(id: number, members: readonly NodeId[], { links, clock }: CallingHost) {
    this.#id = id;
    this.#members = members;
    this.#links = links;
    this.#clock = clock;
  }

  /** Several members may receive the same command. The client session ensures that it is applied once. */
  send(kind: StoreCall, bytes: Uint8Array): Promise<Uint8Array> {
    const call = this.#callOf(bytes);
    const untried = new Set(this.#members);
    let inFlight = 0;
    let unknown: OutcomeUnknownError | undefined;
    let overLimit: RaftError | undefined;
    return new Promise((resolve, reject) => {
      const tryNext = (): unknown => {
        timer.cancel();
        // Connections are checked now, not at the start. After a reconnect, the first member to be reachable
        // may have no connection back yet and lose its response, and the others must then get their turn.
        const member = [...untried].find((each) => this.#links.isReachable(each));
        // If one member may have applied the command, the outcome is unknown, whatever the others reported.
        if (member === undefined) return inFlight === 0 && reject(unknown ?? overLimit ?? this.#noLeader());
        untried.delete(member);
        inFlight += 1;
        waitFor(member);
        const sentMs = this.#clock.nowMs();
        return this.#links.calls.call(member, kind, call, kind === 'command' ? COMMAND_OPTIONS : {}).then(
          (response) => {
            timer.cancel();
            untried.clear();
            this.#countResponse(member);
            this.#members = [member, ...this.#members.filter((other) => other !== member)];
            resolve(response);
          },
          (cause) => {
            inFlight -= 1;
            if (kind === 'command' && cause instanceof OutcomeUnknownError) unknown = cause;
            if (cause instanceof RequestTooLargeError || cause instanceof QueueFullError) overLimit = cause;
            const waitedMs = this.#clock.nowMs() - sentMs;
            if (cause !== unknown || waitedMs < requestTimeoutMs) return tryNext();
            // The session counts timeouts, and begins its next attempt with another member.
            timer.cancel();
            untried.clear();
            this.#members = [...this.#members.filter((other) => other !== member), member];
            return reject(timeoutAfter(waitedMs, cause));
          },
        );
      };
      // A host that still responds to other calls is merely busy. Hedging would only multiply the load.
      const waitFor = (member: NodeId) => {
        const before = this.#responses.get(member);
        const isSilent = () => this.#responses.get(member) === before;
        const halfMs = (HEDGE_DELAY_MS + Math.floor(call.length / BYTES_PER_MS)) / 2;
        timer = this.#clock.startTimer(halfMs, () => {
          if (isSilent() && kind === 'command' && call.length >= MIN_PROBED_BYTES) void this.#probe(member);
          timer = this.#clock.startTimer(halfMs, () => (isSilent() ? tryNext() : waitFor(member)));
        });
      };
      let timer: RunningTimer = { cancel: () => undefined };
      tryNext();
    });
  }

  /** Passes the data on the link. A response shows that the member is up, and reaches the shard's leader. */
  async #probe(member: NodeId): Promise<void> {
    if (this.#probed.has(member)) return;
    this.#probed.add(member);
    const query = this.#callOf(forStore(encodeRequest({ kind: 'size' })));
    await this.#links.calls.call(member, 'query', query, { isExpress: true }).then(
      () => this.#countResponse(member),
      () => undefined,
    );
    this.#probed.delete(member);
  }

  #countResponse(member: NodeId): void {
    this.#responses.set(member, (this.#responses.get(member) ?? 0) + 1);
  }

  #callOf(request: Uint8Array): Uint8Array {
    const call = new Uint8Array(HEADER_BYTES + request.length);
    new DataView(call.buffer).setFloat64(0, this.#id);
    call.set(request, HEADER_BYTES);
    return call;
  }

  #noLeader(): NoLeaderError {
    return new NoLeaderError(
      `None of the hosts ${this.#members.toSorted().join(', ')} can serve the shard. Check that a majority of them is running, then try again.`,
    );
  }
}

/** A response says only that the outcome is unknown. Its time shows which limit of the member has ended. */
function timeoutAfter(waitedMs: number, { message }: Error): RequestTimeoutError {
  const isFinal = Math.floor(waitedMs / requestTimeoutMs) === MAX_TIMEOUTS;
  return new (isFinal ? FinalTimeoutError : RequestTimeoutError)(message, 'unknown');
}
