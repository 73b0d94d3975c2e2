/** Generates small systems whose actors follow random tables. They run without XState, which is faster. */

import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import type { SeededRandom } from '../../tools/explore/seeded-random.ts';
import type { ActorState, Timer } from '../../tools/system/actor-state.ts';
import type { Network, System } from '../../tools/system/system.ts';
import type { Behaviour, SystemStep } from '../../tools/system/system-behaviour.ts';
import type { SystemEvent } from '../../tools/system/system-event.ts';

export const resolved = 'xstate.done.actor.call';
export const rejected = 'xstate.error.actor.call';
export const values = ['s0', 's1', 's2', 's3'];

interface Rule {
  readonly target: string;
  /** Each receiver is a name, 'sender', 'remembered' or 'all'. */
  readonly sends: readonly (readonly [type: string, receiver: string])[];
  readonly remembersSender: boolean;
  readonly starts: readonly string[];
  readonly cancels: readonly string[];
}

interface Table {
  /** By state and trigger, such as 's1 Ping'. */
  readonly rules: ReadonlyMap<string, Rule>;
  readonly delays: Readonly<Record<string, number>>;
  /** The state in which a promise is pending. */
  readonly calling: string | null;
  /** The actor that the external event names as its sender. */
  readonly named: string | null;
}

export interface RandomSystem {
  readonly given: System;
  readonly behaviour: Behaviour;
}

/** A hub and one or two peers. The peers share a table, and usually nothing tells them apart. */
export function randomSystem(random: SeededRandom): RandomSystem {
  const hasTwins = random.chance(0.55);
  const peers = hasTwins ? ['ann', 'bob'] : ['ann'];
  // Three actors must be simpler than two, or the naive explorer would rarely finish.
  const timers = random.pick(
    hasTwins ? [[], [], [], ['short']] : [[], ['short'], ['short', 'long'], ['short', 'long']],
  );
  const size = { timers, maxStates: hasTwins ? 3 : 4 };
  const hub = randomTable(random, size, [
    'sender',
    'remembered',
    'all',
    ...(random.chance(0.2) ? ['ann', 'ann'] : []),
  ]);
  const peer = randomTable(random, size, ['hub', 'hub', 'sender']);
  const tables = new Map([['hub', hub], ...peers.map((name) => [name, peer] as const)]);
  const crashes = random.chance(hasTwins ? 0.15 : 0.3) ? 1 : 0;
  const given: System = {
    // The search only compares machines, to guess which actors are interchangeable.
    actors: Object.fromEntries(tables) as unknown as Record<string, AnyStateMachine>,
    network: randomNetwork(random),
    crashes,
    staysDown: crashes === 0 ? [] : random.pick([[], ['hub'], ['ann'], peers]),
    ...(random.chance(0.2) && { clocks: { drift: random.pick([0, 0.5]) } }),
  };
  return { given, behaviour: new TableBehaviour(given, tables) };
}

function randomNetwork(random: SeededRandom): Network {
  return {
    ...(random.chance(0.5) && { loss: 0 }),
    ...(random.chance(0.3) && { order: 'fifo', ...(random.chance(0.7) && { capacity: 2 }) }),
    duplicates: random.pick([0, 0, 0, 0, 1, Number.POSITIVE_INFINITY]),
  };
}

