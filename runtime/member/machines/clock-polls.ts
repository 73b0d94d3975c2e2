/**
 * Compares the clocks of the voters. The request and the responses are plain puts in the log, so they need
 * no message of their own, and work over any transport.
 */

import {
  type ClockPoll,
  type ClockReading,
  type Configuration,
  majorityHasReadClock,
  membersOf,
  type NodeId,
  pollHasEnoughClocks,
  pollIsConclusive,
  pollIsDecided,
} from '../../../generated/vocabulary.ts';
import { decodePlain, encodePlain } from '../../calls/machines/plain-json.ts';
import { revisionOf, type SharedStore } from '../../calls/shared-store.ts';
import { type Clock, settledWithin } from '../../raft/clock/clock.ts';
import { put } from '../../store/build-requests.ts';
import { REQUEST, responseKey } from './clock-poll-keys.ts';
import { type MachineStore, valueIn } from './machine-store.ts';

/** How long a poll waits for responses, in addition to twice the time that its request took. */
const WAIT_MS = 500;
/** How much longer it waits if it still has too few responses to choose a time. */
const LONG_WAIT_MS = 3000;
/**
 * A poll is repeated if its responses are too few or too slow. Commands wait meanwhile, so on a network that
 * is always slow it must give up, and use the readings that it has.
 */
const MAX_REQUESTS = 3;
/** The pause after a request that was not committed, so that a full disk causes no busy loop. */
const RETRY_MS = 50;

interface ClockPollsDependencies {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly store: SharedStore;
  readonly localStore: MachineStore;
  readonly configuration: () => Configuration;
  readonly isReachable: (id: NodeId) => boolean;
}

export class ClockPolls {
  readonly #dependencies: ClockPollsDependencies;
  /** The revision of the latest request that this member has responded to. */
  #respondedTo = 0;
  #onCommand = () => {};

  constructor(dependencies: ClockPollsDependencies) {
    this.#dependencies = dependencies;
  }

  /** Call after each command of the store. */
  observe(): void {
    const { id, clock, store, localStore } = this.#dependencies;
    this.#onCommand();
    const revision = localStore.readable?.latest(REQUEST)?.modRevision ?? 0;
    if (revision <= this.#respondedTo) return;
    this.#respondedTo = revision;
    // Respond only after the entries at hand are applied. A member that replays its log would otherwise
    // propose a response to every old request in it.
    clock.defer(() => {
      const response = put(responseKey(id), encodePlain([revision, localStore.time.ownMs], 'The time'));
      // Nobody awaits the response. If it fails, as without a leader, the poll counts this member as silent.
      if (revision === this.#respondedTo) store.attempt(response).catch(() => undefined);
    });
  }

  /** See `ClusterTime.poll`. */
  poll(known: number | undefined): Promise<ClockPoll | null> | undefined {
    const { id, clock, configuration, localStore } = this.#dependencies;
    const own = localStore.time.ownMs - clock.nowMs();
    const alone = {
      configuration: configuration(),
      readings: new Map([[id, { earliest: own, latest: own }]]),
    };
    if (majorityHasReadClock(alone)) return undefined;
    // A poll that fails, as without a quorum, has no result. The pause keeps the next one from spinning.
    return this.#askUntilConclusive(alone, known, own).catch(
      () => new Promise((resolve) => clock.startTimer(RETRY_MS, () => resolve(null))),
    );
  }

  async #askUntilConclusive(alone: ClockPoll, known: number | undefined, own: number): Promise<ClockPoll> {
    for (let count = 1; ; count += 1) {
      const poll = await this.#ask(alone, known);
      if (count === MAX_REQUESTS || pollIsConclusive(poll, known, own)) return poll;
    }
  }

  /** Adds the clocks of the others to that of this member. */
  async #ask(alone: ClockPoll, known: number | undefined): Promise<ClockPoll> {
    const { id: ownId, clock, store, isReachable } = this.#dependencies;
    const readings = new Map(alone.readings);
    const poll = { ...alone, readings };
    const beganMs = clock.nowMs();
    const asked = revisionOf(await store.attempt(put(REQUEST, encodePlain(ownId, 'The id'))));
    const awaited = () => membersOf(poll.configuration).filter((id) => !readings.has(id));
    const isEnough = () => pollHasEnoughClocks(poll, known);
    const waitUntil = (isOver: () => boolean, limitMs: number) => {
      const over = new Promise<void>((resolve) => {
        this.#onCommand = () => {
          for (const id of awaited()) {
            const reading = this.#readingOf(id, asked, beganMs);
            if (reading !== undefined) readings.set(id, reading);
          }
          if (isOver()) resolve();
        };
      });
      this.#onCommand();
      return settledWithin(clock, limitMs, over);
    };
    const shortWaitMs = WAIT_MS + 2 * (clock.nowMs() - beganMs);
    await waitUntil(() => pollIsDecided(poll) || (isEnough() && !awaited().some(isReachable)), shortWaitMs);
    if (!isEnough()) await waitUntil(isEnough, LONG_WAIT_MS);
    this.#onCommand = () => {};
    return poll;
  }

  /** Undefined if the member has not yet responded to the request with this revision, or to a later one. */
  #readingOf(id: NodeId, asked: number, beganMs: number): ClockReading | undefined {
    const { clock, localStore } = this.#dependencies;
    const bytes = valueIn(localStore.readable, responseKey(id));
    const [revision = 0, unixMs = 0] = bytes === undefined ? [] : (decodePlain(bytes) as number[]);
    return revision >= asked ? { earliest: unixMs - clock.nowMs(), latest: unixMs - beganMs } : undefined;
  }
}
