/**
 * Replays phases on the unedited core. A lemma can only break after the two cores have diverged, so the
 * search continues from there.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { type Action, listActions } from './actions.ts';
import type { Run, RunContext } from './run.ts';
import { RunEffects } from './run-effects.ts';
import type { SearchedServer } from './searched-server.ts';

export interface Comparison {
  /** The number of steps in which both cores behaved the same. */
  readonly steps: number;
  /** The number of phases in which they diverged. */
  readonly differences: number;
}

export class PhaseComparison implements Comparison {
  steps = 0;
  differences = 0;
  readonly #old: RunContext;
  readonly #new: RunContext;

  constructor(oldCore: ServerCore, newCore: ServerCore) {
    const effects = new RunEffects();
    this.#old = { core: oldCore, effects };
    this.#new = { core: newCore, effects };
  }

  /**
   * `after` begins with the actions of `before`. Replays the actions between them on both
   * cores. Returns the edited core's run up to and including the first action in which the cores diverge, or
   * null. It stops there because later actions may hide the divergence.
   */
  firstDifference(before: Run, after: Run): Run | null {
    const old = before.copy(this.#old);
    const now = before.copy(this.#new);
    const actions = listActions(after.lastAction).slice(listActions(before.lastAction).length);
    const same = takeInBoth(old, now, actions);
    this.#new.effects.branches.length = 0;
    this.steps += same;
    if (same === actions.length) return null;
    this.differences += 1;
    return now.copy(after.context);
  }
}

/**
 * Applies the actions to two identical runs until they diverge. Returns the number of actions before the
 * divergence.
 */
export function takeInBoth(old: Run, now: Run, actions: readonly Action[]): number {
  const divergence = actions.findIndex((action) => {
    const sentBefore = now.messages.length;
    return old.take(action) !== now.take(action) || !isSameAfter(action, { old, now, sentBefore });
  });
  return divergence < 0 ? actions.length : divergence;
}

interface Compared {
  readonly old: Run;
  readonly now: Run;
  readonly sentBefore: number;
}

/** The runs were the same before the action, so only its server and the latest messages can differ. */
function isSameAfter(action: Action, { old, now, sentBefore }: Compared): boolean {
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
    isAsBefore(old.disk.contents, now.disk.contents) &&
    isAsBefore(old.disk.orders, now.disk.orders)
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
  if (Array.isArray(old) && Array.isArray(now) && old.length !== now.length) return false;
  for (const field in old) if (!isAsBefore(Reflect.get(old, field), Reflect.get(now, field))) return false;
  return true;
}
