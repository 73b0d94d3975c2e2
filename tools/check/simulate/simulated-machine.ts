/** The replicated state machine: the real key-value store, wrapped in a SessionMachine for some seeds. */

import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';
import type { SnapshotSink, SnapshotSource, StateMachine } from '../../../runtime/raft/state-machine.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { Plan } from './plan.ts';

/** A request that the store received, and its response. */
export interface TookEffect {
  readonly request: Uint8Array;
  readonly answer: Uint8Array;
}

/** A state machine that supports snapshots. */
type Compactable = StateMachine & Required<Pick<StateMachine, 'snapshot' | 'restore'>>;

/** Remembers the last request to the store. */
class SimulatedStore implements Compactable {
  last: TookEffect | null = null;
  readonly machine = new KeyValueMachine();

  apply(request: Uint8Array): Uint8Array {
    const answer = this.machine.apply(request);
    this.last = { request, answer };
    return answer;
  }

  query(request: Uint8Array): Uint8Array {
    return this.machine.query(request);
  }

  snapshot(): SnapshotSource {
    return this.machine.snapshot();
  }

  restore(): SnapshotSink {
    return this.machine.restore();
  }
}

export class SimulatedMachine implements Compactable {
  readonly #store = new SimulatedStore();
  /** Null if clients have no sessions. */
  readonly #sessions: SessionMachine | null;

  constructor({ sessions }: Plan) {
    this.#sessions =
      sessions === undefined ? null : new SessionMachine(this.#store, { maxSessions: sessions.maxSessions });
  }

  /** The last request to the store and its response; null if the last command did not reach it. */
  get effect(): TookEffect | null {
    return this.#store.last;
  }

  get store(): KeyValueMachine {
    return this.#store.machine;
  }

  apply(command: Uint8Array): Uint8Array {
    this.#store.last = null;
    return (this.#sessions ?? this.#store).apply(command);
  }

  query(request: Uint8Array): Uint8Array {
    return this.#store.query(request);
  }

  snapshot(): SnapshotSource {
    return ((this.#sessions ?? this.#store) as Compactable).snapshot();
  }

  restore(): SnapshotSink {
    return ((this.#sessions ?? this.#store) as Compactable).restore();
  }
}
