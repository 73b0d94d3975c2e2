/** The store of a part that this host has no copy of. Each request goes to a host that has one. */

import type { NodeId } from '../../generated/vocabulary.ts';
import type { HostTransport } from '../groups/host-transport.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import {
  NoLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  type RaftError,
  RequestTooLargeError,
} from '../raft/errors.ts';
import { SharedStore } from '../shared/shared-store.ts';
import { KeyValueMachine } from '../store/key-value-machine.ts';

export type Links = Pick<HostTransport, 'calls' | 'isReachable'>;

interface CallingHost {
  readonly links: Links;
  readonly clock: Clock;
}

type StoreCall = 'command' | 'query';

/** The number of the part. */
const HEAD_BYTES = 8;

export function remoteStore(id: number, members: readonly string[], host: CallingHost): SharedStore {
  const part = new RemotePart(id, members as readonly NodeId[], host);
  const ask = (kind: StoreCall) => (bytes: Uint8Array) => part.ask(kind, bytes);
  // Only the hosts with a copy follow changes.
  const machine = { localStore: new KeyValueMachine(), watchStore: () => undefined };
  return new SharedStore({ clock: host.clock, machine, propose: ask('command'), read: ask('query') });
}

/** Answers the calls of other hosts. `storeOf` rejects if this host has no copy. */
export function answerCalls({ calls }: Links, storeOf: (id: number) => Promise<SharedStore>): void {
  for (const kind of ['command', 'query'] as const)
    calls.handle(kind, async (call) => {
      const view = new DataView(call.buffer, call.byteOffset, call.length);
      const store = await storeOf(view.getFloat64(0));
      return await store.relay(kind, call.subarray(HEAD_BYTES));
    });
}

/** The next host is asked when one has refused, or has not answered for so long. */
const PATIENCE_MS = 1000;
/** A large call gets a millisecond more for each so many bytes. */
const BYTES_PER_MS = 1000;

class RemotePart {
  readonly #id: number;
  /** The one that has answered last is the first. */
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

  /** Several hosts may get the same command. Its session lets it take effect once. */
  ask(kind: StoreCall, bytes: Uint8Array): Promise<Uint8Array> {
    const call = new Uint8Array(HEAD_BYTES + bytes.length);
    new DataView(call.buffer).setFloat64(0, this.#id);
    call.set(bytes, HEAD_BYTES);
    const waiting = this.#members.filter((member) => this.#links.isReachable(member));
    let open = 0;
    let unknown: OutcomeUnknownError | undefined;
    let overLimit: RaftError | undefined;
    return new Promise((resolve, reject) => {
      const askNext = () => {
        timer.cancel();
        const member = waiting.shift();
        if (member === undefined) return open === 0 && reject(unknown ?? overLimit ?? this.#noLeader());
        open += 1;
        waitFor(member);
        return this.#links.calls.call(member, kind, call).then(
          (answer) => {
            timer.cancel();
            this.#responses.set(member, (this.#responses.get(member) ?? 0) + 1);
            this.#members = [member, ...this.#members.filter((other) => other !== member)];
            resolve(answer);
          },
          (cause) => {
            open -= 1;
            if (kind === 'command' && cause instanceof OutcomeUnknownError) unknown = cause;
            if (cause instanceof RequestTooLargeError || cause instanceof QueueFullError) overLimit = cause;
            askNext();
          },
        );
      };
      // A host that responds to other calls is only busy. Asking the next one, too, would multiply the load.
      const waitFor = (member: NodeId) => {
        const before = this.#responses.get(member);
        timer = this.#clock.startTimer(PATIENCE_MS + Math.floor(call.length / BYTES_PER_MS), () =>
          this.#responses.get(member) === before ? askNext() : waitFor(member),
        );
      };
      let timer: RunningTimer = { cancel: () => undefined };
      askNext();
    });
  }

  #noLeader(): NoLeaderError {
    return new NoLeaderError(
      `None of the hosts ${this.#members.toSorted().join(', ')} can serve the shard. Check that a majority of them runs, then try again.`,
    );
  }
}
