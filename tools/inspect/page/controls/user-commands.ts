/** Runs the user's commands. At a past moment of a simulation, a command forks a new run from there. */

import { signal } from '@preact/signals';
import type { Playground } from '../../playground/playground.ts';
import { openSimulation } from '../sources/open-simulation.ts';
import {
  actorInView,
  chosenActor,
  errorMessage,
  isPlaying,
  shownMoment,
  source,
  timeline,
  timelineChanged,
} from '../view-state.ts';

/** Shows errors to the user instead of throwing them. */
export function changeSimulation(change: (playground: Playground) => unknown): void {
  if (source.value?.playground == null) {
    errorMessage.value = 'Cannot change a recorded trace. Choose "Simulation" to control a cluster.';
    return;
  }
  try {
    change(source.value.playground as Playground);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    // Not `instanceof`: the bundle of an edited spec has its own copy of the class.
    errorMessage.value = error.name === 'ScenarioError' ? error.message.replace(/^\S+: /, '') : error.message;
  }
  timelineChanged();
}

/** Runs the commands in this order, up to the first one that fails. */
export function perform(...commands: readonly string[]): void {
  // Keeps the action bar on the server that the user acted on, whichever step is shown next.
  if (commands.some((one) => /^(crash|restart|pause|resume|elect) /.test(one)))
    chosenActor.value ??= actorInView.value;
  if (source.value?.send !== undefined) return void source.value.send(commands);
  errorMessage.value = null;
  const isPast = shownMoment.value < timeline.value.last;
  if (isPast && source.value?.playground != null) forkHere();
  changeSimulation((playground) => {
    for (const command of commands) playground.perform(command);
  });
  // Resumes playback, so that the effect of the action is visible. A manually stepped run stays paused.
  const goesOn = isPast || source.value?.playground?.options.hasClient === true;
  if (goesOn && errorMessage.value === null) isPlaying.value = true;
}

/** True for a simulation, and for a live cluster that allows faults. */
export function areActionsPossible(): boolean {
  const { kind, playground = null } = source.value ?? {};
  // The inspector's server adds the <meta> tag if it was started with --allow-faults.
  return playground !== null || (kind === 'live' && document.querySelector('meta[name=commands]') !== null);
}

/** Forks the simulation at the shown moment. A command that was in progress then is completed. */
export function forkHere(): void {
  const { playground = null, title = 'Simulation', spec } = source.value ?? {};
  if (playground === null) {
    errorMessage.value = 'Only a simulation can be forked. Choose "Simulation" or a tour.';
    return;
  }
  let count = 0;
  for (let number = timeline.value.first; number <= shownMoment.value; number += 1)
    if (timeline.value.moment(number)?.note?.kind === 'command') count += 1;
  const forkTitle = `${title.replace(/ \(fork\)$/, '')} (fork)`;
  openSimulation({ title: forkTitle, isFork: true, spec }, (onMoment) => playground.fork(count, onMoment));
}

/** The content of the client's input field. */
export const putText = signal('x=1');
