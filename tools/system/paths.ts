/** Finds a shortest path to each transition of an actor, using only events that the system can produce. */

import type { AnyStateMachine, AnyTransitionDefinition, EmittedFrom, EventFromLogic } from 'xstate';
import { canonicalForm, renamed } from '../explore/canonical-form.ts';
import { explore } from '../explore/explore.ts';
import type { Emitted } from './actor-runner.ts';
import { type ActorState, unstarted } from './actor-state.ts';
import { learningRounds } from './explore-system.ts';
import { outsideEventsOf } from './outside-events.ts';
import type { Actors, System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';
import type { SystemEvent } from './system-event.ts';
import { knowledgeOf, type SystemModel, withSymmetryFallback } from './system-knowledge.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';
import { type TimesLeft, timesAfter } from './timer-times.ts';
import { nameOfTransition } from './transition-name.ts';

/** One input to the chart, and the events that it emits in response. */
export interface PathStep<Machine extends AnyStateMachine = AnyStateMachine> {
  /** Null if the step only waits for a timer to fire. */
  readonly event: EventFromLogic<Machine> | null;
  /** The time until the timer fires, in milliseconds. 0 if the step has an event. */
  readonly waitMs: number;
  /** For the first step, this includes the events that the chart emits on start. */
  readonly emits: readonly EmittedFrom<Machine>[];
}

export interface Path<Machine extends AnyStateMachine = AnyStateMachine> {
  /** The transition that the path ends with, such as 'lent × Release [tokenIsCurrent] → free'. */
  readonly title: string;
  readonly steps: readonly PathStep<Machine>[];
}

/** The state limit of the search. It is enough to cover a small system. */
const exploredStates = 50_000;

/**
 * Returns a shortest path from the initial state to each transition that the actor takes in the system.
 * Model-based tests replay these paths on the compiled chart.
 */
export function paths<All extends Actors, Name extends keyof All & string>(
  given: System<All>,
  name: Name,
): readonly Path<All[Name]>[] {
  const names = Object.keys(given.actors);
  if (!names.includes(name))
    throw new SystemMistake(`The system has no actor '${String(name)}'.`, adviceFor(String(name), names));
  // The properties are irrelevant here.
  const { leadsTo: _, never: __, agree: ___, ...rest } = given as System;
  const outside = outsideEventsOf(given);
  const knowledge = withSymmetryFallback((named) => {
    const found = knowledgeOf(rest, { outside, named, clock: null });
    explore(found, { maxStates: exploredStates, leavesOutCovered: true, learningRounds });
    return found;
  });
  return new PathFinder(knowledge, name).find() as readonly Path<All[Name]>[];
}

/** A state of the actor on a path. */
interface PathNode {
  readonly state: ActorState;
  /** The remaining time of each timer in `state.timers`. */
  readonly left: TimesLeft;
  readonly steps: readonly PathStep[];
  /** The events that the chart has emitted at its start, before the first step. */
  readonly emittedAtStart: readonly Emitted[];
}

class PathFinder {
  readonly #knowledge: SystemModel;
  readonly #name: string;
  /**
   * The events that occurred in each state of the actor. States and events are keyed by their canonical form.
   */
  readonly #events = new Map<string, Map<string, SystemEvent>>();
  readonly #found = new Map<AnyTransitionDefinition, Path>();

  /** Also collects the events of symmetric actors, since they can equally happen to this one. */
  constructor(knowledge: SystemModel, name: string) {
    this.#knowledge = knowledge;
    this.#name = name;
    const { space, actions } = knowledge;
    const actor = space.actors.indexOf(name);
    for (const { indexes, names } of space.permutations)
      for (const { actor: taking, before, steps } of actions.list)
        if (indexes[taking] === actor)
          this.#add(
            renamed(space.locals.valueOf(before), names),
            renamed((steps[0] as SystemStep).event, names),
          );
  }

  #add(before: ActorState, event: SystemEvent): void {
    const form = canonicalForm(before);
    const known = this.#events.get(form) ?? new Map<string, SystemEvent>();
    this.#events.set(form, known);
    known.set(canonicalForm(event), event);
  }

  /** Searches breadth first. Time advances only to the next timer deadline. */
  find(): readonly Path[] {
    const begin = this.#begin();
    const open = [begin];
    const seen = new Set([keyOf(begin)]);
    for (const node of open) {
      for (const next of this.#successorsOf(node)) {
        if (seen.has(keyOf(next))) continue;
        seen.add(keyOf(next));
        open.push(next);
      }
    }
    return [...this.#found.values()];
  }

  #begin(): PathNode {
    const { behaviour } = this.#knowledge;
    const before = unstarted(this.#name);
    const step = behaviour.step(before, behaviour.start);
    return {
      state: step.after,
      left: this.#timesAfter(before, step, []),
      steps: [],
      emittedAtStart: step.emitted,
    };
  }

  #successorsOf(node: PathNode): readonly PathNode[] {
    const soonest = Math.min(...node.left);
    const events = [...(this.#events.get(canonicalForm(node.state))?.values() ?? [])];
    return events.flatMap((event) => {
      if (event.kind === 'crash') return [];
      if (event.kind !== 'timer') return [this.#after(node, event, 0)];
      const isNext = node.left[node.state.timers.findIndex(({ id }) => id === event.id)] === soonest;
      return isNext ? [this.#after(node, event, soonest)] : [];
    });
  }

  #after({ state, left, steps, emittedAtStart }: PathNode, event: SystemEvent, waitMs: number): PathNode {
    const step = this.#knowledge.behaviour.step(state, event);
    const next: PathStep = {
      event: 'event' in event ? event.event : null,
      waitMs,
      emits: [...emittedAtStart, ...step.emitted],
    };
    const path = [...steps, next];
    for (const transition of step.taken) {
      if (this.#found.has(transition)) continue;
      this.#found.set(transition, { title: titleOf(transition), steps: path });
    }
    const passed = left.map((time) => time - waitMs);
    return {
      state: step.after,
      left: this.#timesAfter(state, step, passed),
      steps: path,
      emittedAtStart: [],
    };
  }

  #timesAfter(before: ActorState, { after, started }: SystemStep, left: TimesLeft): TimesLeft {
    return timesAfter({ before, after, started }, left, this.#knowledge.behaviour.runnerOf(this.#name));
  }
}

const keyOf = ({ state, left }: PathNode) => `${canonicalForm(state)} ${left.join()}`;

/**
 * A title such as 'lent × Release [tokenIsCurrent] → free'. A transition without a target shows its
 * description instead of the arrow and target.
 */
function titleOf(transition: AnyTransitionDefinition): string {
  const { target, description } = transition;
  const name = nameOfTransition(transition);
  if (target !== undefined && target.length > 0)
    return `${name} → ${target.map(({ path }) => path.join('.')).join(', ')}`;
  return description === undefined ? name : `${name}: ${description}`;
}
