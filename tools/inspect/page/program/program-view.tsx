/** An XState program at the shown moment: the charts of its actors, their last events, and their guards. */

import './program-view.css';
import { computed } from '@preact/signals';
import { getOrInsert } from '../../../lib/cache.ts';
import { isCutOff } from '../../protocol/machine-outline.ts';
import { payloadText } from '../../run/words/other-programs.ts';
import type { Actor } from '../../timeline/actor-record.ts';
import type { StateValue } from '../../timeline/moment.ts';
import { candidatesAt, machineOf } from '../../why/program-step.ts';
import { Button, setting } from '../button.tsx';
import { ChartView } from '../chart/chart-view.tsx';
import { run } from '../run-state.ts';
import { actorInView, chosenActor, rootActors, shownMoment, timeline } from '../view-state.ts';
import { StepLink } from '../why/sources.tsx';
import { Fields } from '../why/state-details.tsx';
import { labelOf, pictureOf, transitionsIn } from './drawing.ts';

/** More charts would not fit. The chosen actor is always among them. */
const MAX_CHARTS = 6;
const MAX_EVENTS = 10;

/** The selected actor, or the one that took the shown step. */
const shownActor = computed(
  () => chosenActor.value ?? timeline.value.moment(shownMoment.value)?.actor ?? actorInView.value ?? '',
);

const snapshotOf = (id: string) => timeline.value.snapshotAt(id, shownMoment.value);
const hasStates = (id: string) => machineOf(timeline.value, id) !== null;
const isIncomplete = (id: string) => isCutOff(timeline.value.actor(id)?.definition ?? '');

const INCOMPLETE =
  'The deepest parts of this chart were not sent. ' +
  'Raise serializationDepthLimit in the options of createWebSocketInspector.';

export function ProgramView() {
  const now = shownMoment.value;
  const actors = withChildren(
    rootActors.value.filter((one) => !hasFinished(one) || one.id === shownActor.value),
  );
  const machines = actors.map(({ id }) => id).filter(hasStates);
  const charts =
    machines.indexOf(shownActor.value) < MAX_CHARTS ? machines.slice(0, MAX_CHARTS) : [shownActor.value];
  return (
    <main class="program-view">
      <ul class="program-actors" aria-label="Actors">
        {actors.map((actor) => (
          <ActorButton key={actor.id} {...actor} />
        ))}
      </ul>
      <div class="program-charts">
        {charts.map((id) => (
          <div key={id}>
            <h2>Chart of {id}</h2>
            {isIncomplete(id) && <p class="hint-text">{INCOMPLETE}</p>}
            <ActorChart id={id} />
          </div>
        ))}
      </div>
      <ol class="program-events" aria-label="Last events">
        {run.value.eventsBetween(now - MAX_EVENTS + 1, now).map(({ moment, text }) => (
          <li key={moment} aria-current={moment === now}>
            <StepLink moment={moment}>{text}</StepLink>
          </li>
        ))}
      </ol>
    </main>
  );
}

/** Parents come before the actors that they have started. */
function withChildren(all: readonly Actor[]): readonly Actor[] {
  const ids = new Set<string | null>(all.map(({ id }) => id));
  const children = new Map<string | null, Actor[]>();
  for (const actor of all)
    getOrInsert(children, ids.has(actor.parent) ? actor.parent : null, () => []).push(actor);
  const below = (parent: string | null): readonly Actor[] =>
    (children.get(parent) ?? []).flatMap((actor) => [actor, ...below(actor.id)]);
  return below(null);
}

/** Root actors and failed actors stay listed. */
const hasFinished = ({ id, parent }: Actor) =>
  parent !== null && ['done', 'stopped'].includes(snapshotOf(id)?.status ?? '');

function ActorButton({ id, parent }: Pick<Actor, 'id' | 'parent'>) {
  const { value = '', status = 'not started' } = snapshotOf(id) ?? {};
  const title = parent === null ? undefined : `started by ${parent}`;
  return (
    <li>
      <Button
        aria-pressed={id === shownActor.value}
        title={title}
        data-actor={id}
        onClick={setting(chosenActor, id)}
      >
        <b>{id}</b> {value && <span class="visually-hidden">is in the state </span>}
        {stateText(value)} {status !== 'active' && `(${status})`}
      </Button>
    </li>
  );
}

