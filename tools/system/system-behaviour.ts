/** Adapts the actors of a system to the model checker's `Behaviour` interface. */

import type { EventObject } from 'xstate';
import type { Behaviour, EnabledEvent } from '../explore/behaviour.ts';
import { canonicalForm, type Names, renamed } from '../explore/canonical-form.ts';
import { inputAfterCrash, inputOf } from './actor-input.ts';
import { ActorRunner, type ActorStep, type Emitted } from './actor-runner.ts';
import { type ActorState, snapshotOf, unstarted } from './actor-state.ts';
import type { Clock } from './clock.ts';
import type { OutsideEvents } from './outside-events.ts';
import { assertPlainContext } from './plain-data.ts';
import type { System } from './system.ts';
import type { Message, SystemEvent } from './system-event.ts';
import { AsymmetryError } from './system-judge.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';
import type { SystemSpace } from './system-space.ts';

export interface SystemStep extends ActorStep {
  readonly event: SystemEvent;
  readonly sent: readonly Message[];
}

/** The index of the crash budget. */
const crashes = 1;

export interface BehaviourOptions {
  readonly space: SystemSpace;
  readonly outside: OutsideEvents;
  readonly clock: Clock | null;
}

export class SystemBehaviour implements Behaviour<ActorState, Message, SystemEvent, SystemStep> {
  readonly usualPace = 0;
  readonly unstarted: readonly ActorState[];
  readonly start: SystemEvent = { kind: 'start' };
  readonly timePasses: SystemEvent | null;
  readonly #runners: ReadonlyMap<string, ActorRunner>;
  readonly #given: System;
  readonly #options: BehaviourOptions;

