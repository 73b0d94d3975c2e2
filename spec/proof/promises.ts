/** The part of refinement.ts that explains time, promises and leases. @thesis §6.4.1 */

import type { Step } from '../lemmas/step.ts';
import type { ServerMessage } from '../messages.ts';
import {
  actions,
  heardAt,
  hears,
  heldPromise,
  horizon,
  isQuorum,
  isSureToLead,
  leads,
  lease,
  log,
  now,
  revoked,
  sentPromise,
  term,
} from './model.ts';
import type { Numbering } from './numbering.ts';
import { dawn, need, type Server, servers, type Time } from './world.ts';

/** Clocks are rounded. */
const ROUNDING_MS = 0.01;

export interface TimedStep extends Pick<Step, 'state' | 'role'> {
  /** Null if the run has no time. Then every promise is over at once, and no lease is checked. */
  readonly timing: Timing | null;
}

interface Timing extends Pick<Step, 'event' | 'claims'> {
  readonly nowMs: Time;
  /** The message before its codec has replaced fields by their defaults. Null if it was not encoded. */
  readonly asSent: ServerMessage | null;
}

export class Promises {
  readonly #numbering: Numbering;
  /** The promise that each response carries. */
  readonly #made = new Map<ServerMessage, Time>();
  /** The minimum election timeout on the fastest clock; 0 without leases. */
  #lengthMs = 0;
  #isOverruled = false;

  constructor(numbering: Numbering) {
    this.#numbering = numbering;
  }

  tick({ state: { leaseLimits: limits }, timing }: TimedStep): void {
    // An operator may force an election despite a lease, which ends all guarantees of leases in this run.
    this.#isOverruled ||= timing?.event?.type === 'ElectionRequested' && limits?.yieldsToOperator === true;
    const isOn = timing !== null && limits !== null && !this.#isOverruled;
    this.#lengthMs = isOn ? limits.minimumElectionTimeoutMs / (1 + limits.clockDrift) : 0;
    const nowMs = timing?.nowMs ?? dawn;
    actions.tick(nowMs, Math.max(horizon(), nowMs - this.#lengthMs));
  }

  /** Call it before the term changes. */
  leaveHearing(n: Server, { role, timing }: TimedStep): void {
    if (!hears(n) || role.startsWith('follower.hearing')) return;
    const event = heardAt(n) > horizon() ? timing?.event : null;
    if (event?.type === 'RequestVoteRequest') actions.yieldTo(n, event.term);
    else if (event?.type === 'TimeoutNowRequest') actions.obey(n, event.term);
    else if (event?.type === 'PeerGone') actions.takeHint(n);
    else actions.timeOut(n);
  }

  /** Call it after the term has changed. */
  hear(n: Server, step: TimedStep): void {
    const event = step.timing?.event;
    if (event?.type !== 'AppendEntriesRequest' && event?.type !== 'InstallSnapshotRequest') return;
    if (event.term !== term(n)) return;
    const sent = (step.timing?.asSent ?? event) as typeof event;
    // As in `checkRequest`, few runs would show the harm.
    need('a request for a promise arrives as one', sent.leaseWish !== 'yes' || event.leaseWish !== 'no');
    // An older cluster version delivers a 'no' as 'unknown'. The leader takes no lease from the response, so
    // it is no promise, and the server may act on the 'no' that it reads once the version has risen.
    actions.hear(n, event.leaseWish !== 'no' && sent.leaseWish !== 'no');
    // Otherwise a hint would end the promise, but few runs have one just then.
    if (step.state.leaseWish === 'no' && this.#lengthMs > 0)
      need('a late request takes back no promise', heldPromise(n, term(n)) <= horizon());
    this.leaveHearing(n, step);
  }

  /** The latest time since which a quorum has promised. */
  takeLease(n: Server, { state }: TimedStep): void {
    if (state.leaseWish !== 'yes') return;
    const since = (v: Server) => (v === n ? now() : sentPromise(v, term(n)));
    servers.forEach((one) => {
      if (since(one) <= lease(term(n))) return;
      const q = this.#numbering.groupOf((v) => since(v) >= since(one));
      if (isQuorum(q, log(n))) actions.takeLease(n, since(one), q);
    });
  }

  produce(n: Server, message: ServerMessage): void {
    if (message.type === 'TimeoutNowRequest') actions.revoke(message.term);
    if (message.type === 'RequestVoteRequest' && message.mayDisruptLeader && this.#lengthMs > 0)
      actions.force(message.term, message.term - 1);
    if (message.type === 'AppendEntriesResponse' || message.type === 'InstallSnapshotResponse')
      this.#made.set(message, heldPromise(n, message.term));
  }

  send(n: Server, message: ServerMessage): void {
    const s = this.#made.get(message) ?? dawn;
    if (s > dawn) actions.sendPromise(n, message.term, s);
  }

  /** Any response may be the one that a lease depends on, but few runs make it so. */
  checkRequest({ state }: TimedStep, message: ServerMessage): void {
    if (message.type !== 'AppendEntriesRequest' && message.type !== 'InstallSnapshotRequest') return;
    const isCurrent = message.term === state.currentTerm && message.readRound === state.readRound;
    if (isCurrent && state.roundBeganMs !== null && this.#lengthMs > 0)
      need('each request of a timed round asks for a promise', message.leaseWish !== 'no');
  }

  /** Asks the server what it would claim just after the model's lease has ended. This part is trusted. */
  checkClaims(n: Server, { timing }: TimedStep): void {
    if (timing === null || this.#isOverruled) return;
    const h = leads(n) && !revoked(term(n)) ? Math.max(horizon(), lease(term(n))) : horizon();
    const ms = h + this.#lengthMs + ROUNDING_MS;
    if (timing.claims.isSureToLeadAt(ms)) need('a leader job runs only within a lease', isSureToLead(n, h));
    if (leads(n) && !isQuorum(1 << n, log(n)) && timing.claims.readsLocallyAt(ms))
      need('a read without a quorum has arrived within a lease', isSureToLead(n, h));
  }
}
