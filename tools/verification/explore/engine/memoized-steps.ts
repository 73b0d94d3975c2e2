/** Memoizes the result of each event in each local state, which is valid as the core is deterministic. */

import type { ServerCore } from '../../../../runtime/raft/server-core.ts';
import {
  type Pace,
  quick,
  type SlowerPace,
  slowDisk,
  slowerPacesOf,
  stepsOf,
  usualPaceOf,
} from '../action-steps.ts';
import { budgetOf } from '../bounds.ts';
import type { Cluster } from '../cluster.ts';
import { enabledEventsOf } from '../enabled-events.ts';
import type { TakenStep } from '../history-variables.ts';
import type { LocalEvent, LocalStep } from '../local-state.ts';
import { localStep } from '../local-step.ts';
import { canonicalForm } from './canonical-form.ts';
import { InternedValues } from './interned-values.ts';
import { PairMap } from './pair-map.ts';

/** One step of an action, with the ids of its interned states. Invariants are checked after each step. */
type ActionStep = TakenStep & { readonly before: number; readonly afterNumber: number };

export interface Action {
  readonly number: number;
  /** The index of the server in `Cluster.servers`. */
  readonly server: number;
  readonly steps: readonly ActionStep[];
  readonly before: number;
  readonly after: number;
  /** The ids of the sent messages, in ascending order. */
  readonly sent: Int32Array;
  /** False if the event had no effect at all. */
  readonly changes: boolean;
  /** True if the state is unchanged and nothing was sent. There may still have been another effect. */
  readonly isSelfLoop: boolean;
  /** True if the new state is out of bounds: it is checked, but its successors are not explored. */
  readonly isBeyond: boolean;
  readonly isCrash: boolean;
  /** The variants of this action in which some components are slow (see `Pace`). Empty in such a variant. */
  readonly slower: readonly SlowerPace[];
}

/** An `EnabledEvent` with an interned event, and −1 in place of null. */
export interface NumberedEvent {
  readonly event: number;
  /** The index of the budget that the event counts against, or −1 if it has none. */
  readonly spends: number;
  /** The event is enabled only when exactly this much of its budget has been spent. −1 means any amount. */
  readonly onlyIfSpent: number;
}

const paces = 4;

export class Actions {
  readonly list: Action[] = [];
  /** The number of steps that were executed. */
  executedSteps = 0;
  /** Unlike the slower paces, it does not count against any budget. */
  readonly usualPace: Pace;
  readonly #cluster: Cluster;
  readonly #core: ServerCore;
  readonly #known = new PairMap();
  readonly #trials = new PairMap();
  readonly #events = new InternedValues<LocalEvent>([]);
  readonly #enabledEvents: (readonly NumberedEvent[])[] = [];

  constructor(cluster: Cluster, core: ServerCore) {
    this.#cluster = cluster;
    this.#core = core;
    this.usualPace = usualPaceOf(cluster.bounds);
  }

  /** The action of the receiver when the message arrives. */
  ofMessage(local: number, message: number, pace: Pace): Action {
    const key = paces * message + pace;
    const known = this.#known.get(local, key);
    if (known >= 0) return this.list[known] as Action;
    return this.#add(local, this.#cluster.messages.valueOf(message).message, pace, key);
  }

  /** The initial start action of each server. */
  starts(): readonly Action[] {
    const start = this.#events.numberOf({ type: 'Restarted' });
    const locals = this.#cluster.unstarted().map((local) => this.#cluster.locals.numberOf(local));
    return locals.map((local) => this.ofEvent(local, start, quick));
  }

  /** The action for an event that is not a message. */
  ofEvent(local: number, event: number, pace: Pace): Action {
    const key = -1 - (paces * event + pace);
    const known = this.#known.get(local, key);
    if (known >= 0) return this.list[known] as Action;
    return this.#add(local, this.#events.valueOf(event), pace, key);
  }

  /** True if the message would change its receiver or cause a response. Does not store the action. */
  wouldChange(local: number, message: number): boolean {
    const action = this.#known.get(local, paces * message);
    const slower = action >= 0 ? action : this.#known.get(local, paces * message + slowDisk);
    if (slower >= 0) return (this.list[slower] as Action).changes;
    const known = this.#trials.get(local, message);
    if (known >= 0) return known === 1;
    const before = this.#cluster.locals.valueOf(local);
    const step = localStep(this.#core, before, this.#cluster.messages.valueOf(message).message);
    const changes = hasEffect(step) || canonicalForm(step.after) !== canonicalForm(before);
    this.executedSteps += 1;
    this.#trials.set(local, message, changes ? 1 : 0);
    return changes;
  }

  enabledEventsOf(local: number): readonly NumberedEvent[] {
    const { locals, bounds, servers } = this.#cluster;
    while (this.#enabledEvents.length <= local) {
      const events = enabledEventsOf(locals.valueOf(this.#enabledEvents.length), bounds, servers);
      const numbered = events.map(({ localEvent, spends, onlyIfSpent }) => ({
        event: this.#events.numberOf(localEvent),
        spends: spends === null ? -1 : budgetOf(spends),
        onlyIfSpent: onlyIfSpent ?? -1,
      }));
      this.#enabledEvents.push(numbered);
    }
    return this.#enabledEvents[local] as readonly NumberedEvent[];
  }

  #add(local: number, event: LocalEvent, pace: Pace, key: number): Action {
    const cluster = this.#cluster;
    const steps = this.#stepsOf(local, event, pace);
    const last = steps[steps.length - 1] as ActionStep;
    const sent = steps.flatMap((step) => step.sent.map((one) => cluster.messages.numberOf(one)));
    const action: Action = {
      number: this.list.length,
      server: cluster.servers.indexOf(last.after.server.id),
      steps,
      before: local,
      after: last.afterNumber,
      sent: Int32Array.from(sent).sort(),
      changes: steps.length > 1 || last.afterNumber !== local || hasEffect(last),
      isSelfLoop: last.afterNumber === local && sent.length === 0,
      isBeyond: last.after.server.currentTerm > cluster.bounds.term,
      isCrash: event.type === 'Crashed',
      slower: pace === this.usualPace ? slowerPacesOf(steps) : [],
    };
    this.#known.set(local, key, action.number);
    this.list.push(action);
    return action;
  }

  #stepsOf(local: number, event: LocalEvent, pace: Pace): readonly ActionStep[] {
    const { locals } = this.#cluster;
    let before = local;
    return stepsOf(this.#core, locals.valueOf(local), event, pace).map((step) => {
      this.executedSteps += 1;
      const afterNumber = locals.numberOf(step.after);
      const numbered = { ...step, before, afterNumber };
      before = afterNumber;
      return numbered;
    });
  }
}

/** True if the step did more than change the state of its server. */
function hasEffect({ sent, applied, touchedTimers, broken }: LocalStep): boolean {
  return sent.length > 0 || applied.length > 0 || touchedTimers || broken !== null;
}
