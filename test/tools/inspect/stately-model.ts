/**
 * A model of a consumer of `@statelyai/inspect`, such as Stately's inspector. It keeps the last state of each
 * actor, and records each message that the protocol does not allow.
 */

import type { StatelyActorEvent, StatelyInspectionEvent } from '@statelyai/inspect';
import { type AnyStateMachine, createMachine } from 'xstate';
import { getOrInsert } from '../../../tools/lib/cache.ts';

interface ModelActor {
  readonly registration: StatelyActorEvent;
  snapshot: StatelyActorEvent['snapshot'];
}

const machines = new Map<string, AnyStateMachine>();

export class StatelyModel {
  readonly violations: string[] = [];
  readonly #actors = new Map<string, ModelActor>();
  readonly #ids = new Set<string>();

  /** The running actors, sorted, each with the path of its state: 'n1 follower.hearing'. */
  get running(): readonly string[] {
    const running = [...this.#actors].filter(([id]) => this.#isRunning(id));
    return running.map(([id, { snapshot }]) => `${id} ${pathOf(snapshot.value)}`).sort();
  }

  /** Ignores other messages, as the page /stately does. */
  take(given: { readonly type: string }): void {
    if (!given.type.startsWith('@xstate.')) return;
    const message = given as StatelyInspectionEvent;
    const problem = this.#envelopeProblem(message) ?? this.#apply(message);
    if (problem !== null) this.violations.push(`${message.type} of ${message.sessionId}: ${problem}`);
  }

  #envelopeProblem({ id, sessionId, rootId, createdAt, _version }: StatelyInspectionEvent): string | null {
    if ([id, sessionId, rootId, createdAt, _version].some((field) => typeof field !== 'string'))
      return 'a field is not a string';
    if (this.#ids.has(id)) return 'its id is not unique';
    this.#ids.add(id);
    return Number.isFinite(Number(createdAt)) ? null : 'it has no time';
  }

  #apply(message: StatelyInspectionEvent): string | null {
    if (message.type === '@xstate.actor') {
      this.#actors.set(message.sessionId, { registration: message, snapshot: message.snapshot });
      const isOrphan = message.parentId !== undefined && !this.#isRunning(message.parentId);
      return isOrphan ? 'its parent is not running' : null;
    }
    const actor = this.#actors.get(message.sessionId);
    if (actor === undefined) return 'it is not registered';
    if (actor.snapshot.status === 'stopped') return 'it has stopped';
    if (typeof message.event.type !== 'string') return 'its event has no type';
    if (message.type === '@xstate.event') return null;
    actor.snapshot = message.snapshot;
    if (message.snapshot.status === 'stopped' && this.#hasRunningChild(message.sessionId))
      return 'it stops before its children';
    return isStateOfChart(actor) ? null : 'its chart has no such state';
  }

  #isRunning(id: string): boolean {
    return this.#actors.get(id)?.snapshot.status === 'active';
  }

  #hasRunningChild(parent: string): boolean {
    return [...this.#actors].some(([id, one]) => one.registration.parentId === parent && this.#isRunning(id));
  }
}

/** Asks XState, which also proves that the definition is a valid chart. */
function isStateOfChart({ registration: { definition = '' }, snapshot: { value } }: ModelActor): boolean {
  const machine = getOrInsert(machines, definition, () => createMachine(JSON.parse(definition)));
  try {
    return pathOf(machine.resolveState({ value, context: {} }).value) === pathOf(value);
  } catch {
    return false;
  }
}

const pathOf = (value: unknown): string =>
  typeof value === 'object' && value !== null
    ? Object.entries(value)
        .map(([name, inner]) => `${name}.${pathOf(inner)}`)
        .join()
    : String(value);
