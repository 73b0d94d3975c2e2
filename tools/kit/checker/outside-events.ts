/**
 * The external events of a system, which may occur at any time, and the outcomes of its promises. It also
 * reports what these leave out, so that a verdict can name its bounds.
 */

import type { AnyStateMachine, EventObject } from 'xstate';
import { ActorEvents } from './actor-events.ts';
import { ActorRunner } from './actor-runner.ts';
import type { ActorState } from './actor-state.ts';
import type { InputBounds } from './input-bounds.ts';
import { SystemAnalysis } from './source/system-analysis.ts';
import { fileOf, inputOf, type System } from './system.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';

/** The external events of each actor's root machine, by the name of the actor. */
export type OutsideEvents = ReadonlyMap<string, readonly EventObject[]>;

type ByActor = ReadonlyMap<string, ActorEvents>;

/** Keyed by systems, and by their `actors`, because a spread copy of a system does not know its file. */
const known = new WeakMap<object, ByActor>();

const extremes = new WeakMap<ByActor, ByActor>();

function eventsOf(given: System, isExtreme = false): ByActor {
  const file = fileOf(given);
  const found =
    known.get(given) ?? (file === null ? known.get(given.actors) : undefined) ?? read(given, file);
  known.set(given, found).set(given.actors, found);
  if (!isExtreme) return found;
  const extreme =
    extremes.get(found) ??
    new Map([...found].map(([name, { analysis }]) => [name, new ActorEvents(given, name, analysis, true)]));
  extremes.set(found, extreme);
  return extreme;
}

function read(given: System, file: string | null): ByActor {
  const names = Object.keys(given.actors);
  const unknown = Object.keys(given.values ?? {}).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new SystemMistake(
      `\`values\` names '${unknown}', but there is no such actor.`,
      adviceFor(unknown, names),
    );
  if (file === null)
    throw new SystemMistake('The source file of the system is unknown.', 'Pass the definition to system().');
  const contexts = names.map(
    (name) =>
      new ActorRunner(name, given.actors[name] as AnyStateMachine).start(inputOf(given, name)).after.context,
  );
  const declared = Object.values(given.values ?? {})
    .flatMap((fields) => Object.entries(fields ?? {}))
    .map(([key, values]) => ({ [key.split('.').at(-1) as string]: values }));
  const listed = Object.values(given.outside ?? {}).flatMap((events = []) => events);
  const analysis = new SystemAnalysis(file, names, [...contexts, ...declared, ...listed]);
  return new Map(names.map((name) => [name, new ActorEvents(given, name, analysis)]));
}

/** Throws a `SystemMistake` if the events are unknown, or if the system's code is impure. */
export const outsideEventsOf = (given: System): OutsideEvents =>
  new Map([...eventsOf(given)].map(([name, events]) => [name, events.ofRoot]));

/** Throws like `outsideEventsOf`. */
export const analysisOf = (given: System): SystemAnalysis =>
  ([...eventsOf(given).values()][0] as ActorEvents).analysis;

/** The external events for the actor and its children in this state, and the outcomes of its promises. */
export const externalEventsIn = (
  given: System,
  local: ActorState,
  isExtreme = false,
): readonly EventObject[] => eventsOf(given, isExtreme).get(local.actor)?.in(local) ?? [];

/** True if the event settles a promise, which happens eventually in a fair run. */
export const isOutcome = (event: EventObject): boolean =>
  /^xstate\.(done|error)\.actor\./.test(event.type) && !('$mayNotOccur' in event);

/** Call this after the search, which may have found further children. */
export function inputBoundsOf(given: System, isExtreme = false): InputBounds {
  const all = [...eventsOf(given, isExtreme).values()].map((events) => events.bounds);
  return {
    invented: all.flatMap(({ invented }) => invented),
    uncombined: all.flatMap(({ uncombined }) => uncombined),
    gaps: all.flatMap(({ gaps }) => gaps),
    declared: all.flatMap(({ declared }) => declared),
    hasOtherValues: all.some(({ hasOtherValues }) => hasOtherValues),
    unoffered: all.flatMap(({ unoffered }) => unoffered),
    openReasons: [
      ...new Map(all.flatMap(({ openReasons }) => openReasons).map((one) => [one.problem, one])).values(),
    ],
    assumptions: [...new Set(all.flatMap(({ assumptions }) => assumptions))],
    machines: new Map(all.flatMap(({ machines }) => [...machines])),
  };
}
