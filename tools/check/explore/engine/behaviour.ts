/** The interface through which the model checker runs the actors of a system. */

/**
 * A bit mask, 0 to 3, of an actor's components that are slow. Normally an action includes all the work that
 * its event starts. If a component is slow, its work completes in a separate event.
 */
export type Pace = number;

/** The result of one event of one actor. */
export interface LocalStep<Local, Message> {
  readonly after: Local;
  /** The sent messages, in order. */
  readonly sent: readonly Message[];
}

/** An event that may happen to an actor, other than the arrival of a message. */
export interface EnabledEvent<Event> {
  readonly event: Event;
  /** The index of the budget in `Spending` that it counts against, or null if it has none. */
  readonly spends: number | null;
  /** If set, the event is enabled only when exactly this much of its budget has been spent. */
  readonly onlyIfSpent: number | null;
}

/** A variant of an action in which some components are slow. */
export interface SlowerPace {
  readonly pace: Pace;
  /** The indexes of the budgets that it counts against. */
  readonly spends: readonly number[];
}

/** Deterministic: equal states and events give equal steps. */
export interface Behaviour<Local, Message, Event, Step extends LocalStep<Local, Message>> {
  /** The default pace. Unlike the slower ones, it does not count against any budget. */
  readonly usualPace: Pace;
  /** The actors before their first start. */
  readonly unstarted: readonly Local[];
  /** The event with which an actor starts. */
  readonly start: Event;
  /** The event that delivers a message to its receiver. */
  eventOf(message: Message): Event;
  /** False if the event would have no effect at all. */
  wouldChange(before: Local, event: Event): boolean;
  /** The step for the event, followed by any steps that it triggers immediately. */
  stepsOf(before: Local, event: Event, pace: Pace): readonly Step[];
  /** The slower variants of an action that had these steps at the usual pace. */
  slowerPacesOf(steps: readonly Step[]): readonly SlowerPace[];
  eventsIn(local: Local): readonly EnabledEvent<Event>[];
  /** True if the step had an effect other than a new state and messages, such as an error. */
  hasOtherEffect(step: Step): boolean;
  isCrash(event: Event): boolean;
  /** True if the state is out of bounds: it is checked, but its successors are not explored. */
  isBeyond(local: Local): boolean;
}
