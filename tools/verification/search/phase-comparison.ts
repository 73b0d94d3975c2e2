/**
 * Replays phases on the unedited core. A lemma can only break after the two cores have diverged, so the
 * search continues from there.
 */

import type { Answer } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { type Action, listActions } from './actions.ts';
import type { Run, RunContext } from './cluster-run.ts';
import { RunEffects } from './run-effects.ts';
import type { SearchedServer } from './searched-server.ts';

export interface Comparison {
  /** The number of steps in which both cores behaved the same. */
  readonly steps: number;
  /** The number of steps in which they diverged. */
  readonly differences: number;
}

export interface Divergence {
  /** The edited core's run, up to and including the action in which the cores diverge. */
  readonly run: Run;
  /** The transitions that the edited core took in that action. */
  readonly branches: readonly number[];
}

export class PhaseComparison implements Comparison {
  steps = 0;
  differences = 0;
  readonly #old: ComparedContext;
  readonly #new: ComparedContext;

  constructor(oldCore: ServerCore, newCore: ServerCore) {
    this.#old = contextOf(oldCore);
    this.#new = contextOf(newCore);
  }

  /**
   * `after` begins with the actions of `before`. Replays the actions between them on both cores. After a
   * divergence both continue from the edited core's state, so that a frequent one does not hide a rare one.
   */
  divergences(before: Run, after: Run): readonly Divergence[] {
    const found: Divergence[] = [];
    const { branches } = this.#new.effects;
    let old = before.copy(this.#old);
    let now = before.copy(this.#new);
    for (const action of listActions(after.lastAction).slice(listActions(before.lastAction).length)) {
      branches.length = 0;
      const isSame = isSameStep(old, now, action);
      if (isAsBefore(this.#old.answers.splice(0), this.#new.answers.splice(0)) && isSame) {
        this.steps += 1;
        continue;
      }
      found.push({ run: now, branches: branches.slice() });
      old = now.copy(this.#old);
      now = now.copy();
    }
    this.#old.effects.branches.length = 0;
    this.differences += found.length;
    return found;
  }
}

/** A run does not keep the outcomes of requests, so the responses are collected. */
type ComparedContext = RunContext & { readonly answers: Answer[] };

function contextOf(core: ServerCore): ComparedContext {
  const effects = new RunEffects();
  const answers: Answer[] = [];
  return {
    core,
    effects,
    answers,
    observer: { stepped: () => answers.push(...effects.answers), crashed() {} },
  };
}

/**
 * Applies the actions to two identical runs until they diverge. Returns the number of actions before the
 * divergence.
 */
export function takeInBoth(old: Run, now: Run, actions: readonly Action[]): number {
  const divergence = actions.findIndex((action) => !isSameStep(old, now, action));
  return divergence < 0 ? actions.length : divergence;
}

/** The runs are the same before the action, so only its server and the latest messages can differ. */
function isSameStep(old: Run, now: Run, action: Action): boolean {
  const sentBefore = now.messages.length;
  if (old.take(action) !== now.take(action)) return false;
  if (old.messages.length !== now.messages.length) return false;
  if (old.safety.committed.length !== now.safety.committed.length) return false;
  const sent = Math.max(0, sentBefore - 1);
  if (!isAsBefore(old.messages.slice(sent), now.messages.slice(sent))) return false;
  return !('server' in action) || isSameServer(old.servers[action.server], now.servers[action.server]);
}

function isSameServer(old: SearchedServer | undefined, now: SearchedServer | undefined): boolean {
  if (old === now || old === undefined || now === undefined) return old === now;
  return (
    isAsBefore(old.live, now.live) &&
    isAsBefore(old.timers, now.timers) &&
    isAsBefore(old.openRequests, now.openRequests) &&
    isAsBefore(old.disk.contents, now.disk.contents) &&
    isAsBefore(old.disk.orders, now.disk.orders) &&
    isAsBefore(old.disk.snapshot, now.disk.snapshot)
  );
}

/** True if everything that `old` has is the same in `now`, which may have more fields. */
export function isAsBefore(old: unknown, now: unknown): boolean {
  if (Object.is(old, now)) return true;
  if (typeof old !== 'object' || typeof now !== 'object' || old === null || now === null) return false;
  if (old instanceof Map || old instanceof Set) {
    const isSameKind = old instanceof Map ? now instanceof Map : now instanceof Set;
    return isSameKind && isAsBefore([...old], [...(now as Set<unknown>)]);
  }
  if (Array.isArray(old) && Array.isArray(now))
    return old.length === now.length && old.every((item, index) => isAsBefore(item, now[index]));
  return hasFieldsAsBefore(old as Fields, now as Fields);
}

type Fields = Readonly<Record<string, unknown>>;

function hasFieldsAsBefore(old: Fields, now: Fields): boolean {
  for (const field in old) if (!isAsBefore(old[field], now[field])) return false;
  return true;
}
