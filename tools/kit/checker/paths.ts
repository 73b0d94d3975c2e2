/** Finds a shortest path to each transition of an actor, using only events that the system can produce. */

import type { AnyStateMachine, AnyTransitionDefinition, EmittedFrom, EventFromLogic } from 'xstate';
import { getOrInsert } from '../../lib/cache.ts';
import type { ActorState, Emitted } from './actor-state.ts';
import { exactForm } from './exact-form.ts';
import { exploredSteps } from './explore-system.ts';
import type { Actors, System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';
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
 * Model-based tests replay these paths on a running actor.
 */
export function paths<All extends Actors, Name extends keyof All & string>(
  given: System<All>,
  name: Name,
): readonly Path<All[Name]>[] {
  const names = Object.keys(given.actors);
  if (!names.includes(name))
    throw new SystemMistake(`The system has no actor '${String(name)}'.`, adviceFor(String(name), names));
  const steps = exploredSteps(given as System, exploredStates).filter(({ before }) => before.actor === name);
  return new PathFinder(steps).find() as readonly Path<All[Name]>[];
}

/** In milliseconds, in the order of the timers in the state. */
type TimesLeft = readonly number[];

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
  readonly #start: SystemStep;
  /** The steps that the actor takes in each of its states, by the form of the state. */
  readonly #steps = new Map<string, SystemStep[]>();
  readonly #found = new Map<AnyTransitionDefinition, Path>();

  constructor(steps: readonly SystemStep[]) {
    this.#start = steps.find(({ event }) => event.kind === 'start') as SystemStep;
    for (const step of steps) getOrInsert(this.#steps, exactForm(step.before), () => []).push(step);
  }

  /** Searches breadth first. Time advances only to the next timer deadline. */
  find(): readonly Path[] {
    const start = this.#start;
    const begin = {
      state: start.after,
      left: timesAfter(start, []),
      steps: [],
      emittedAtStart: start.emitted,
    };
    const open: PathNode[] = [begin];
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

  #successorsOf(node: PathNode): readonly PathNode[] {
    const soonest = Math.min(...node.left);
    return (this.#steps.get(exactForm(node.state)) ?? []).flatMap((step) => {
      const { event } = step;
      if (event.kind === 'crash' || event.kind === 'stop') return [];
      if (event.kind !== 'timer') return [this.#after(node, step, 0)];
      const isNext = node.left[node.state.timers.findIndex(({ id }) => id === event.id)] === soonest;
      return isNext ? [this.#after(node, step, soonest)] : [];
    });
  }

  #after({ left, steps, emittedAtStart }: PathNode, step: SystemStep, waitMs: number): PathNode {
    const { event } = step;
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
    return { state: step.after, left: timesAfter(step, passed), steps: path, emittedAtStart: [] };
  }
}

/** The remaining times after a step. Timers that the step did not start keep theirs. */
function timesAfter({ before, after, started }: SystemStep, left: TimesLeft): TimesLeft {
  return after.timers.map((timer) => {
    const index = started.includes(timer.id) ? -1 : before.timers.findIndex(({ id }) => id === timer.id);
    return left[index] ?? timer.delayMs;
  });
}

const keyOf = ({ state, left }: PathNode) => `${exactForm(state)} ${left.join()}`;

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
