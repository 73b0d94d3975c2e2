/** Finds all successors of a state of the cluster. */

import type { Violation } from '../../../../spec/properties/invariants.ts';
import type { SlowerPace } from '../action-steps.ts';
import { budgetOf } from '../bounds.ts';
import type { Cluster } from '../cluster.ts';
import type { DeadMessages } from './dead-messages.ts';
import { type Judgement, violates } from './judgement.ts';
import type { Action, Actions } from './memoized-steps.ts';
import { historyAt, localsAt, maxStateLength, spentAt } from './packed-state.ts';
import type { Spending } from './spending.ts';

/**
 * A transition of the cluster: a message is delivered ('arrival'), lost, or delivered and kept in flight
 * ('repetition'), or one server handles a local event.
 */
export interface Move {
  readonly kind: 'arrival' | 'loss' | 'repetition' | 'localEvent';
  /** The id of the message that is delivered or lost, or −1 if the move involves no message. */
  readonly message: number;
  readonly action: Action | null;
}

export interface Visitor {
  /**
   * Called for each successor. The next call overwrites `state`. `isBeyond` means that it is out of bounds.
   */
  onState(state: Int32Array, length: number, isBeyond: boolean): void;
  onViolation(violation: Violation): void;
}

/** The model and its caches, shared by all searches of one exploration. */
export interface SearchModel {
  readonly cluster: Cluster;
  readonly actions: Actions;
  readonly judgement: Judgement;
  readonly deadMessages: DeadMessages;
}

const nothing = -1;

/** Explicit message loss. Even if this budget is 0, the search covers runs that never deliver a message. */
const drops = budgetOf('drops');
/** Deliveries that leave a copy of the message in flight. */
const duplicates = budgetOf('duplicates');

export class Successors {
  /** The number of messages and events without any effect, which lead to no other state. */
  absorbed = 0;
  /** The move that caused the state or violation that the visitor is being called with. */
  move: Move = { kind: 'localEvent', message: nothing, action: null };
  readonly #cluster: Cluster;
  readonly #actions: Actions;
  readonly #judgement: Judgement;
  readonly #deadMessages: DeadMessages;
  readonly #spending: Spending;
  readonly #next = new Int32Array(maxStateLength);
  #state: Int32Array = new Int32Array(0);
  #length = 0;
  #visitor: Visitor | null = null;

  constructor({ cluster, actions, judgement, deadMessages }: SearchModel) {
    this.#cluster = cluster;
    this.#actions = actions;
    this.#judgement = judgement;
    this.#deadMessages = deadMessages;
    this.#spending = cluster.spending;
  }

  /** Visits the successors in an order that depends only on the state. */
  visit(state: Int32Array, length: number, visitor: Visitor): void {
    this.#state = state;
    this.#length = length;
    this.#visitor = visitor;
    const messagesAt = localsAt + this.#cluster.servers.length;
    for (let at = localsAt; at < messagesAt; at += 1) this.#visitLocalEvents(state[at] as number);
    for (let at = messagesAt; at < length; at += 1) {
      if (at === messagesAt || state[at] !== state[at - 1]) this.#visitMessage(state[at] as number);
    }
  }

