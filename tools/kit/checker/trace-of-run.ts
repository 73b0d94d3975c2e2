/** Serializes a run for the inspector, as `@statelyai/inspect` messages with one JSON object per line. */

import type { AnyStateMachine } from 'xstate';
import { type ActorState, type Message, type SystemEvent, unstarted } from './actor-state.ts';
import { exactForm } from './exact-form.ts';
import type { SystemExploration } from './explore-system.ts';
import type { RunStep } from './run-step.ts';
import type { System } from './system.ts';
import { SystemBehaviour } from './system-behaviour.ts';
import { idOfTransition } from './transition-name.ts';
import { toJson } from './value-text.ts';
import { sentenceOf } from './violation.ts';

/** Model-checked steps may have no times. The inspector then shows them at this interval. */
const stepMs = 1000;

/** The version of the message format. */
const version = '0.7.2';

/** The run to a violation, with one pass of its cycle if `leadsTo` fails. Empty if nothing is violated. */
export function traceOfExploration(
  given: System,
  { run, violation }: Pick<SystemExploration, 'run' | 'violation'>,
): readonly string[] {
  if (violation === null) return [];
  const steps = [...run, ...(violation.ending?.steps ?? [])];
  const text = sentenceOf(violation).replace(/\.$/, '');
  return traceOfRun(given, steps, { id: null, text, server: steps.at(-1)?.actor ?? null });
}

interface ViolationNote {
  readonly id: null;
  readonly text: string;
  readonly server: string | null;
}

export function traceOfRun(
  given: System,
  run: readonly RunStep[],
  violation: ViolationNote | null,
): readonly string[] {
  const behaviour = new SystemBehaviour(given);
  const lines = Object.entries(given.actors).map(([name, machine]) => {
    const first = run.find(({ actor }) => actor === name);
    const snapshot = snapshotOf(first?.before ?? behaviour.step(unstarted(name), { kind: 'start' }).after);
    return {
      type: '@xstate.actor',
      ...envelopeOf(name, 0),
      name,
      definition: definitionOf(machine),
      snapshot,
    };
  });
  const sent = sentIn(run);
  let nowMs = 0;
  const steps = run.flatMap(({ actor, event, after, taken, timeMs }, index) => {
    nowMs = timeMs ?? nowMs + stepMs;
    const envelope = envelopeOf(actor, nowMs);
    const shown = eventOf(event);
    const known = { sent: sent[index], taken: taken.map(idOfTransition) };
    return [
      {
        type: '@xstate.event',
        ...envelope,
        event: shown,
        sourceId: 'from' in shown ? shown.from : undefined,
      },
      { type: '@xstate.snapshot', ...envelope, event: shown, snapshot: snapshotOf(after), known },
    ];
  });
  const note = violation && [
    { type: '@raftchart.note', timeMs: nowMs, note: { kind: 'violation', ...violation } },
  ];
  return [...lines, ...steps, ...(note ?? [])].map(toJson);
}

interface Flight {
  readonly message: Message;
  /** The index of the last step that sent it. */
  readonly step: number;
  /** The number of copies that have not arrived. */
  readonly open: number;
}

/** The messages that each step sent. A message that is delivered twice is listed twice. */
function sentIn(run: readonly RunStep[]): readonly (readonly Message[])[] {
  const sent: Message[][] = run.map(() => []);
  const flights = new Map<string, Flight>();
  for (const [index, { actor, event, emitted }] of run.entries()) {
    const arriving = exactForm({ to: actor, event: 'event' in event ? event.event : null });
    const flight = flights.get(arriving);
    if (flight?.open === 0) sent[flight.step]?.push(flight.message);
    else if (flight !== undefined) flights.set(arriving, { ...flight, open: flight.open - 1 });
    for (const { to, ...fields } of emitted) {
      if (typeof to !== 'string') continue;
      const message = { to, event: { ...fields, from: actor } };
      const form = exactForm(message);
      sent[index]?.push(message);
      flights.set(form, { message, step: index, open: (flights.get(form)?.open ?? 0) + 1 });
    }
  }
  return sent;
}

const envelopeOf = (name: string, timeMs: number) => ({
  sessionId: name,
  rootId: name,
  id: name,
  createdAt: String(timeMs),
  _version: version,
});

function eventOf(event: SystemEvent): { readonly type: string } {
  if (event.kind === 'timer') return { type: event.id };
  return 'event' in event ? event.event : { type: event.kind };
}

const snapshotOf = ({ value, context, status, output }: ActorState) => ({
  value,
  context,
  status,
  output,
});

/** Serializes the chart as JSON, with functions reduced to their names. */
const definitionOf = ({ config, id }: AnyStateMachine) =>
  JSON.stringify({ ...config, id }, (_key, value: unknown) => {
    if (typeof value === 'bigint') return `${value}n`;
    return typeof value === 'function' ? { type: (value as { type?: string }).type ?? value.name } : value;
  });
