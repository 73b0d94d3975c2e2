/** The keyboard shortcuts, by subject. The help shows these tables. */

import { type Action, dueOf, linkActions, serverActions } from './controls/action-table.ts';
import { typeCommand } from './controls/actions.tsx';
import { cutOneWay } from './controls/cut-off.ts';
import { markedOr, toggleMark } from './controls/marked.ts';
import { forkHere } from './controls/user-commands.ts';
import { stepBack, stepOn, togglePlay } from './playback.ts';
import { toggleWholeRun } from './time/range.ts';
import { searchText } from './time/search-field.tsx';
import { nextStep, previousStep } from './tours/tour-state.ts';
import * as state from './view-state.ts';

const { goTo, isHelpOpen, isStateOpen, shownMoment, speed, timeline } = state;

function showView(name: typeof state.view.value): void {
  state.view.value = name;
}

type Keys = Readonly<Record<string, readonly (readonly [key: string, does: string, act: () => unknown])[]>>;

const server = () => state.actorInView.value ?? '';
const forward = () => (state.source.value?.kind === 'tour' ? nextStep() : stepOn());
const back = () => (state.source.value?.kind === 'tour' ? previousStep() : stepBack());

/** These also apply to XState programs other than Raft servers. */
export const generalKeys: Keys = {
  Time: [
    [' ', 'play or pause', togglePlay],
    ['ArrowRight', 'one step forward; in a tour, the next caption', forward],
    ['ArrowLeft', 'one step back; in a tour, the previous caption', back],
    ['l', 'one event forward; at the end of a simulation, run the next one', stepOn],
    ['j', 'one event back', stepBack],
    ['PageDown', 'fifty events forward', () => goTo(shownMoment.value + 50)],
    ['PageUp', 'fifty events back', () => goTo(shownMoment.value - 50)],
    ['Home', 'to the beginning', () => goTo(timeline.value.first)],
    ['End', 'to the end, and follow new events', () => goTo(timeline.value.last)],
    ['n', 'the next event of the selected server or actor', () => toStep(1)],
    ['b', 'the previous event of the selected server or actor', () => toStep(-1)],
    ['+', 'faster', () => setSpeed(1)],
    ['-', 'slower', () => setSpeed(-1)],
  ],
  'What is shown': [
    ['1', 'Now: the state at one moment', () => showView('now')],
    ['2', 'Time: the whole run', () => showView('time')],
    [
      '3',
      'Health: the status of the live cluster',
      () => state.healthSign.value !== '' && showView('health'),
    ],
    ['0', 'zoom out to the whole run, or back', showWholeRun],
    ['/', 'search events', findEvents],
    ['s', 'select the next server or actor', chooseNext],
    ['w', 'show or hide its whole state', () => (isStateOpen.value = !isStateOpen.value)],
    ['?', 'show or hide this help', () => (isHelpOpen.value = !isHelpOpen.value)],
    ['Escape', 'close it', () => (isHelpOpen.value = false)],
  ],
};

const keysOf = (actions: readonly Action[]) =>
  actions.flatMap((one) =>
    one.key === undefined ? [] : [[one.key, one.does, () => dueOf(one).act()] as const],
  );

export const clusterKeys: Keys = {
  'The selected server': [
    ['p', 'put the value that is in the client field', () => press('[type=submit]')],
    ['r', 'read the key that is in the client field', () => press('.read')],
    ...keysOf(serverActions),
  ],
  Links: [
    ...keysOf(linkActions),
    ['o', 'cut only the messages that it sends', () => cutOneWay(markedOr(server()))],
    ['m', 'mark it, to cut off several servers together', () => toggleMark(server())],
  ],
  Simulation: [
    ['f', 'start a new run from this moment', forkHere],
    ['c', 'type a command', typeCommand],
  ],
};

/** A key acts only on what is shown. Health shows neither the run nor the selected server. */
function activeKeys() {
  if (state.view.value === 'health') return generalKeys['What is shown'] ?? [];
  return Object.values({ ...generalKeys, ...(state.isOtherProgram.value ? {} : clusterKeys) }).flat();
}

export function takeKey(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey || event.key === 'Tab' || isTaken(event)) return;
  const shortcut = activeKeys().find(([key]) => key === event.key);
  const act = isSearchAwaited ? () => typeForSearch(event) : shortcut?.[2];
  if (act === undefined) return;
  // The browser closes an open menu with Escape.
  if (event.key !== 'Escape') event.preventDefault();
  act();
}

/** True if the focused element handles the key itself: a text field, or a button with space or Enter. */
function isTaken({ target, key }: KeyboardEvent): boolean {
  if (!(target instanceof Element)) return false;
  if (target.matches('input:not([type=range]):not([type=checkbox]), select, textarea'))
    return key !== 'Escape';
  return target.matches('button, summary, a, [role=button]') && (key === ' ' || key === 'Enter');
}

/** Presses a button of the client's form, which decides which server gets the request. */
function press(button: string): void {
  document.querySelector<HTMLElement>(`form.put ${button}`)?.click();
}

function toStep(direction: 1 | -1): void {
  const number =
    direction === 1
      ? timeline.value.nextChangeAfter(server(), shownMoment.value)
      : timeline.value.lastChangeAt(server(), timeline.value.lastChangeAt(server(), shownMoment.value) - 1);
  if (number !== null && number >= 0) goTo(number);
}

function setSpeed(direction: 1 | -1): void {
  speed.value = state.speeds[state.speeds.indexOf(speed.value) + direction] ?? speed.value;
}

function showWholeRun(): void {
  showView('time');
  toggleWholeRun();
}

function chooseNext(): void {
  const ids = state.rootActors.value.map(({ id }) => id);
  state.chosenActor.value = ids[(ids.indexOf(server()) + 1) % ids.length] ?? null;
}

/** True while the search field is still loading. Keystrokes are buffered for it. */
let isSearchAwaited = false;

async function findEvents(): Promise<void> {
  showView('time');
  searchText.value = '';
  isSearchAwaited = true;
  const field = () => document.getElementById('search');
  while (isSearchAwaited && state.view.value === 'time' && field() === null)
    await new Promise(requestAnimationFrame);
  if (isSearchAwaited) field()?.focus();
  isSearchAwaited = false;
}

function typeForSearch({ key }: KeyboardEvent): void {
  if (key === 'Escape') isSearchAwaited = false;
  else if (key === 'Backspace') searchText.value = searchText.value.slice(0, -1);
  else if (key.length === 1) searchText.value += key;
}
