/**
 * Remembers the runs in which all lemmas held. Most checked runs begin with a replay of such a run. The core
 * is deterministic, so the lemmas hold again in that part.
 */

import { type Action, listActions } from './actions.ts';
import type { Run } from './cluster-run.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import type { Prefix } from './prefix-pool.ts';

export class CheckedRuns {
  /** Settings and actions are compared by identity, because a replay shares them with its original. */
  readonly #bySettings = new WeakMap<ClusterSettings, (readonly Action[])[]>();

  add({ settings, lastAction }: Run): void {
    const known = this.#bySettings.get(settings) ?? [];
    known.push(listActions(lastAction));
    this.#bySettings.set(settings, known);
  }

  /** The number of actions at the start of the prefix that need no second check. */
  countIn({ settings, actions }: Pick<Prefix, 'settings' | 'actions'>): number {
    let most = 0;
    for (const known of this.#bySettings.get(settings) ?? []) {
      let count = 0;
      while (count < actions.length && actions[count] === known[count]) count += 1;
      most = Math.max(most, count);
    }
    return most;
  }
}