  /** Like `visit`, but returns copies. That is too slow for the search itself. */
  listOf(state: Int32Array) {
    const successors: { state: Int32Array; move: Move; isBeyond: boolean }[] = [];
    const violations: { violation: Violation; move: Move; stepCount: number }[] = [];
    this.visit(state, state.length, {
      onState: (next, length, isBeyond) =>
        successors.push({ state: next.slice(0, length), move: this.move, isBeyond }),
      onViolation: (violation) =>
        violations.push({ violation, move: this.move, stepCount: this.#judgement.violatingStep + 1 }),
    });
    return { successors, violations };
  }

  #visitLocalEvents(local: number): void {
    const spent = this.#state[spentAt] as number;
    for (const { event, spends, onlyIfSpent } of this.#actions.enabledEventsOf(local)) {
      if (spends >= 0 && !this.#allows(spends)) continue;
      if (onlyIfSpent >= 0 && this.#spending.spentOf(spent, spends) !== onlyIfSpent) continue;
      this.#localEvent(local, event, spends < 0 ? spent : this.#spending.spend(spent, spends));
    }
  }

  #localEvent(local: number, event: number, spent: number): void {
    const actions = this.#actions;
    const usual = actions.ofEvent(local, event, actions.usualPace);
    this.#act('localEvent', nothing, usual, spent);
    for (const slower of usual.slower) {
      const total = this.#spentOn(slower, spent);
      if (total >= 0) this.#act('localEvent', nothing, actions.ofEvent(local, event, slower.pace), total);
    }
  }

  #visitMessage(message: number): void {
    const actions = this.#actions;
    const spent = this.#state[spentAt] as number;
    const local = this.#state[localsAt + this.#cluster.receiverOf(message)] as number;
    const usual = actions.ofMessage(local, message, actions.usualPace);
    if (usual.changes) this.#arrive(message, usual, spent);
    else this.absorbed += 1;
    for (const slower of usual.slower) {
      const total = this.#spentOn(slower, spent);
      if (total >= 0) this.#arrive(message, actions.ofMessage(local, message, slower.pace), total);
    }
    if (this.#allows(drops)) this.#lose(message, this.#spending.spend(spent, drops));
  }

  /** Charges the budgets of a slower pace. Returns −1 if one is exhausted. */
  #spentOn({ spends }: SlowerPace, spent: number): number {
    let total = spent;
    for (const budget of spends) {
      if (!this.#spending.canSpend(spent, budget)) return -1;
      total = this.#spending.spend(total, budget);
    }
    return total;
  }

  #arrive(message: number, action: Action, spent: number): void {
    const isDead = this.#deadMessages.isDead(message, action.after, this.#deadMessages.phaseOf(spent));
    if (isDead || !this.#spending.isUnlimited(duplicates)) this.#act('arrival', message, action, spent);
    if (!isDead && this.#allows(duplicates)) {
      this.#act('repetition', message, action, this.#spending.spend(spent, duplicates));
    }
  }

  #allows(budget: number): boolean {
    return this.#spending.canSpend(this.#state[spentAt] as number, budget);
  }

  #lose(message: number, spent: number): void {
    this.move = { kind: 'loss', message, action: null };
    const next = this.#next;
    const at = this.#state.indexOf(message, localsAt + this.#cluster.servers.length);
    next.set(this.#state.subarray(0, this.#length));
    next.copyWithin(at, at + 1, this.#length);
    next[spentAt] = spent;
    this.#visitor?.onState(next, this.#length - 1, false);
  }

  #act(kind: Move['kind'], message: number, action: Action, spent: number): void {
    this.move = { kind, message, action };
    const history = this.#judgement.historyAfter(action, this.#state);
    if (history === violates) {
      this.#visitor?.onViolation(this.#judgement.violation as Violation);
      return;
    }
    if (action.isSelfLoop) {
      this.absorbed += 1;
      return;
    }
    const next = this.#next;
    const state = this.#state;
    const messagesAt = localsAt + this.#cluster.servers.length;
    next[spentAt] = spent;
    next[historyAt] = history;
    for (let at = localsAt; at < messagesAt; at += 1) next[at] = state[at] as number;
    next[localsAt + action.server] = action.after;
    const end = this.#mergeMessages(action, kind === 'arrival' ? message : nothing);
    this.#visitor?.onState(next, end, action.isBeyond);
  }

  /**
   * Merges the sorted messages in flight with the sorted sent ones, dropping the delivered message and dead
   * ones. Returns the length of the new state.
   */
  #mergeMessages({ server, sent }: Action, arrived: number): number {
    const next = this.#next;
    const state = this.#state;
    const length = this.#length;
    // Private fields are slow to access in this hot loop.
    const cluster = this.#cluster;
    const deadMessages = this.#deadMessages;
    const from = localsAt + cluster.servers.length;
    const phase = deadMessages.phaseOf(next[spentAt] as number);
    const isNewPhase = phase !== deadMessages.phaseOf(state[spentAt] as number);
    const { maxCopies } = cluster;
    let to = from;
    let held = from;
    let fresh = 0;
    let gone = arrived;
    while (held < length || fresh < sent.length) {
      const takesHeld =
        fresh === sent.length || (held < length && (state[held] as number) <= (sent[fresh] as number));
      const message = (takesHeld ? state[held++] : sent[fresh++]) as number;
      const receiver = cluster.receiverOf(message);
      if (takesHeld && message === gone) gone = nothing;
      else if (to - from >= maxCopies && next[to - maxCopies] === message) continue;
      else if (takesHeld && receiver !== server && !isNewPhase) next[to++] = message;
      else if (!deadMessages.isDead(message, next[localsAt + receiver] as number, phase))
        next[to++] = message;
    }
    return to;
  }
}
