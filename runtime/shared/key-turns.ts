/**
 * Lets processes that change the same key take turns. Each reads the key and sets it if it is unchanged. The
 * process of the leader is the fastest, so the others would never succeed.
 *
 * All processes see the attempts of all others in the log. One that has just changed a key waits until those
 * that have tried for longer have changed it. Nothing depends on this order: it only makes contention fair.
 */

import { crc32 } from '../raft/checksum.ts';
import { type Clock, settledWithin } from '../raft/clock/clock.ts';
import {
  decodeAnswer as decodeSessionAnswer,
  decodeCommand as decodeSessionCommand,
} from '../raft/sessions/envelope.ts';
import { decodeAnswer } from '../store/answer-encoding.ts';
import type { KvAnswer } from '../store/answers.ts';
import type { ByteString } from '../store/byte-string.ts';
import { comparisonsIn } from '../store/operation-encoding.ts';
import type { Comparison } from '../store/requests.ts';

/** A process that has failed to change a key. */
interface Loser {
  /** The value that it expected last. */
  readonly expected: number;
  /** How often it has failed with a new value since it last succeeded. */
  readonly lossCount: number;
  readonly lostAtMs: number;
  /** The time between its last two failures with different values. */
  readonly cycleMs: number;
}

interface ContendedKey {
  /** By session. */
  readonly losers: Map<number, Loser>;
  /** The sessions that have changed the key since contention began. The latest is the last. */
  readonly winners: Set<number>;
  changedAtMs: number;
  readonly waiting: Set<() => void>;
}

/** A process that fails once may not try again. One that fails with a new value has read the key again. */
const LOSSES = 2;
/** A process that tries less often does not compete. */
const MAX_CYCLE_MS = 2000;
/** A process is expected to try again within so many of its cycles, and within this range. */
const PATIENCE_CYCLES = 4;
const PATIENCE_RANGE_MS = [20, 1000] as const;
/** The number of keys to remember. */
const MAX_KEYS = 1024;

export class KeyTurns {
  readonly #clock: Clock;
  /** The key whose contention began first comes first. */
  readonly #keys = new Map<ByteString, ContendedKey>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** To be called for each attempt in the log, in its order. */
  observe({ key, session, expected, succeeded }: KeyAttempt): void {
    const known = this.#keys.get(key);
    if (succeeded) {
      if (known !== undefined) this.#recordWin(known, session);
    } else this.#recordLoss(known ?? this.#open(key), session, expected);
  }

  /** Resolves when it is the turn of this process to change the key. */
  async turn(key: ByteString, session: number): Promise<void> {
    for (let known = this.#keys.get(key); known !== undefined; known = this.#keys.get(key)) {
      const untilMs = this.#endOfWait(known, session);
      if (untilMs === null) return;
      await this.#changed(known, untilMs);
    }
  }

  /** True while a call of `turn` waits. */
  get isWaiting(): boolean {
    return [...this.#keys.values()].some(({ waiting }) => waiting.size > 0);
  }

  /** Lets all processes go on. */
  stop(): void {
    const known = [...this.#keys.values()];
    this.#keys.clear();
    for (const each of known) wakeAll(each);
  }

  #open(key: ByteString): ContendedKey {
    const [oldest] = this.#keys;
    if (oldest !== undefined && this.#keys.size >= MAX_KEYS) {
      this.#keys.delete(oldest[0]);
      wakeAll(oldest[1]);
    }
    const opened = {
      losers: new Map(),
      winners: new Set<number>(),
      changedAtMs: 0,
      waiting: new Set<() => void>(),
    };
    this.#keys.set(key, opened);
    return opened;
  }

  #recordWin(known: ContendedKey, session: number): void {
    known.losers.delete(session);
    known.winners.delete(session);
    known.winners.add(session);
    known.changedAtMs = this.#clock.nowMs();
    wakeAll(known);
  }

