/** What each actor of a system can do, and how it responds. */

import { types } from 'node:util';
import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { ActorRunner } from './actor-runner.ts';
import type { ActorState, ActorStep, Emitted, Message, SystemEvent } from './actor-state.ts';
import { snapshotOf } from './actor-tree.ts';
import { exactForm } from './exact-form.ts';
import type { MissingFields } from './missing-fields.ts';
import { analysisOf, externalEventsIn } from './outside-events.ts';
import { fromData, sourceOfKey, sourceOfValue } from './plain-data.ts';
import { inputAfterCrash, inputOf, type System } from './system.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';
import { textOfValue } from './value-text.ts';

export interface SystemStep extends ActorStep {
  readonly before: ActorState;
  readonly event: SystemEvent;
  /** In the order in which they were sent. */
  readonly sent: readonly Message[];
}

/** All that the search knows about actors. Equal states and events must give equal steps. */
export interface Behaviour {
  /** If given, it records what the conditions read. */
  readonly missingFields?: MissingFields | undefined;
  step(before: ActorState, event: SystemEvent): SystemStep;
  /** The events that may occur in this state, other than messages. */
  eventsIn(local: ActorState): readonly SystemEvent[];
  /** The state as the properties see it. */
  snapshotOf(local: ActorState): AnyMachineSnapshot;
}

export interface BehaviourOptions extends Pick<Behaviour, 'missingFields'> {
  /** True makes a crash and its restart one step, even with `clocks`. */
  readonly restartsAtOnce?: boolean;
  /** True leaves out the failures that no `onError` handles, at which a search would end. */
  readonly omitsUnhandled?: boolean;
  /** True offers extreme values instead of the usual invented ones. */
  readonly isExtreme?: boolean;
}

export class SystemBehaviour implements Behaviour {
  /** The number of calls of `step`. */
  steps = 0;
  readonly missingFields: MissingFields | undefined;
  readonly #given: System;
  readonly #runners: ReadonlyMap<string, ActorRunner>;
  readonly #aliases: Aliases | null;
  readonly #options: BehaviourOptions;

