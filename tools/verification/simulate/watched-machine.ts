/**
 * The state machine of one incarnation of a server: the real key-value store, wrapped in a SessionMachine for
 * some seeds. It reports its commands and snapshots to `AppliedCommands`.
 */

import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';
import type { SnapshotSink, SnapshotSource, StateMachine } from '../../../runtime/raft/state-machine.ts';
import { STORE_VERSION } from '../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { AppliedCommands } from './applied-commands.ts';
import type { TookEffect } from './exactly-once.ts';
import type { Life } from './life.ts';
import type { World } from './world.ts';

/**
 * Each snapshot begins with the number of commands that it covers. All its bytes are masked with a key of its
 * server, as if it were encrypted. The highest byte of that number is 0, so the first byte is the key.
 */
const headerBytes = 4;

/** The prime of the FNV hash. */
const prime = 0x0100_0193;

/** The collaborators that the state machines of one server share. */
export interface MachineDependencies {
  readonly world: World;
  readonly applied: AppliedCommands;
  readonly server: {
    readonly id: string;
    /** Blocks the server for this number of ticks. */
    pause(ticks: number): void;
  };
}

/** A state machine that supports snapshots. */
type Compactable = StateMachine & Required<Pick<StateMachine, 'snapshot' | 'restore'>>;

export class WatchedMachine implements StateMachine {
  /** These two are created lazily, because most incarnations crash before they use them. */
  #store: KeyValueMachine | null = null;
  #machine: Compactable | null = null;
  /** The last request to the store and its response; null if the last command did not reach it. */
  #effect: TookEffect | null = null;
  readonly #dependencies: MachineDependencies;
  readonly #life: Life;
  #position = 0;
  readonly #random: SeededRandom;

  constructor(dependencies: MachineDependencies, life: Life) {
    this.#dependencies = dependencies;
    this.#life = life;
    this.#random = dependencies.world.random.fork(`machine/${dependencies.server.id}/${life.number}`);
  }

  get store(): KeyValueMachine {
    if (this.#store === null) {
      this.#store = new KeyValueMachine();
      this.#store.onVersion(STORE_VERSION);
    }
    return this.#store;
  }

  apply(command: Uint8Array): Uint8Array {
    const { applied, server } = this.#dependencies;
    this.#effect = null;
    const answer = this.#opened().apply(command);
    const effect = this.#effect;
    if (this.#life.survives()) applied.record(server.id, this.#position, { command, answer, effect });
    this.#position += 1;
    this.#blockServer();
    return answer;
  }

  /** Blocks the server while the command is executed, in seeds with a slow state machine. */
  #blockServer(): void {
    const { world, server } = this.#dependencies;
    const life = this.#life;
    const { slowMachine } = world.plan;
    if (slowMachine === undefined || world.healed || !this.#random.chance(slowMachine.chance)) return;
    const { tick } = world.timeline;
    const busyTicks = Math.max(0, life.busyUntilTick - tick) + this.#random.between(1, slowMachine.mostTicks);
    life.busyUntilTick = tick + busyTicks;
    if (life.isAlive) server.pause(busyTicks);
  }

  query(request: Uint8Array): Uint8Array {
    return this.store.query(request);
  }

  snapshot(): SnapshotSource {
    const position = this.#position;
    const source = this.#opened().snapshot();
    let header: Uint8Array | null = headerOf(position);
    let sum = 0;
    let isComplete = false;
    const key = hashChunk(0, Buffer.from(this.#dependencies.server.id));
    return {
      next: () => {
        const chunk = header ?? source.next();
        header = null;
        if (chunk !== null) sum = hashChunk(sum, chunk);
        else if (!isComplete) this.#record(position, sum);
        isComplete ||= chunk === null;
        return chunk && masked(chunk, key);
      },
      close: () => source.close(),
    };
  }

  restore(): SnapshotSink {
    const sink = this.#opened().restore();
    const header = new Uint8Array(headerBytes);
    let filled = 0;
    let key: number | undefined;
    let sum = 0;
    return {
      write: (received) => {
        key ??= received[0];
        const chunk = masked(received, key ?? 0);
        sum = hashChunk(sum, chunk);
        const headed = Math.min(headerBytes - filled, chunk.length);
        header.set(chunk.subarray(0, headed), filled);
        filled += headed;
        if (headed < chunk.length) sink.write(chunk.subarray(headed));
      },
      finish: () => {
        sink.finish();
        this.#position = new DataView(header.buffer).getUint32(0);
        this.#record(this.#position, sum);
        this.recordNow();
      },
      abandon: () => sink.abandon(),
    };
  }

  /** Reports a snapshot of the current state, so that it is compared with those of other servers. */
  recordNow(): void {
    const source = this.snapshot();
    while (source.next() !== null);
    source.close();
  }

  #record(position: number, sum: number): void {
    const { applied, server } = this.#dependencies;
    if (this.#life.isAlive) applied.recordSnapshot(server.id, position, sum);
  }

  #opened(): Compactable {
    if (this.#machine !== null) return this.#machine;
    const { store } = this;
    const recorded: Compactable = {
      apply: (request) => {
        this.#effect = { request, answer: store.apply(request) };
        return this.#effect.answer;
      },
      query: (request) => store.query(request),
      snapshot: () => store.snapshot(),
      restore: () => store.restore(),
    };
    const { maxSessions } = this.#dependencies.world.plan.sessions ?? {};
    this.#machine = maxSessions ? (new SessionMachine(recorded, { maxSessions }) as Compactable) : recorded;
    return this.#machine;
  }
}

const masked = (chunk: Uint8Array, key: number) => chunk.map((byte) => byte ^ key);

function headerOf(position: number): Uint8Array {
  const header = new Uint8Array(headerBytes);
  new DataView(header.buffer).setUint32(0, position);
  return header;
}

function hashChunk(sum: number, chunk: Uint8Array): number {
  let hash = sum;
  for (const byte of chunk) hash = Math.imul(hash ^ byte, prime);
  return hash;
}
