/**
 * Compares the clocks of the voters. The request and the responses are plain puts in the log, so they need
 * no message of their own, and work over any transport.
 */

import { type Configuration, isMajority, membersOf, type NodeId } from '../../../generated/vocabulary.ts';
import { type Clock, settledWithin } from '../../raft/clock/clock.ts';
import { put } from '../../store/build-requests.ts';
import { revisionOf, type SharedStore } from '../shared-store.ts';
import { keyOfText } from '../store-keys.ts';
import { type ClockVerdict, type PollResult, TOLERANCE_MS } from './cluster-time.ts';
import { type MachineStore, valueIn } from './machine-store.ts';
import { decodePlain, encodePlain } from './plain-json.ts';

const REQUEST = keyOfText('machines/clocks');
/** Holds the revision of the latest request that the member has seen, and its time. */
const responseKey = (id: NodeId) => keyOfText(`machines/clocks/${id}`);
/** How long a poll waits for responses, in addition to twice the time that its request took. */
const WAIT_MS = 500;
/** It waits this much longer while no majority has responded. */
const MAJORITY_WAIT_MS = 3000;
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
    // The log is still being applied. If it has a later request, only that one gets a response.
    clock.defer(() => {
      const response = put(responseKey(id), encodePlain([revision, localStore.time.ownMs], 'The time'));
      if (revision === this.#respondedTo) store.attempt(response).catch(() => undefined);
    });
  }

  /** See `ClusterTime.poll`. */
  poll(): Promise<PollResult> | undefined {
    const { id, clock, configuration } = this.#dependencies;
    const voters = configuration();
    if (isMajority(voters, new Set([id]))) return undefined;
    return this.#ask(voters).catch(
      () => new Promise((resolve) => clock.startTimer(RETRY_MS, () => resolve('failed'))),
    );
  }

  async #ask(voters: Configuration): Promise<ClockVerdict | undefined> {
    const { id: ownId, clock, store, localStore, isReachable } = this.#dependencies;
    const beganMs = clock.nowMs();
    const own = localStore.time.ownMs - beganMs;
    const offsets = new Map([[ownId, own]]);
    const asked = revisionOf(await store.attempt(put(REQUEST, encodePlain(ownId, 'The id'))));
    const hasMajority = (fits: (offset: number) => boolean) =>
      isMajority(voters, new Set([...offsets].flatMap(([id, offset]) => (fits(offset) ? id : []))));
    const isConfirmed = () =>
      hasMajority(
        (offset) => offset <= own + TOLERANCE_MS && offset >= own - TOLERANCE_MS - (clock.nowMs() - beganMs),
      );
    const responded = new Promise<void>((resolve) => {
      this.#onCommand = () => {
        const awaited = membersOf(voters).filter((id) => !offsets.has(id) && !this.#read(id, asked, offsets));
        if (isConfirmed() || (hasMajority(() => true) && !awaited.some(isReachable))) resolve();
      };
    });
    this.#onCommand();
    await settledWithin(clock, WAIT_MS + 2 * (clock.nowMs() - beganMs), responded);
    if (!hasMajority(() => true)) await settledWithin(clock, MAJORITY_WAIT_MS, responded);
    this.#onCommand = () => {};
    if (isConfirmed()) return { least: own, most: own, median: own, delayMs: 0 };
    const sorted = [...offsets.values()].sort((one, other) => one - other);
    const least = sorted.findLast((bound) => hasMajority((offset) => offset >= bound));
    const most = sorted.find((bound) => hasMajority((offset) => offset <= bound));
    if (least === undefined || most === undefined) return undefined;
    const [median, delayMs] = [sorted[(sorted.length - 1) >> 1] as number, clock.nowMs() - beganMs];
    return { least: Math.min(least, most), most: Math.max(least, most), median, delayMs };
  }

  /** Returns false if the member has not yet responded to the request with this revision, or a later one. */
  #read(id: NodeId, asked: number, offsets: Map<NodeId, number>): boolean {
    const { clock, localStore } = this.#dependencies;
    const bytes = valueIn(localStore.readable, responseKey(id));
    const [revision = 0, unixMs = 0] = bytes === undefined ? [] : (decodePlain(bytes) as number[]);
    if (revision >= asked) offsets.set(id, unixMs - clock.nowMs());
    return revision >= asked;
  }
}
