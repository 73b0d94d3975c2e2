/** Describes the bounds and assumptions that a verdict rests on. */

import { assumptionsOf } from './assumptions.ts';
import { type InputBounds, valuesLine } from './input-bounds.ts';
import { sourceOfValue } from './plain-data.ts';
import type { RunStep } from './run-step.ts';
import type { SearchResult } from './search/search-system.ts';
import type { System } from './system.ts';

export function statedBounds(given: System, found: SearchResult, inputs: InputBounds): readonly string[] {
  const { graph } = found.model;
  const results = graph.steps.list.map(({ result }) => result);
  const declared = inputs.declared.map(
    ({ actor, event, field, values }) => `${actor}: ${event}.${field} is one of ${sourceOfValue(values)}.`,
  );
  return [
    ...(results.some(({ sent }) => sent.length > 0) ? networkBounds(given, found) : []),
    crashBound(given),
    ...(results.some(({ after }) => after.timers.length > 0) ? [clockBound(given)] : []),
    ...(graph.hasEnded ? ['This holds up to `until`: states beyond it were not explored.'] : []),
    ...Object.keys(given.outside ?? {}).map(
      (actor) => `${actor}: the external events are those in \`outside\`.`,
    ),
    ...Object.entries(given.excluded ?? {}).flatMap(([actor, types = []]) =>
      types.map((type) =>
        type.endsWith('.error')
          ? `${actor}: ${type} never occurs where it has no \`onError\`.`
          : `${actor}: ${type} never comes from outside.`,
      ),
    ),
    ...declared,
    ...[...graph.properties.forgotten].map(
      (title) =>
        `An actor can lose its value again, which \`agree\` allows: ${title}. To forbid that, use \`never\`.`,
    ),
    ...assumptionsOf(given, results),
    ...inputs.assumptions,
    ...livenessBounds(found),
  ];
}

/** A counterexample is no bug if it needs a value that cannot occur. */
export function inventionsIn(
  run: readonly RunStep[],
  { invented, declared }: InputBounds,
): readonly string[] {
  const isUsed = ({ actor, event: name, field }: InputBounds['invented'][number]) =>
    run.some(({ actor: other, event }) => {
      if (other !== actor || event.kind !== 'outside') return false;
      const { type } = event.event;
      return type === name || (type.startsWith('xstate.') && (field.split('.')[0] as string) in event.event);
    });
  const used = invented.filter((one) => one.isRelevant && isUsed(one));
  return used.length === 0 ? [] : [valuesLine([...declared, ...used])];
}

function networkBounds({ network = {} }: System, { model: { links } }: SearchResult): readonly string[] {
  const { order, loss, capacity, duplicates = 0 } = network;
  const arrival = order === 'fifo' ? 'in the order of each link' : 'in any order';
  const losses = loss === 0 ? 'and only a crash loses any' : 'or are lost';
  return [
    `Messages arrive ${arrival}, ${losses}. ${duplicateBound(duplicates)}`,
    ...(order === 'fifo' && duplicates > 0
      ? [
          "A duplicate directly follows its original. To let it arrive after later messages, use order: 'any'.",
        ]
      : []),
    ...(links.hasOverflowed && capacity !== undefined
      ? [`Runs with more than ${capacity} messages in flight on one link were not explored.`]
      : []),
  ];
}

function duplicateBound(duplicates: number): string {
  if (duplicates === 0) return 'None is duplicated.';
  return Number.isFinite(duplicates) ? `Duplicates: at most ${duplicates}.` : 'Any may be duplicated.';
}

function crashBound({ crashes = 0, staysDown = [] }: System): string {
  if (crashes === 0) return 'No actor crashes.';
  const outcome =
    staysDown.length === 0 ? 'No actor stays down' : `Only ${staysDown.join(', ')} may stay down`;
  return `Crashes: at most ${crashes}. ${outcome}.`;
}

const clockBound = ({ clocks }: System) =>
  clocks === undefined
    ? "An actor's timers fire in the order of their deadlines. The clocks of different actors are unrelated."
    : 'All actors start at the same time. Timers fire on time, on clocks that drift by at most ' +
      `${Number((100 * clocks.drift).toPrecision(6))} %.`;

function livenessBounds({ model: { graph }, obligations }: SearchResult): readonly string[] {
  if (obligations.length === 0) return [];
  return [
    '`leadsTo` assumes that faults stop, and that messages, timers and promises do not wait forever.',
    ...(graph.hasEnded ? ['`leadsTo` covers only the waits that begin before `until` holds.'] : []),
    ...obligations
      .filter(({ synchrony }) => synchrony.wasAssumed)
      .map(
        ({ title }) =>
          `Messages and promises are assumed to be faster than timers eventually, so that ${title}. ` +
          "To let timeouts win forever, add synchrony: 'none'",
      ),
    ...obligations
      .filter(({ cancelledBy }) => cancelledBy.size > 0)
      .map(({ title, cancelledBy }) => {
        const names = [...cancelledBy].map((actor) => graph.symmetry.actors[actor]);
        return `After a restart of ${names.join(' or ')}, it is no longer required that ${title}.`;
      }),
  ];
}
