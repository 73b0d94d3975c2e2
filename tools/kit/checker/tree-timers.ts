/** Replaces XState's scheduler in an actor's tree: timers are recorded, and fire when the search says so. */

import type { AnyActorRef, EventObject } from 'xstate';
import type { Timer } from './actor-state.ts';

interface LiveTimer extends Pick<Timer, 'event' | 'delayMs' | 'sendId'> {
  readonly source: AnyActorRef;
  /** Undefined if the receiver has stopped. */
  readonly target: AnyActorRef | undefined;
  isCancellable: boolean;
  /** Null if this step has started it. */
  readonly restored: Timer | null;
}

export class TreeTimers {
  #timers: LiveTimer[] = [];

  restore(timers: readonly Timer[], actorAt: (address: string) => AnyActorRef): void {
    this.#timers = timers.map((timer) => ({
      ...timer,
      source: actorAt(timer.source),
      target: timer.target === null ? undefined : actorAt(timer.target),
      restored: timer,
    }));
  }

  // biome-ignore lint/complexity/useMaxParams: XState defines the signature.
  schedule(source: AnyActorRef, target: AnyActorRef, event: EventObject, delayMs: number, id?: string): void {
    const sendId = id ?? null;
    this.#forget(source, sendId);
    this.#timers.push({
      source,
      target,
      event,
      delayMs,
      sendId,
      isCancellable: id !== undefined,
      restored: null,
    });
  }

  cancel(source: AnyActorRef, id: string): void {
    this.#timers = this.#timers.filter(
      (timer) => !(timer.source === source && timer.sendId === id && timer.isCancellable),
    );
  }

  cancelAll(source: AnyActorRef): void {
    this.#timers = this.#timers.filter((timer) => timer.source !== source);
  }

  /** Removes a restored timer, and returns it. */
  expire(id: string): LiveTimer {
    const timer = this.#timers.find(({ restored }) => restored?.id === id) as LiveTimer;
    this.#timers = this.#timers.filter((other) => other !== timer);
    this.#forget(timer.source, timer.sendId);
    return timer;
  }

  /** XState keeps one handle per id, and drops it when any timer with that id starts or fires. */
  #forget(source: AnyActorRef, sendId: string | null): void {
    for (const timer of this.#timers)
      if (timer.source === source && timer.sendId === sendId) timer.isCancellable = false;
  }

  /** The running timers as plain data, and the ids of those that the step has started. */
  capture(
    addresses: ReadonlyMap<AnyActorRef, string>,
    data: (event: EventObject) => EventObject,
  ): { readonly timers: readonly Timer[]; readonly started: readonly string[] } {
    const timers = new Map<string, Timer>();
    const started: string[] = [];
    for (const { restored, event, delayMs, sendId, isCancellable, ...actors } of this.#timers) {
      const source = addresses.get(actors.source);
      if (source === undefined) continue;
      const target = (actors.target && addresses.get(actors.target)) ?? null;
      const name = `${source === '' ? '' : `${source}/`}${sendId ?? event.type}`;
      let id = restored?.id ?? name;
      for (let number = 2; timers.has(id); number += 1) id = `${name}#${number}`;
      if (restored === null) started.push(id);
      timers.set(id, { id, event: data(event), delayMs, source, target, sendId, isCancellable });
    }
    return { timers: [...timers.values()].sort((one, other) => (one.id < other.id ? -1 : 1)), started };
  }
}
