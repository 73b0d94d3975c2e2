/**
 * Identifies actors by name instead of session ID, because every XState program has an 'x:0'. If a name is
 * taken, the later actor gets a number: 'warehouse 2'.
 */

import type { Inspection } from '../protocol/inspection.ts';
import { outlineOf, type StateOutline } from '../protocol/machine-outline.ts';

type ActorInspection = Extract<Inspection, { readonly type: '@xstate.actor' }>;

/** The invoked actors that have no explicit ID. */
const invokedIn = ({ invoked, children }: StateOutline): StateOutline['invoked'] => [
  ...invoked.filter(({ id, name }) => /^\d+\./.test(id) && name !== 'an actor'),
  ...children.flatMap(invokedIn),
];

/** The actors of one program that have names. Those that have ended make room for new ones. */
const MAX_ACTORS = 10_000;

export class ProgramIds {
  readonly #taken: Map<string, ProgramIds>;
  /** By session id. */
  readonly #names = new Map<string, string>();
  /** The session IDs of the actors that have ended, oldest first. */
  readonly #ended = new Set<string>();
  /** For each name that was wanted again, its next number. A program may use a name millions of times. */
  readonly #numbers = new Map<string, number>();
  /** The names of actors without an explicit ID, by the ID that XState derives. */
  readonly #unnamed = new Map<string, string>();

  /** `taken` maps each name in use to its program. All connected programs share it. */
  constructor(taken: Map<string, ProgramIds>) {
    this.#taken = taken;
  }

  /** Throws if the program has too many running actors. */
  renamed(message: Inspection): Inspection {
    if (message.type === '@raftchart.note') return message;
    const called = message.type === '@xstate.actor' ? this.#calledBy(message) : undefined;
    const sessionId = this.#nameOf(message.sessionId, called);
    if (message.type === '@xstate.snapshot' && message.snapshot.status !== 'active')
      this.#ended.add(message.sessionId);
    const rootId = this.#knownName(message.rootId);
    if (message.type === '@xstate.event')
      return { ...message, sessionId, rootId, sourceId: this.#knownName(message.sourceId) } as Inspection;
    if (message.type === '@xstate.actor')
      return { ...message, sessionId, rootId, parentId: this.#knownName(message.parentId) } as Inspection;
    return { ...message, sessionId, rootId } as Inspection;
  }

  /** Called when the program has disconnected. Others may use its names. */
  release(): void {
    for (const [name, owner] of this.#taken) if (owner === this) this.#taken.delete(name);
  }

  /**
   * The name to show for an actor. One without an explicit ID is named after its logic: 'sendInvoice' instead
   * of '0.order.paying'.
   */
  #calledBy({ name, definition }: ActorInspection): string | undefined {
    const machine = outlineOf(definition ?? '');
    for (const { id, name: source } of machine === null ? [] : invokedIn(machine))
      this.#unnamed.set(id, source);
    return this.#unnamed.get(name ?? '') ?? name;
  }

  #knownName(id: string | undefined): string | undefined {
    return id === undefined ? undefined : this.#nameOf(id);
  }

  #nameOf(id: string, called = id): string {
    const known = this.#names.get(id);
    if (known !== undefined) return known;
    if (this.#names.size >= MAX_ACTORS) this.#forgetOldest();
    // A slash is reserved to separate a server from its child actors.
    const wanted = called.replaceAll('/', '.') || id;
    let name = wanted;
    for (let number = this.#numbers.get(wanted) ?? 2; this.#taken.has(name); number += 1) {
      name = `${wanted} ${number}`;
      this.#numbers.set(wanted, number + 1);
    }
    this.#taken.set(name, this);
    this.#names.set(id, name);
    return name;
  }

  #forgetOldest(): void {
    const [oldest] = this.#ended;
    if (oldest === undefined) throw new Error(`the program has more than ${MAX_ACTORS} running actors`);
    this.#taken.delete(this.#names.get(oldest) as string);
    this.#names.delete(oldest);
    this.#ended.delete(oldest);
  }
}