  constructor(given: System, options: BehaviourOptions) {
    const { space, clock } = options;
    this.#given = given;
    this.#options = options;
    this.unstarted = space.actors.map(unstarted);
    this.timePasses = clock === null ? null : { kind: 'time' };
    this.#runners = new Map(
      Object.entries(given.actors).map(([name, machine]) => [
        name,
        new ActorRunner(name, machine, clock?.unitMs ?? null),
      ]),
    );
  }

  eventOf({ event }: Message): SystemEvent {
    return { kind: 'message', event };
  }

  stepsOf(before: ActorState, event: SystemEvent): readonly SystemStep[] {
    return [this.step(before, event)];
  }

  step(before: ActorState, event: SystemEvent): SystemStep {
    const step = this.#take(before, event);
    const sent = step.emitted.filter(({ to }) => to !== undefined).map((one) => this.#messageOf(before, one));
    assertPlainContext(before.actor, step.after.context);
    this.#checkStep(before, event, step);
    return { ...step, event, sent };
  }

  wouldChange(before: ActorState, event: SystemEvent): boolean {
    const step = this.step(before, event);
    const hasEffect = step.sent.length > 0 || this.hasOtherEffect(step);
    return hasEffect || canonicalForm(step.after) !== canonicalForm(before);
  }

  slowerPacesOf(): readonly [] {
    return [];
  }

  eventsIn(local: ActorState): readonly EnabledEvent<SystemEvent>[] {
    if (local.status !== 'active') return this.#crashesOf(local);
    const slack = this.#options.clock?.slack ?? 0;
    const events: readonly SystemEvent[] = [
      ...local.timers
        .filter(({ left }) => left === null || left <= slack)
        .map(({ id }) => ({ kind: 'timer', id }) as const),
      ...this.#outsideEventsOf(local).map((event) => ({ kind: 'outside', event }) as const),
    ];
    return [
      ...events.map((event) => ({ event, spends: null, onlyIfSpent: null })),
      ...this.#crashesOf(local),
    ];
  }

  hasOtherEffect({ error }: SystemStep): boolean {
    return error !== null;
  }

  isCrash({ kind }: SystemEvent): boolean {
    return kind === 'crash';
  }

  isBeyond(): boolean {
    return false;
  }

  /** Time cannot advance while an expired timer has yet to fire. */
  mayTimePass({ timers }: ActorState): boolean {
    return timers.every(({ left }) => left !== 0);
  }

  runnerOf(actor: string): ActorRunner {
    return this.#runners.get(actor) as ActorRunner;
  }

  #take(before: ActorState, event: SystemEvent): ActorStep {
    const runner = this.runnerOf(before.actor);
    switch (event.kind) {
      case 'start':
        return this.#started(runner, inputOf(this.#given, before.actor));
      case 'crash':
        return this.#started(runner, inputAfterCrash(this.#given, before.actor, before.context));
      case 'timer':
        return runner.expire(before, event.id);
      case 'time': {
        const timers = before.timers.map((timer) => ({ ...timer, left: (timer.left ?? 1) - 1 }));
        return { after: { ...before, timers }, emitted: [], started: [], taken: [], error: null };
      }
      default:
        return runner.step(before, event.event);
    }
  }

  #started(runner: ActorRunner, input: object): ActorStep {
    const step = runner.start(input);
    if (step.error === null) return step;
    throw new SystemMistake(
      `'${runner.name}' cannot start with the input ${JSON.stringify(input)}: ${step.error}`,
      `Provide what it needs in \`input: { ${runner.name}: { … } }\`, and what survives a crash in \`disk\`.`,
    );
  }

  #messageOf({ actor }: ActorState, { to, ...event }: Emitted): Message {
    const names = Object.keys(this.#given.actors);
    if (typeof to === 'string' && names.includes(to)) return { to, event: { ...event, from: actor } };
    throw new SystemMistake(
      `'${actor}' sends '${event.type}' to '${String(to)}', but the system has no such actor.`,
      adviceFor(String(to), names),
    );
  }

  /** All external events, and the outcomes of pending promises. */
  #outsideEventsOf(local: ActorState): readonly EventObject[] {
    const given = this.#options.outside.get(local.actor) ?? [];
    const outcomes = local.pending.flatMap((id) => this.#outcomesOf(local, id, given));
    return [...given.filter(({ type }) => !type.startsWith('xstate.')), ...outcomes];
  }

  /**
   * The events with which a pending promise may settle. It resolves or rejects only if the chart has a
   * transition for that. Its results are taken from `outside`, if they are listed there.
   */
  #outcomesOf(local: ActorState, id: string, given: readonly EventObject[]): readonly EventObject[] {
    const { machine } = this.runnerOf(local.actor);
    const { _nodes: nodes } = snapshotOf(local, machine);
    const outcomes = [
      { type: `xstate.done.actor.${id}`, output: undefined, actorId: id },
      { type: `xstate.error.actor.${id}`, error: 'failed', actorId: id },
    ];
    return outcomes
      .filter(({ type }) => nodes.some((node) => node.transitions.has(type)))
      .flatMap((usual) => {
        const chosen = given.filter(({ type }) => type === usual.type);
        return chosen.length === 0 ? [usual] : chosen.map((event) => ({ ...usual, ...event }));
      });
  }

  #crashesOf({ value }: ActorState): readonly EnabledEvent<SystemEvent>[] {
    if (value === null || (this.#given.crashes ?? 0) === 0) return [];
    return [{ event: { kind: 'crash' }, spends: crashes, onlyIfSpent: null }];
  }

  /**
   * Checks determinism and symmetry. The model checker executes each step only once, and for only one of
   * several symmetric actors, so the step must give the same result when repeated and when actors are
   * renamed.
   */
  #checkStep(before: ActorState, event: SystemEvent, step: ActorStep): void {
    const { permutations, actors, firstOfKind } = this.#options.space;
    for (const [permutation, { names }] of permutations.entries()) {
      const again = this.#take(renamed(before, names), renamed(event, names));
      if (formOf(again) === formOf(step, names)) continue;
      if (permutation > 0)
        throw new AsymmetryError(actors.filter((_, actor) => isSymmetric(firstOfKind, actor)));
      const type = 'event' in event ? event.event.type : event.kind;
      throw new SystemMistake(
        `'${before.actor}' is not deterministic on '${type}': its chart uses the clock or randomness.`,
        'Pass such values in as fields of an external event.',
      );
    }
  }
}

/** Ignores the order of messages, since they may be delivered in any order. */
const formOf = ({ after, emitted }: ActorStep, names?: Names) =>
  [canonicalForm(after, names), ...emitted.map((event) => canonicalForm(event, names)).sort()].join(' ');

const isSymmetric = (firstOfKind: readonly number[], actor: number) =>
  firstOfKind.filter((first) => first === firstOfKind[actor]).length > 1;
