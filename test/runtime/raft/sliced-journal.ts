/** A state machine with slices, which reports calls at the wrong time. */

import type { Clock } from '../../../runtime/raft/clock/clock.ts';
import type {
  SlicedWork,
  SnapshotSink,
  SnapshotSource,
  StateMachine,
} from '../../../runtime/raft/state-machine.ts';
import { bytesOf, textOf } from './node-cluster.ts';

/**
 * Keeps every command. A command or query 'big 7 …' takes seven slices of two milliseconds; others run at
 * once. The answer to a query is the list of commands at its beginning.
 */
export class SlicedJournal implements StateMachine {
  commands: string[] = [];
  /** Every call, in order. */
  readonly calls: string[] = [];
  readonly complaints: string[] = [];
  spentMs = 0;
  #unfinished: string | null = null;
  #deferred: (() => void)[] = [];

  /** A clock that advances while this machine works. The test runs the turns of the event loop. */
  clockFrom(clock: Clock): Clock {
    return {
      nowMs: () => clock.nowMs() + this.spentMs,
      startTimer: clock.startTimer.bind(clock),
      defer: (task) => void this.#deferred.push(task),
    };
  }

  /** One turn of the event loop. */
  turn(): void {
    const tasks = this.#deferred;
    this.#deferred = [];
    for (const task of tasks) task();
  }

  apply(): Uint8Array {
    this.complaints.push('apply was called');
    return new Uint8Array(0);
  }

  query(): Uint8Array {
    this.complaints.push('query was called');
    return new Uint8Array(0);
  }

  applyInSlices(command: Uint8Array): Uint8Array | SlicedWork {
    const text = textOf(command);
    this.#begin(`apply ${text}`);
    const finish = () => {
      this.#unfinished = null;
      this.commands.push(text);
      return bytesOf(String(this.commands.length));
    };
    const work = this.#workOf(text, finish);
    if (work === null) return finish();
    const next = () => {
      this.#unfinished = text;
      return work.next();
    };
    return { next, abandon: work.abandon };
  }

  queryInSlices(request: Uint8Array): Uint8Array | SlicedWork {
    const text = textOf(request);
    this.#begin(`query ${text}`);
    const answer = bytesOf(`${text}: ${this.commands.join(', ')}`);
    return this.#workOf(text, () => answer) ?? answer;
  }

  snapshot(): SnapshotSource {
    this.#begin('snapshot');
    let piece: Uint8Array | null = bytesOf(JSON.stringify(this.commands));
    const next = () => {
      const taken = piece;
      piece = null;
      return taken;
    };
    return { next, close: () => {} };
  }

  restore(): SnapshotSink {
    const pieces: Uint8Array[] = [];
    const finish = () => {
      this.#begin('restore');
      this.commands = JSON.parse(textOf(Buffer.concat(pieces))) as string[];
    };
    return { write: (piece) => void pieces.push(piece.slice()), finish, abandon: () => {} };
  }

  #begin(what: string): void {
    this.calls.push(what);
    if (this.#unfinished !== null)
      this.complaints.push(`${what} came while ${this.#unfinished} was half done`);
  }

  #workOf(text: string, finish: () => Uint8Array): SlicedWork | null {
    const [size, slices] = text.split(' ');
    if (size !== 'big') return null;
    let left = Number(slices);
    const next = () => {
      this.spentMs += 2;
      left -= 1;
      this.calls.push(`slice of ${text}`);
      return left === 0 ? finish() : null;
    };
    const abandon = () => {
      if (this.#unfinished === text) this.#unfinished = null;
      this.calls.push(`abandon ${text}`);
    };
    return { next, abandon };
  }
}