  /** Throws a `SystemMistake` if the external events are unknown, or if the charts are impure. */
  constructor(given: System, options: BehaviourOptions = {}) {
    this.#options = options;
    this.missingFields = options.missingFields;
    this.#aliases = analysisOf(given).comparesObjects ? new Aliases() : null;
    this.#given = given;
    this.#runners = new Map(
      Object.entries(given.actors).map(([name, machine]) => [name, new ActorRunner(name, machine)]),
    );
  }

  /** Runs the step twice, because the search caches its result. */
  step(before: ActorState, event: SystemEvent): SystemStep {
    this.steps += 1;
    const step = this.#take(before, event);
    const again = this.#take(before, event);
    if (formOf(again) !== formOf(step)) {
      const type = 'event' in event ? event.event.type : event.kind;
      throw new SystemMistake(
        `'${before.actor}' is not deterministic on '${type}': it depends on state outside its context, ` +
          'or creates a machine inside an assignment.',
        "Keep such state in the context, and pass a child's parameters as `input`.",
      );
    }
    const sent = step.emitted
      .filter(({ to }) => to !== undefined)
      .map((one) => this.#messageOf(before, one, event));
    const aliases = this.#aliases?.of(step.after, again.after);
    return { ...step, before, event, sent, ...(aliases && { after: { ...step.after, aliases } }) };
  }

  eventsIn(local: ActorState): readonly SystemEvent[] {
    if (local.status === 'stopped') return [];
    if (local.restart !== undefined) return [{ kind: 'start' }];
    const { crashes = 0, staysDown = [] } = this.#given;
    const { isExtreme, omitsUnhandled } = this.#options;
    const external = local.status === 'active' ? externalEventsIn(this.#given, local, isExtreme) : [];
    return [
      ...local.timers.map(({ id }) => ({ kind: 'timer', id }) as const),
      ...external
        .filter((event) => !(omitsUnhandled && '$unhandled' in event))
        .map((event) => ({ kind: 'outside', event }) as const),
      ...(crashes > 0 ? [{ kind: 'crash' } as const] : []),
      ...(staysDown.includes(local.actor) ? [{ kind: 'stop' } as const] : []),
    ];
  }

  snapshotOf(local: ActorState): AnyMachineSnapshot {
    return snapshotOf(local, this.#given.actors[local.actor] as AnyStateMachine);
  }

  #take(before: ActorState, event: SystemEvent): ActorStep {
    const runner = this.#runners.get(before.actor) as ActorRunner;
    switch (event.kind) {
      case 'start':
        return started(runner, before.restart?.input ?? inputOf(this.#given, before.actor));
      case 'crash':
        refuseActorsOnDisk(this.#given, before);
        refuseLossyDisk(this.#given, before);
        return this.#crash(runner, inputAfterCrash(this.#given, before.actor, before.context));
      case 'stop':
        return silentStepTo({ ...before, status: 'stopped', timers: [] });
      case 'timer':
        return runner.expire(before, event.id);
      default:
        return before.restart === undefined ? runner.step(before, event.event) : silentStepTo(before);
    }
  }

  /**
   * Downtime shows only in the timers that a restart starts, since messages may be late or lost anyway. Until
   * then, the actor has its new state, but neither runs timers nor sends or receives.
   */
  #crash(runner: ActorRunner, input: object): ActorStep {
    const step = started(runner, input);
    const isTimed = this.#given.clocks !== undefined && step.after.timers.length > 0;
    if (!isTimed || this.#options.restartsAtOnce) return step;
    return silentStepTo({ ...step.after, timers: [], restart: { input } });
  }

  #messageOf({ actor }: ActorState, { to, ...event }: Emitted, cause: SystemEvent): Message {
    const names = Object.keys(this.#given.actors);
    if (typeof to === 'string' && names.includes(to)) return { to, event: { ...event, from: actor } };
    const received = cause.kind === 'outside' ? cause.event : undefined;
    const [field] = Object.entries(received ?? {}).find(([, value]) => value === to) ?? [];
    const key = field === undefined ? 'EVENT.FIELD' : `${received?.type}.${field}`;
    throw new SystemMistake(
      `'${actor}' sends '${event.type}' to '${String(to)}', but the system has no such actor.`,
      /^(x*|y|z)$/.test(String(to))
        ? 'If an external event names the receiver, list the actors: ' +
            `values: { ${sourceOfKey(actor)}: { '${key}': ${sourceOfValue(names)} } }`
        : adviceFor(String(to), names),
    );
  }
}

/** No disk can store a running actor, so a restart with one would be a run that no program has. */
function refuseActorsOnDisk({ disk }: System, { actor, context }: ActorState): void {
  for (const field of (disk?.[actor] ?? []).map(String))
    fromData(context[field], () => {
      throw new SystemMistake(
        `\`disk\` names the field '${field}' of '${actor}', which holds a reference to an actor. ` +
          'Children do not survive a crash.',
        'Store the data of the child in `disk` instead, and spawn it again from the input.',
      );
    });
}

/** The model restarts with the same value, but a program that saves JSON would get `{}` or a string back. */
function refuseLossyDisk({ disk }: System, { actor, context }: ActorState): void {
  for (const field of (disk?.[actor] ?? []).map(String)) {
    const lost = lostInJson(context[field]);
    if (lost === undefined) continue;
    throw new SystemMistake(
      `\`disk\` names the field '${field}' of '${actor}', which holds a ${lost}. JSON does not keep that.`,
      'Use an array for a Set, an object for a Map, and a number for a Date.',
    );
  }
}

/** Returns the class of the first Set, Map or Date within the value. */
function lostInJson(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (types.isSet(value) || types.isMap(value) || types.isDate(value)) return value.constructor.name;
  return Object.values(value).map(lostInJson).find(Boolean);
}

function started(runner: ActorRunner, input: object): ActorStep {
  const step = runner.start(input);
  if (step.error === null) return step;
  throw new SystemMistake(
    `'${runner.name}' cannot start with the input ${textOfValue(input)}: ${step.error}`,
    `Provide what it needs in \`input: { ${sourceOfKey(runner.name)}: { … } }\`, and what survives a crash in \`disk\`.`,
  );
}

const silentStepTo = (after: ActorState): ActorStep => ({
  after,
  emitted: [],
  started: [],
  taken: [],
  error: null,
});

const formOf = ({ after, emitted }: ActorStep) => exactForm([after, emitted]);

/** Records which objects of a state are identical, for the charts that compare objects with `===`. */
class Aliases {
  /** The objects that a step has created. Only other parts of the same state can refer to them. */
  readonly #created = new WeakSet<object>();
  /** The numbers of all others, such as the constants of a module, with which any step may compare. */
  readonly #lasting = new Map<object, number>();

  /** `again` is the result of repeating the step: an object that is not in both was created by it. */
  of(state: ActorState, again: ActorState): readonly number[] {
    const [objects, others] = [objectsIn(dataOf(state)), objectsIn(dataOf(again))];
    return objects.map((object, index) => {
      if (object !== others[index]) this.#created.add(object);
      if (this.#created.has(object)) return objects.indexOf(object);
      if (!this.#lasting.has(object)) this.#lasting.set(object, -1 - this.#lasting.size);
      return this.#lasting.get(object) as number;
    });
  }
}

const dataOf = ({ context, children, timers }: ActorState) =>
  [context, ...children.map((child) => child.context), ...timers.map(({ event }) => event)].flatMap((data) =>
    Object.values(data ?? {}),
  );

function objectsIn(values: readonly unknown[]): readonly object[] {
  return values
    .filter((value) => typeof value === 'object' && value !== null)
    .flatMap((value) => {
      const parts = value instanceof Map || value instanceof Set ? [...value] : Object.values(value);
      return [value, ...objectsIn(parts)];
    });
}
