/** The actions on the selected server. Buttons, shortcuts and the help are generated from this table. */

import { actorInView, shownMoment, source, timeline } from '../view-state.ts';
import { cutOff, isCutOff, restoreLinks } from './cut-off.ts';
import { marked, markedOr } from './marked.ts';
import { perform } from './user-commands.ts';

export interface Action {
  readonly name: string;
  readonly key?: string;
  readonly does: string;
  /** True if the action's button is in the "More" menu. */
  readonly isRare?: boolean;
  /** False disables the button. The shortcut still sends the command, so that the user sees why it fails. */
  isPossible?(): boolean;
  act(): void;
  /** The inverse action, which replaces this one while `isDue` holds. */
  readonly undo?: { readonly name: string; isDue(): boolean; act(): void };
}

const server = () => actorInView.value ?? '';
const availability = () => timeline.value.availabilityAt(server(), shownMoment.value);
const isUp = () => availability() === 'up';
const isDown = () => availability() === 'down';
const command = (verb: string) => () => perform(`${verb} ${server()}`);
/** A command in the "More" menu that needs a running, unpaused server. */
const rare = (verb: string) => ({ isRare: true, isPossible: isUp, act: command(verb) });

export const serverActions: readonly Action[] = [
  {
    name: 'Kill',
    key: 'x',
    does: 'kill its process, or restart it from its disk',
    act: command('crash'),
    undo: { name: 'Start', isDue: isDown, act: command('restart') },
  },
  {
    name: 'Pause',
    key: 'z',
    does: 'pause it, so that messages to it wait, or resume it',
    isPossible: () => !isDown(),
    act: command('pause'),
    undo: { name: 'Resume', isDue: () => availability() === 'paused', act: command('resume') },
  },
  { name: 'Time out now', key: 'e', does: 'start an election now', isPossible: isUp, act: command('elect') },
  { name: 'Send heartbeat', key: 'v', does: 'send heartbeats now', ...rare('heartbeat') },
  {
    name: 'Transfer leadership',
    key: 't',
    does: 'transfer leadership to the most up-to-date follower',
    ...rare('transfer'),
  },
  { name: 'Take snapshot', does: 'take a snapshot and compact its log', ...rare('snapshot') },
  {
    name: 'Power off with lost writes',
    key: 'X',
    does: 'its power fails: unsynced writes are lost (only in a simulation)',
    isRare: true,
    // Not possible on a live cluster: the operating system keeps the writes of a killed process.
    isPossible: () => !isDown() && source.value?.kind !== 'live',
    act: () => perform(isDown() ? `restart ${server()}` : `crash ${server()} losing unsynced`),
  },
];

export const linkActions: readonly Action[] = [
  {
    get name() {
      return ['Cut off', ...marked.value].join(' ');
    },
    key: 'i',
    does: 'cut off the selected server, or reconnect it',
    act: () => cutOff(markedOr(server())),
    undo: {
      name: 'Reconnect',
      isDue: () => marked.value.length === 0 && isCutOff(server()),
      act: () => restoreLinks((link) => link.includes(server())),
    },
  },
  {
    name: 'Restore all links',
    key: 'h',
    does: 'restore all links',
    isRare: true,
    act: () => perform('heal'),
  },
];

/** The action, or its inverse if that applies now. */
export const dueOf = (action: Action) => (action.undo?.isDue() === true ? action.undo : action);
