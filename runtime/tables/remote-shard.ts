/** A proxy for the store of a shard without a local replica. It forwards each request to a member. */

import type { NodeId } from '../../generated/vocabulary.ts';
import {
  NoLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  type RaftError,
  RequestTooLargeError,
} from '../base/errors.ts';
import type { HostTransport } from '../groups/host-transport.ts';
import { SharedStore } from '../member/shared-store.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import { KeyValueMachine } from '../store/key-value-machine.ts';

export type Links = Pick<HostTransport, 'calls' | 'isReachable'>;

interface CallingHost {
  readonly links: Links;
  readonly clock: Clock;
}

type StoreCall = 'command' | 'query';

/** Each call starts with the shard id, as a 64-bit float. */
const HEADER_BYTES = 8;

export function remoteStore(id: number, members: readonly string[], host: CallingHost): SharedStore {
  const shard = new RemoteShard(id, members as readonly NodeId[], host);
  const send = (kind: StoreCall) => (bytes: Uint8Array) => shard.send(kind, bytes);
  // The local store stays empty: changes can be watched only on a host with a replica.
  const machine = { localStore: new KeyValueMachine(), watchStore: () => undefined };
  return new SharedStore({ clock: host.clock, machine, propose: send('command'), read: send('query') });
}

/** Serves the requests that other hosts forward. `storeOf` rejects if there is no local replica. */
export function serveShardCalls({ calls }: Links, storeOf: (id: number) => Promise<SharedStore>): void {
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

class RemoteShard {
  readonly #id: number;
  /** The member that responded most recently comes first. */
  #members: readonly NodeId[];
  readonly #links: Links;
  readonly #clock: Clock;
  /** The number of responses from each host. */
  readonly #responses = new Map<NodeId, number>();

  constructor(id: number, members: readonly NodeId[], { links, clock }: CallingHost) {
    this.#id = id;
    this.#members = members;
    this.#links = links;
    this.#clock = clock;
  }

  /** Several members may receive the same command. The client session ensures that it is applied once. */
  send(kind: StoreCall, bytes: Uint8Array): Promise<Uint8Array> {
    const call = new Uint8Array(HEADER_BYTES + bytes.length);
    new DataView(call.buffer).setFloat64(0, this.#id);
    call.set(bytes, HEADER_BYTES);
    const untried = new Set(this.#members);
    let inFlight = 0;
    let unknown: OutcomeUnknownError | undefined;
    let overLimit: RaftError | undefined;
    return new Promise((resolve, reject) => {
      const tryNext = () => {
        timer.cancel();
        // Connections are checked now, not at the start. After a reconnect, the first member to be reachable
        // may have no connection back yet and lose its response, and the others must then get their turn.
        const member = [...untried].find((each) => this.#links.isReachable(each));
        // If one member may have applied the command, the outcome is unknown, whatever the others reported.
        if (member === undefined) return inFlight === 0 && reject(unknown ?? overLimit ?? this.#noLeader());
        untried.delete(member);
        inFlight += 1;
        waitFor(member);
        return this.#links.calls.call(member, kind, call).then(
          (response) => {
            timer.cancel();
            this.#responses.set(member, (this.#responses.get(member) ?? 0) + 1);
            this.#members = [member, ...this.#members.filter((other) => other !== member)];
            resolve(response);
          },
          (cause) => {
            inFlight -= 1;
            if (kind === 'command' && cause instanceof OutcomeUnknownError) unknown = cause;
            if (cause instanceof RequestTooLargeError || cause instanceof QueueFullError) overLimit = cause;
            tryNext();
          },
        );
      };
      // A host that still responds to other calls is merely busy. Hedging would only multiply the load.
      const waitFor = (member: NodeId) => {
        const before = this.#responses.get(member);
        timer = this.#clock.startTimer(HEDGE_DELAY_MS + Math.floor(call.length / BYTES_PER_MS), () =>
          this.#responses.get(member) === before ? tryNext() : waitFor(member),
        );
      };
      let timer: RunningTimer = { cancel: () => undefined };
      tryNext();
    });
  }

  #noLeader(): NoLeaderError {
    return new NoLeaderError(
      `None of the hosts ${this.#members.toSorted().join(', ')} can serve the shard. Check that a majority of them is running, then try again.`,
    );
  }
}
