/** Memoizes the result of each event in each local state, which is valid because actors are deterministic. */

import type { Behaviour, LocalStep, Pace, SlowerPace } from './behaviour.ts';
import { PairMap } from './pair-map.ts';
import type { Addressed, StateSpace } from './state-space.ts';

/** One step of an action, with the ids of its interned states. Properties are checked after each step. */
export type ActionStep<Step> = Step & { readonly before: number; readonly afterNumber: number };

export interface Action<Step = unknown> {
  readonly number: number;
  /** The index of the actor in `StateSpace.actors`. */
  readonly actor: number;
  readonly steps: readonly ActionStep<Step>[];
  readonly before: number;
  readonly after: number;
  /** The ids of the sent messages, in ascending order. */
  readonly sent: Int32Array;
  /** False if the event had no effect at all. */
  readonly changes: boolean;
  /** True if the state is unchanged and nothing was sent. There may still have been another effect. */
  readonly isSelfLoop: boolean;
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
const firstPartSlow: Pace = 1;

/** The view of `Actions` that the search needs, independent of the system's types. */
export interface AnyActions<Step> {
  readonly list: readonly Action<Step>[];
  readonly usualPace: Pace;
  starts(): readonly Action<Step>[];
  ofMessage(local: number, message: number, pace: Pace): Action<Step>;
  ofEvent(local: number, event: number, pace: Pace): Action<Step>;
  enabledEventsOf(local: number): readonly NumberedEvent[];
  wouldChange(local: number, message: number): boolean;
}

interface Key {
  readonly key: number;
  readonly pace: Pace;
}

export class Actions<Local, Message extends Addressed, Event, Step extends LocalStep<Local, Message>>
  implements AnyActions<Step>
{
  readonly list: Action<Step>[] = [];
  /** The number of steps that were executed. */
  executedSteps = 0;
  readonly usualPace: Pace;
  readonly #space: StateSpace<Local, Message>;
  readonly #behaviour: Behaviour<Local, Message, Event, Step>;
  readonly #known = new PairMap();
  readonly #trials = new PairMap();
  readonly #events: Event[] = [];
  readonly #eventNumbers = new Map<string, number>();
  readonly #enabledEvents: (readonly NumberedEvent[])[] = [];

  constructor(space: StateSpace<Local, Message>, behaviour: Behaviour<Local, Message, Event, Step>) {
    this.#space = space;
    this.#behaviour = behaviour;
    this.usualPace = behaviour.usualPace;
  }

  /** The action of the receiver when the message arrives. */
  ofMessage(local: number, message: number, pace: Pace): Action<Step> {
    const key = paces * message + pace;
    const known = this.#known.get(local, key);
    if (known >= 0) return this.list[known] as Action<Step>;
    return this.#add(local, this.#behaviour.eventOf(this.#space.messages.valueOf(message)), { key, pace });
  }

  /** The initial start action of each actor. */
  starts(): readonly Action<Step>[] {
    const { unstarted, start } = this.#behaviour;
    const locals = unstarted.map((local) => this.#space.locals.numberOf(local));
    return locals.map((local) => this.ofEvent(local, this.#numberOf(start), 0));
  }

  /** The action for an event that is not a message. */
  ofEvent(local: number, event: number, pace: Pace): Action<Step> {
    const key = -1 - (paces * event + pace);
    const known = this.#known.get(local, key);
    if (known >= 0) return this.list[known] as Action<Step>;
    return this.#add(local, this.#events[event] as Event, { key, pace });
  }

  /** True if the message would change its receiver or cause a response. Does not store the action. */
  wouldChange(local: number, message: number): boolean {
    const action = this.#known.get(local, paces * message);
    const slower = action >= 0 ? action : this.#known.get(local, paces * message + firstPartSlow);
    if (slower >= 0) return (this.list[slower] as Action<Step>).changes;
    const known = this.#trials.get(local, message);
    if (known >= 0) return known === 1;
    const { locals, messages } = this.#space;
    const event = this.#behaviour.eventOf(messages.valueOf(message));
    const changes = this.#behaviour.wouldChange(locals.valueOf(local), event);
    this.executedSteps += 1;
    this.#trials.set(local, message, changes ? 1 : 0);
    return changes;
  }

  enabledEventsOf(local: number): readonly NumberedEvent[] {
    const known = this.#enabledEvents[local];
    if (known !== undefined) return known;
    const enabledEvents = this.#behaviour
      .eventsIn(this.#space.locals.valueOf(local))
      .map(({ event, spends, onlyIfSpent }) => ({
        event: this.#numberOf(event),
        spends: spends ?? -1,
        onlyIfSpent: onlyIfSpent ?? -1,
      }));
    for (let number = this.#enabledEvents.length; number < local; number += 1) this.enabledEventsOf(number);
    this.#enabledEvents[local] = enabledEvents;
    return enabledEvents;
  }

  #add(local: number, event: Event, { key, pace }: Key): Action<Step> {
    const behaviour = this.#behaviour;
    const space = this.#space;
    const steps = this.#stepsOf(local, event, pace);
    const last = steps[steps.length - 1] as ActionStep<Step>;
    const sent = steps.flatMap((step) => step.sent.map((one) => space.messages.numberOf(one)));
    const action: Action<Step> = {
      number: this.list.length,
      actor: space.actorIndexOf(last.after),
      steps,
      before: local,
      after: last.afterNumber,
      sent: Int32Array.from(sent).sort(),
      changes: steps.length > 1 || last.afterNumber !== local || this.#hasEffect(last),
      isSelfLoop: last.afterNumber === local && sent.length === 0,
      isBeyond: behaviour.isBeyond(last.after),
      isCrash: behaviour.isCrash(event),
      slower: pace === behaviour.usualPace ? behaviour.slowerPacesOf(steps) : [],
    };
    this.#known.set(local, key, action.number);
    this.list.push(action);
    return action;
  }

  #stepsOf(local: number, event: Event, pace: Pace): readonly ActionStep<Step>[] {
    const { locals } = this.#space;
    let before = local;
    return this.#behaviour.stepsOf(locals.valueOf(local), event, pace).map((step) => {
      this.executedSteps += 1;
      const afterNumber = locals.numberOf(step.after);
      const numbered = { ...step, before, afterNumber };
      before = afterNumber;
      return numbered;
    });
  }

  #hasEffect(step: Step): boolean {
    return step.sent.length > 0 || this.#behaviour.hasOtherEffect(step);
  }

  #numberOf(event: Event): number {
    const form = JSON.stringify(event);
    const number = this.#eventNumbers.get(form) ?? this.#events.length;
    if (number === this.#events.length) this.#events.push(event);
    this.#eventNumbers.set(form, number);
    return number;
  }
}