  /** Several failures with the same value are one: the process has not read the key again between them. */
  #recordLoss({ losers }: ContendedKey, session: number, expected: number): void {
    const lostAtMs = this.#clock.nowMs();
    const before = losers.get(session);
    if (before?.expected === expected) return;
    const cycleMs = before === undefined ? 0 : lostAtMs - before.lostAtMs;
    const lossCount = before === undefined || cycleMs > MAX_CYCLE_MS ? 1 : before.lossCount + 1;
    losers.set(session, { expected, lossCount, lostAtMs, cycleMs });
  }

  /**
   * The time until which this process waits for one that has tried for longer, and will probably try again
   * soon. Null if there is none.
   */
  #endOfWait({ losers, winners, changedAtMs }: ContendedKey, session: number): number | null {
    const order = [...winners];
    const ownPlace = order.indexOf(session);
    for (const [other, { lossCount, lostAtMs, cycleMs }] of losers) {
      if (lossCount < LOSSES || order.indexOf(other) >= ownPlace) continue;
      const [least, most] = PATIENCE_RANGE_MS;
      const patienceMs = Math.min(Math.max(PATIENCE_CYCLES * cycleMs, least), most);
      const untilMs = Math.max(lostAtMs, changedAtMs) + patienceMs;
      if (untilMs > this.#clock.nowMs()) return untilMs;
      losers.delete(other);
    }
    return null;
  }

  /** Resolves when another process has changed the key, or at that time. */
  #changed({ waiting }: ContendedKey, untilMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        waiting.delete(wake);
        resolve();
      };
      const timer = this.#clock.startTimer(untilMs - this.#clock.nowMs(), wake);
      waiting.add(wake);
    });
  }
}

function wakeAll({ waiting }: ContendedKey): void {
  for (const wake of waiting) wake();
}

/** An attempt of a process, which all servers see in the log. */
interface KeyAttempt {
  readonly key: ByteString;
  /** The session of the process. */
  readonly session: number;
  /** Differs if the expected values differ. Only the beginning of a long value counts. */
  readonly expected: number;
  readonly succeeded: boolean;
}

/** The bytes of a value that count. */
const COMPARED_BYTES = 4096;

/** The key that a transaction changes only if it has a certain value or revision; else undefined. */
export function comparedKey(comparisons: readonly Comparison[]): ByteString | undefined {
  if (comparisons.length !== 1) return undefined;
  const [comparison] = comparisons;
  const isOfOneKey = comparison?.rangeEnd === '' && comparison.result === 'equal';
  return isOfOneKey ? comparison.key : undefined;
}

/** `command` and `answer` are those of a SessionMachine. Undefined if the command is no such attempt. */
export function attemptIn(command: Uint8Array, answer: Uint8Array): KeyAttempt | undefined {
  const call = decodeSessionCommand(command);
  if (call?.kind !== 'call') return undefined;
  const comparisons = comparisonsIn(call.payload);
  const key = comparedKey(comparisons);
  if (key === undefined) return undefined;
  const answered = decodeAnswer(decodeSessionAnswer(answer).payload);
  if (answered?.kind !== 'txn') return undefined;
  const { value } = comparisons[0] ?? { value: 0 };
  const expected =
    typeof value === 'object' ? crc32(value, 0, Math.min(value.length, COMPARED_BYTES)) : Number(value);
  return { key, session: call.session, expected, succeeded: answered.succeeded };
}

export class OwnAttempts {
  readonly #clock: Clock;
  /** The attempts without an answer, by key. */
  readonly #open = new Map<ByteString, Set<Promise<KvAnswer>>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Settles as `attempt` does. If it has changed the key, the other attempts that are open now fail. They are
   * answered first, so that their callers also try again first.
   */
  async run(key: ByteString, attempt: () => Promise<KvAnswer>): Promise<KvAnswer> {
    const begunMs = this.#clock.nowMs();
    const open = this.#open.get(key) ?? new Set();
    const answered = attempt();
    this.#open.set(key, open.add(answered));
    try {
      const answer = await answered;
      open.delete(answered);
      if (answer.kind === 'txn' && answer.succeeded && open.size > 0)
        await this.#settled([...open], this.#clock.nowMs() - begunMs);
      return answer;
    } finally {
      open.delete(answered);
      if (open.size === 0) this.#open.delete(key);
    }
  }

  async #settled(others: readonly Promise<KvAnswer>[], atMostMs: number): Promise<void> {
    await settledWithin(this.#clock, atMostMs, Promise.allSettled(others));
    await new Promise<void>((resolve) => this.#clock.defer(resolve));
  }
}
