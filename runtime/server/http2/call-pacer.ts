/**
 * Shares the event loop among HTTP/2 connections. One packet can contain thousands of calls, and a client can
 * cancel each immediately to start the next. So each turn (event loop iteration) has a budget: heartbeats run
 * between turns, and a flooding client queues behind the others.
 */

/**
 * The budget of a turn, in pacer steps (see `passCalls`). It is large because all commands of a turn are
 * batched into one step of the Raft core, one disk write and one message per peer.
 */
const STEPS_PER_TURN = 1024;
/**
 * The time budget of a turn. The event loop must not block for more than 20 ms, and the responses need time
 * too.
 */
const TURN_MS = 5;
/** How many steps a connection takes before the next waiting connection gets its turn. */
const STEPS_AT_ONCE = 4;

export interface PacedConnection {
  /**
   * Handles received frames for up to `limit` steps, and returns the number taken. A call takes two steps:
   * the start and the end of its request.
   */
  passCalls(limit: number): number;
  /** True if the last `passCalls` reached its limit with frames left to handle. */
  readonly hasMoreCalls: boolean;
}

export class CallPacer {
  readonly #nowMs: () => number;
  readonly #waiting: PacedConnection[] = [];
  readonly #endTurn = () => {
    this.#isInTurn = false;
    if (this.#waiting.length > 0) this.#passCalls();
  };
  #isInTurn = false;
  #stepsLeft = 0;
  #turnEndMs = 0;

  constructor(nowMs = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Call it when the connection has received data. Do not call it again while `hasMoreCalls` is true. */
  offer(connection: PacedConnection): void {
    this.#waiting.push(connection);
    this.#passCalls();
  }

  #passCalls(): void {
    if (!this.#isInTurn) this.#beginTurn();
    while (this.#stepsLeft > 0) {
      const connection = this.#waiting.shift();
      if (connection === undefined) return;
      this.#stepsLeft -= connection.passCalls(Math.min(STEPS_AT_ONCE, this.#stepsLeft));
      if (connection.hasMoreCalls) this.#waiting.push(connection);
      if (this.#nowMs() >= this.#turnEndMs) this.#stepsLeft = 0;
    }
  }

  #beginTurn(): void {
    this.#isInTurn = true;
    this.#stepsLeft = STEPS_PER_TURN;
    this.#turnEndMs = this.#nowMs() + TURN_MS;
    setImmediate(this.#endTurn);
  }
}
