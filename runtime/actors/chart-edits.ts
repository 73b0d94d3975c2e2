/** Fits the stored timers and children of a machine to a chart that may have been edited since. */

import type { AnyActor, AnyEventObject, AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { ChartChangedError } from './actor-errors.ts';
import { childLogic, hashOf, invokesOf, isMachine } from './chart-parts.ts';
import { type StoredActor, type Timer, wholeMs } from './stored-actor.ts';

export interface Restoring {
  readonly address: string;
  readonly machine: AnyStateMachine;
  readonly isNewVersion: boolean;
  /**
   * Whether stored timers, children and histories that the chart lacks may be dropped. In a rolling deploy
   * this process may have the older chart, and would destroy what the newer one has stored.
   */
  readonly mayDrop: boolean;
}

export function checkMayDrop({ address, mayDrop }: Restoring, what: string): void {
  if (!mayDrop)
    throw new ChartChangedError(
      `Cannot restore ${address}: it has ${what}, which this process's chart lacks. Deploy the newer chart here or, to drop it, raise the option version.`,
    );
}

/**
 * Returns the timers of the `after`s of an actor. The event of such a timer contains its delay and its state,
 * so after an edit of either the stored one would match nothing.
 */
export function fitTimers(restoring: Restoring, from: AnyActor, stored: readonly Timer[]): Timer[] {
  const { _nodes: nodes, context } = from.getSnapshot() as AnyMachineSnapshot;
  const stateOf = ({ id }: Timer) =>
    nodes
      .filter((node) => id?.endsWith(`.${node.id}`))
      .sort((one, other) => other.id.length - one.id.length)[0];
  const ofOtherStates = stored.filter((timer) => stateOf(timer) === undefined);
  const timers = nodes.flatMap((node) => {
    const own = stored.filter((timer) => stateOf(timer) === node);
    const wanted = [...new Map(node.after.map(({ eventType, delay }) => [eventType, delay]))].flatMap(
      ([id, delay]) => {
        const declared = typeof delay === 'string' ? restoring.machine.implementations.delays[delay] : delay;
        const timer = own.find((one) => one.id === id);
        if (timer !== undefined && typeof declared === 'number') timer.delayMs = wholeMs(declared);
        if (timer !== undefined || declared === undefined) return timer ?? [];
        const event: AnyEventObject = { type: id };
        const ms = typeof declared === 'number' ? declared : declared({ context, event } as never, undefined);
        return { id, event, from, delayMs: wholeMs(ms) };
      },
    );
    if (own.length > 0)
      return fitEditedDelays(restoring, node, own, wanted).map((timer) =>
        unlessReplaced(restoring, timer, own.includes(timer)),
      );
    return wanted.map((timer) => ({ ...takeRenamed(restoring, ofOtherStates, timer), ...timer }));
  });
  for (const { id } of ofOtherStates) checkMayDrop(restoring, `the timer "${id}"`);
  return timers;
}

/**
 * Matches a state's stored timers (`own`) with those of its edited chart (`wanted`). All timers of a state
 * start at its entry, so the start time carries over. What may be unclear is which of them have fired.
 */
function fitEditedDelays(restoring: Restoring, node: AnyStateNode, own: Timer[], wanted: Timer[]): Timer[] {
  const removed = own.filter((timer) => !wanted.includes(timer));
  const added = wanted.filter((timer) => !own.includes(timer));
  const [[old], [edited]] = [removed, added];
  if (old === undefined) return wanted;
  if (removed.length > added.length) checkMayDrop(restoring, `the timer "${old.id}"`);
  if (edited === undefined) return wanted;
  const rankIn = (all: Timer[], timer: Timer) => all.filter(({ delayMs }) => delayMs < timer.delayMs).length;
  const isOneEdit = removed.length + added.length === 2 && rankIn(own, old) === rankIn(wanted, edited);
  if (isOneEdit) Object.assign(edited, { sinceMs: old.sinceMs, isSpent: old.isSpent, firedAs: old.firedAs });
  if (isOneEdit) return wanted;
  const isAmbiguous = own.some(({ isSpent }) => isSpent) || removed.length !== added.length;
  if (isAmbiguous && !restoring.isNewVersion)
    throw new ChartChangedError(
      `Cannot restore ${restoring.address}: the delays of "${node.id}" have changed from ${delaysIn(own)} to ${delaysIn(wanted)} ms, so it is not clear which timer is which. Undo that, or raise the option version: then all count from the entry of the state, and fire even if they have fired before.`,
    );
  return wanted.map((timer) => ({ ...timer, sinceMs: old.sinceMs, isSpent: undefined }));
}

/** Describes the transitions of the timer of an `after`. */
export function purposeOf({ id, from }: Timer): NonNullable<Timer['firedAs']> {
  const { _nodes: nodes } = from.getSnapshot() as AnyMachineSnapshot;
  const transitions = nodes.flatMap(({ after }) => after).filter(({ eventType }) => eventType === id);
  const targets = transitions.filter(({ target }) => target !== undefined).length;
  return [targets, hashOf(transitions.map(({ actions }) => actions))];
}

/**
 * A timer that has fired does not fire again. If an edit has given it another purpose, as when a reminder
 * becomes a deadline, the actor would never time out. So this throws, or rearms the timer in a new version.
 */
function unlessReplaced({ address, isNewVersion }: Restoring, timer: Timer, hasSameDelay: boolean): Timer {
  if (!timer.isSpent || timer.firedAs === undefined) return timer;
  const [targets, actions] = purposeOf(timer);
  if (targets <= timer.firedAs[0] && (hasSameDelay || actions === timer.firedAs[1])) return timer;
  if (isNewVersion) return { ...timer, isSpent: undefined, firedAs: undefined };
  throw new ChartChangedError(
    `Cannot restore ${address}: "${timer.id}" is in the place of a timer that has fired, but does something else. Undo that, or raise the option version: then it counts from the entry of the state, and fires.`,
  );
}

const delaysIn = (timers: readonly Timer[]) => timers.map(({ delayMs }) => delayMs).join(', ');

/** Removes and returns the timer with the same delay that a state had before it was renamed. */
function takeRenamed({ address }: Restoring, timers: Timer[], { id, delayMs }: Timer): Timer | undefined {
  const [first, ...others] = timers.filter((timer) => timer.delayMs === delayMs);
  if (first === undefined) return undefined;
  if (others.some(({ sinceMs, isSpent }) => sinceMs !== first.sinceMs || isSpent !== first.isSpent))
    throw new ChartChangedError(
      `Cannot restore ${address}: several states with a delay of ${delayMs} ms were renamed, so it is not clear which timer "${id}" continues. Rename only one of them.`,
    );
  return timers.splice(timers.indexOf(first), 1)[0];
}

/**
 * Matches the stored children with the chart's `invoke`s by their source. XState names an `invoke` after its
 * state and position, so after an edit the same id may mean another child.
 */
export function fitChildren(
  restoring: Restoring,
  nodes: AnyStateNode[],
  stored: Record<string, StoredActor>,
) {
  const invokes = invokesOf(nodes);
  const isOrphan = ([name, child]: [string, StoredActor]) =>
    child.isInvoked && !invokes.some(({ id, src }) => id === name && src === child.src);
  const orphans = Object.entries(stored).filter(isOrphan);
  const children = Object.fromEntries(Object.entries(stored).filter((entry) => !isOrphan(entry)));
  for (const { id, src } of invokes.filter((invoke) => !Object.hasOwn(children, invoke.id))) {
    const at = orphans.findIndex(([, child]) => child.src === src);
    const [moved] = at < 0 ? [] : orphans.splice(at, 1);
    if (moved === undefined) throw new Error(`that now invokes "${src}", which the actor has not started`);
    children[id] = moved[1];
  }
  for (const [, { src }] of orphans) checkMayDrop(restoring, `an invoke of "${src}"`);
  for (const { src, value } of Object.values(children)) {
    const logic = childLogic(restoring.machine, src as string);
    if (logic === undefined || isMachine(logic) !== (value !== undefined))
      throw new Error(`its child "${src}" was removed, or is of another kind`);
  }
  return children;
}
