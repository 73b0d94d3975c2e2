/** Draws a run as lanes, one per actor, with the events and their effects beside them. */

import { timerOf } from '../../lib/chart/state-nodes.ts';
import { padded, widthOf } from '../../lib/terminal/text-width.ts';
import { Lanes } from '../../trace/drawing/lanes.ts';
import type { ActorState, SystemEvent, Timer } from './actor-state.ts';
import { exactForm } from './exact-form.ts';
import type { RunStep } from './run-step.ts';
import { nameOfChild, triggerOf } from './transition-name.ts';
import { textOfValue } from './value-text.ts';

const numberWidth = 7;
const timeWidth = 10;

export interface Notes {
  /** Printed next to the last step. */
  readonly ending?: string;
  /** The number of steps before the cycle of a lasso. */
  readonly cycleAfter?: number;
}

/** Actors that do not appear in the run get no lane. */
export function drawRun(actors: readonly string[], run: readonly RunStep[], notes: Notes = {}): string {
  const taking = actors.filter((name) => run.some((step) => step.actor === name || senderOf(step) === name));
  const lanes = new Lanes(taking);
  const rows = run.map((step) => `${laneRow(lanes, taking, step)}  ${textOfStep(step)}`);
  const widest = Math.max(...rows.map(widthOf));
  const { ending = '', cycleAfter } = notes;
  const isTimed = run.some(({ timeMs }) => timeMs !== undefined);
  const lines = rows.flatMap((row, index) => {
    const isLast = index === rows.length - 1 && ending !== '';
    const number = String(index + 1).padStart(numberWidth);
    const time = isTimed ? timeOf(run[index]?.timeMs) : '';
    const line = `${number}${time}  ${isLast ? `${padded(row, widest)}  ${ending}` : row}`;
    const marker = `${' '.repeat(numberWidth + (isTimed ? timeWidth : 0))}  The cycle starts here.`;
    return index === cycleAfter ? [marker, line] : [line];
  });
  const heading = `${'step'.padStart(numberWidth)}${isTimed ? 'time'.padStart(timeWidth) : ''}`;
  return [`${heading}  ${lanes.heading}`, ...lines].join('\n');
}

/** Formats a time for its column, such as '12.3 s'. */
const timeOf = (timeMs: number | undefined) =>
  (timeMs === undefined ? '' : `${(timeMs / 1000).toFixed(1)} s`).padStart(timeWidth);

const senderOf = ({ event }: RunStep): string | null =>
  event.kind === 'message' && 'from' in event.event ? String(event.event.from) : null;

function laneRow(lanes: Lanes, names: readonly string[], step: RunStep): string {
  const to = names.indexOf(step.actor);
  const sender = senderOf(step);
  if (sender !== null && sender !== step.actor)
    return lanes.arrowRow({ from: names.indexOf(sender), to, isLost: false });
  if (step.event.kind === 'crash' || step.event.kind === 'stop') return lanes.row(to, 'crash');
  const isOther = exactForm(step.after.value) !== exactForm(step.before.value);
  return lanes.row(to, isOther ? 'role' : 'event');
}

/**
 * Describes a step, such as 'Granted token 1  ⇒ holding, token 1' or 'Release token 1  (ignored: The lease
 * has already expired.)'.
 */
function textOfStep(step: RunStep): string {
  const { event, before, after, mayRepeat, taken } = step;
  const text = textOfEvent(event, before);
  if (after.restart !== undefined) return event.kind === 'crash' ? 'crashes' : `${text}  (lost)`;
  if (before.restart !== undefined) return `restarts  ⇒ ${textOfActor(after)}`;
  if (step.isIgnored) {
    const { description = '' } = taken.find((transition) => transition.description !== undefined) ?? {};
    const [reason = ''] = description.split(/(?<=\.)\s/);
    return `${text}  (ignored${reason === '' ? '' : `: ${reason}`})`;
  }
  const changes = changesOf(before, after);
  const effect = changes.length === 0 ? '' : `  ⇒ ${changes.join(', ')}`;
  return `${text}${mayRepeat ? ' (and may arrive again)' : ''}${effect}`;
}

/** `before` has the timers and children to which the event may refer. */
export function textOfEvent(event: SystemEvent, before?: ActorState): string {
  if (event.kind === 'crash') return 'crashes and restarts';
  if (event.kind === 'stop') return 'crashes and stays down';
  const timer = event.kind === 'timer' ? before?.timers.find(({ id }) => id === event.id) : undefined;
  if (timer !== undefined) return textOfTimer(timer) + textOfReceiver(timer.target, before);
  if (!('event' in event)) return event.kind;
  const { type, actorId: __, error: ___, ...fields } = event.event as Readonly<Record<string, unknown>>;
  const given = Object.entries(fields).filter(
    ([name, value]) =>
      value !== undefined && !name.startsWith('$') && (name !== 'from' || event.kind !== 'message'),
  );
  const parts = given.map(([name, value]) => `${name} ${textOfValue(value)}`);
  const receiver = String(type).startsWith('xstate.') ? '' : textOfReceiver(fields.$child, before);
  return [triggerOf(String(type), before?.children), ...parts].join(' ') + receiver;
}

/** 'after 100 ms', the name of a delay, or 'Retry after 100 ms' for a delayed event. */
function textOfTimer({ event, delayMs }: Timer): string {
  const name = timerOf(event.type);
  if (name === undefined) return `${textOfEvent({ kind: 'outside', event })} after ${delayMs} ms`;
  return /^\d/.test(name) ? `after ${delayMs} ms` : name;
}

function textOfReceiver(address: unknown, before: ActorState | undefined): string {
  const child = before?.children.find((one) => one.address === address);
  return child === undefined ? '' : ` in ${nameOfChild(child)}`;
}

/** Formats the state and all context fields, such as 'holding, token 1'. */
export const textOfActor = (state: ActorState): string =>
  [...(state.status === 'stopped' ? ['down'] : []), ...changesOf(null, state)].join(', ');

/** With a null `before`, everything counts as changed. */
function changesOf(before: ActorState | null, after: ActorState): readonly string[] {
  const fields = Object.entries(after.context ?? {}).filter(
    ([name, value]) => before === null || exactForm(value) !== exactForm(before.context[name]),
  );
  const hasMoved = before === null || exactForm(before.value) !== exactForm(after.value);
  const states = hasMoved && after.value !== null ? textOfState(after.value) : '';
  return [
    ...(states === '' ? [] : [states]),
    ...fields.map(([name, value]) => `${name} ${textOfValue(value)}`),
  ];
}

/** Formats a state value as a path, such as 'paying.asking'. Parallel states are separated by commas. */
const textOfState = (value: unknown): string => pathsIn(value).join(', ');

function pathsIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [String(value)];
  const states = Object.entries(value);
  return states.flatMap(([name, inner]) => {
    const paths = pathsIn(inner);
    return paths.length === 0 ? [name] : paths.map((path) => `${name}.${path}`);
  });
}