function randomTable(
  random: SeededRandom,
  { timers, maxStates }: { readonly timers: readonly string[]; readonly maxStates: number },
  receivers: readonly string[],
): Table {
  const states = values.slice(0, random.between(2, maxStates));
  const isAcyclic = random.chance(0.5);
  const ruleIn = (state: number): Rule => ({
    target: random.pick(isAcyclic ? states.slice(Math.min(state + 1, states.length - 1)) : states),
    sends: Array.from({ length: random.pick([0, 0, 0, 1, 1, 2]) }, () => [
      random.pick(['Ping', 'Pong']),
      random.pick(receivers),
    ]),
    remembersSender: random.chance(0.3),
    starts: timers.filter(() => random.chance(0.35)),
    cancels: timers.filter(() => random.chance(0.2)),
  });
  // The hub always starts with a message, or many systems would do nothing.
  const first = ruleIn(0);
  const sends = receivers.includes('all') ? [['Ping', receivers.at(-1) as string] as const] : first.sends;
  const rules = new Map<string, Rule>([['s0 start', { ...first, sends, target: 's0' }]]);
  for (const [index, state] of states.entries()) {
    if (isAcyclic && index === states.length - 1) break;
    for (const trigger of ['Ping', 'Pong', 'Go', resolved, rejected, ...timers])
      if (random.chance(trigger === 'Go' ? 0.2 : 0.65)) rules.set(`${state} ${trigger}`, ruleIn(index));
  }
  return {
    rules,
    // Even durations, so that a drift of one half gives whole milliseconds.
    delays: { short: 2, long: random.pick([2, 4, 6]) },
    calling: random.chance(0.2) ? random.pick(states) : null,
    named: random.chance(0.08) ? 'ann' : null,
  };
}

class TableBehaviour implements Behaviour {
  readonly #given: System;
  readonly #tables: ReadonlyMap<string, Table>;

  constructor(given: System, tables: ReadonlyMap<string, Table>) {
    this.#given = given;
    this.#tables = tables;
  }

  step(before: ActorState, event: SystemEvent): SystemStep {
    const idle = { before, event, after: before, sent: [], emitted: [], started: [], taken: [], error: null };
    if (event.kind === 'stop') return { ...idle, after: { ...before, status: 'stopped', timers: [] } };
    if (event.kind === 'start' || event.kind === 'crash') {
      const after = {
        ...before,
        status: 'active',
        value: 's0',
        context: { peer: null },
        timers: [],
      } as const;
      return this.#apply({ ...idle, after }, 'start', null);
    }
    if (before.status === 'stopped') return idle;
    if (event.kind !== 'timer') return this.#apply(idle, event.event.type, Reflect.get(event.event, 'from'));
    const timers = before.timers.filter(({ id }) => id !== event.id);
    return this.#apply({ ...idle, after: { ...before, timers } }, event.id, null);
  }

  eventsIn({ actor, status, value, timers }: ActorState): readonly SystemEvent[] {
    if (status === 'stopped') return [];
    const { calling, named } = this.#tables.get(actor) as Table;
    const outcomes = value === calling ? [{ type: resolved }, { type: rejected }] : [];
    return [
      ...timers.map(({ id }) => ({ kind: 'timer', id }) as const),
      ...[{ type: 'Go', from: named }, ...outcomes].map((event) => ({ kind: 'outside', event }) as const),
      { kind: 'crash' },
      ...(this.#given.staysDown?.includes(actor) === true ? [{ kind: 'stop' } as const] : []),
    ];
  }

  snapshotOf(local: ActorState): AnyMachineSnapshot {
    return local as unknown as AnyMachineSnapshot;
  }

  #apply(step: SystemStep, trigger: string, sender: string | null | undefined): SystemStep {
    const { actor, value, context, timers } = step.after;
    const { rules, delays, calling } = this.#tables.get(actor) as Table;
    const rule = rules.get(`${value} ${trigger}`);
    if (rule === undefined) return step;
    const { target, sends, remembersSender, starts, cancels } = rule;
    const others = [...this.#tables.keys()].filter((name) => name !== actor);
    const aliases: Record<string, readonly unknown[]> = {
      all: others,
      sender: [sender],
      remembered: [context.peer],
    };
    const sent = sends.flatMap(([type, receiver]) =>
      (aliases[receiver] ?? [receiver])
        .filter((to) => typeof to === 'string')
        .map((to) => ({ to, event: { type, from: actor } })),
    );
    const running = [
      ...timers.filter(({ id }) => !starts.includes(id) && !cancels.includes(id)),
      ...starts.map((id) => ({ id, delayMs: delays[id] }) as Timer),
    ].sort((one, other) => (one.id < other.id ? -1 : 1));
    const peer = remembersSender ? (sender ?? null) : context.peer;
    const after = { ...step.after, value: target, context: { peer }, timers: running };
    return { ...step, after, sent, started: target === calling ? [...starts, resolved] : starts };
  }
}