/** 'playback: playing.normal, sound: on'. */
function stateText(value: StateValue): string {
  if (typeof value === 'string') return value;
  const regions = Object.entries(value);
  return regions
    .map(([name, inner]) => `${name}${regions.length > 1 ? ': ' : '.'}${stateText(inner)}`)
    .join(', ');
}

/** For the panel below the timeline. A promise has no chart, so its parent's chart is shown. */
export function ShownChart({ id }: { readonly id: string }) {
  return <ActorChart id={hasStates(id) ? id : (timeline.value.actor(id)?.parent ?? id)} />;
}

const NO_STATES = 'The program has sent no chart for it. Promises and callbacks have none.';

/** The chart of one actor. The transitions are those of its last step. */
function ActorChart({ id }: { readonly id: string }) {
  const machine = machineOf(timeline.value, id);
  if (machine === null) return <p class="hint-text">{NO_STATES}</p>;
  const latest = timeline.value.lastChangeAt(id, shownMoment.value);
  const taken = candidatesAt(timeline.value, latest).filter(
    ({ outcome, isCertain }) => outcome === 'taken' && isCertain,
  );
  return (
    <ChartView
      svg={pictureOf(machine)}
      name={id}
      state={snapshotOf(id)?.value ?? ''}
      taken={taken.map(({ transition }) => transitionsIn(machine).indexOf(transition))}
      isSelected={latest === shownMoment.value}
    />
  );
}

const outcomes = {
  taken: ['✓', 'taken'],
  refused: ['✕', 'not taken: its guard does not hold'],
  notReached: ['–', 'not tried'],
  unknown: ['?', 'unknown: the states before and after the step do not tell'],
} as const;

/** Which transition a step took, and which ones it did not. */
export function ProgramGuards({ moment }: { readonly moment: number }) {
  const { actor, event } = timeline.value.moment(moment) ?? {};
  if (isIncomplete(actor ?? '')) return <p class="hint-text">{INCOMPLETE}</p>;
  const candidates = candidatesAt(timeline.value, moment);
  if (candidates.length === 0) return <p class="hint-text">{withoutTransition(moment)}</p>;
  const context = timeline.value.snapshotAt(actor ?? '', moment - 1)?.context;
  return (
    <>
      {candidates.map(({ state, transition, outcome, isCertain }, position) => (
        <p key={position} class={outcome === 'taken' ? '' : 'hint-text'}>
          <b aria-hidden="true">{isCertain ? outcomes[outcome][0] : '?'}</b>{' '}
          <code>{labelOf(transition)}</code>
          {transition.target && ` → ${transition.target}`}
          <small>{` in ${state || 'every state'}, ${outcomes[outcome][1]}`}</small>
          {!isCertain && outcome !== 'unknown' && <small>, unless an action raised an event</small>}
        </p>
      ))}
      {/* XState does not report what a guard has read, so everything that it could read is shown. */}
      {candidates.some(({ transition }) => transition.guard !== '') && (
        <Fields
          of={{ event: payloadText(event) || 'no fields', context: payloadText(context) || 'no fields' }}
        />
      )}
    </>
  );
}

function withoutTransition(moment: number): string {
  const { actor, event, snapshot } = timeline.value.moment(moment) ?? {};
  if (!hasStates(actor ?? '')) return NO_STATES;
  const [state, type] = [stateText(snapshot?.value ?? '') || 'the root state', event?.type ?? 'xstate.init'];
  if (type === 'xstate.init') return `Its initial state is ${state}.`;
  if (type === 'xstate.stop') return `It was stopped while it was in ${state}.`;
  if (snapshot?.status === 'error') return `${state} does not handle this error, so ${actor} fails, too.`;
  const before = stateText(timeline.value.snapshotAt(actor ?? '', moment - 1)?.value ?? '') || state;
  if (before !== state) return `It went from ${before} to ${state}, but not by a transition for ${type}.`;
  if (type.startsWith('xstate.')) return `${state} does nothing when that happens.`;
  return `${state} has no transition for ${type}, so the event is ignored.`;
}
