/** Generates small systems whose actors follow random tables. They run without XState, which is faster. */

import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import type { ActorState, SystemEvent, Timer } from '../../../../tools/kit/checker/actor-state.ts';
import type { Network, System } from '../../../../tools/kit/checker/system.ts';
import type { Behaviour, SystemStep } from '../../../../tools/kit/checker/system-behaviour.ts';
import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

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

/**
 * What all tables of a system have in common. Rules that are drawn independently hardly ever add up to a
 * counter or a heartbeat, on which some reductions depend (swarm testing: Groce et al. 2012).
 */
interface Style {
  readonly timers: readonly string[];
  readonly maxStates: number;
  readonly types: readonly string[];
  /** How many messages a rule may send. */
  readonly counts: readonly number[];
  /** A chain counts its inputs, and a ring does so without end. */
  readonly shapes: readonly ('any' | 'acyclic' | 'chain' | 'ring')[];
  /**
   * A heartbeat restarts itself. A watchdog is restarted by each message, and leads to the last state. In a
   * race, timers start often and are never cancelled. A poll is a heartbeat that changes nothing.
   */
  readonly timing: 'random' | 'heartbeat' | 'watchdog' | 'race' | 'poll';
  /** If set, the start sends exactly this many messages. */
  readonly opening?: number;
  readonly crashes: number;
  /** The probability that a state handles the external event. */
  readonly external: number;
  readonly drift: number | null;
  readonly network: Network;
  /** In what the hub differs. The naive explorer would not finish if all actors were complex. */
  readonly hub?: Partial<Style>;
}

function randomStyle(random: SeededRandom, hasTwins: boolean): Style {
  const plain: Style = {
    // Three actors must be simpler than two, or the naive explorer would rarely finish.
    timers: random.pick(
      hasTwins ? [[], [], [], ['short']] : [[], ['short'], ['short', 'long'], ['short', 'long']],
    ),
    maxStates: hasTwins ? 3 : 4,
    types: ['Ping', 'Pong'],
    counts: [0, 0, 0, 1, 1, 2],
    shapes: ['any', 'acyclic'],
    timing: 'random',
    crashes: random.chance(hasTwins ? 0.15 : 0.3) ? 1 : 0,
    external: 0.2,
    drift: random.chance(0.1) ? random.pick([0, 0.5]) : null,
    network: randomNetwork(random),
  };
  const quiet = {
    ...plain,
    timers: [],
    crashes: 0,
    drift: null,
    network: random.pick([{}, {}, { loss: 0 }]),
  };
  const chains = { ...quiet, shapes: ['chain'], counts: [0, 1, 1], external: 0.5 } as const;
  if (hasTwins) return random.pick<Style>([plain, chains]);
  const hub = { timers: [], maxStates: 2, external: 0 };
  const timed = { ...quiet, timers: ['short'], types: ['Ping'], counts: [0], external: 0, hub };
  const race = { ...timed, timing: 'race', shapes: ['chain'], network: { loss: 0 } } as const;
  return random.pick<Style>([
    plain,
    plain,
    { ...chains, shapes: ['acyclic'], counts: [1, 2], external: 0, network: { order: 'fifo', loss: 0 } },
    { ...chains, types: ['Ping'], counts: [0, 1, 2] },
    {
      ...quiet,
      counts: [0, 1, 2],
      shapes: ['acyclic'],
      maxStates: 3,
      crashes: 1,
      external: 0,
      hub: { counts: [2], maxStates: 2 },
    },
    { ...timed, timing: 'heartbeat', counts: [0, 0, 1] },
    { ...timed, timing: 'watchdog', counts: [0, 1], shapes: ['ring'], hub: { ...hub, counts: [1] } },
    { ...race, timers: ['short', 'long'], maxStates: 3, external: 1, drift: 0 },
    { ...race, timers: ['long'], maxStates: 2, drift: 0.5, hub: { timers: ['short'] } },
  ]);
}

/** Styles in which one late or lost message decides everything. Hardly any random style is like that. */
function sparseStyle(random: SeededRandom): Style {
  const peer: Style = {
    timers: [],
    maxStates: 2,
    types: ['Ping'],
    counts: [1],
    shapes: ['chain'],
    timing: 'random',
    opening: 0,
    crashes: 0,
    external: 0,
    drift: null,
    network: {},
  };
  return random.pick<Style>([
    // Only a restarted peer responds to the second request.
    { ...peer, crashes: 1, hub: { opening: 2, counts: [0], maxStates: 3 } },
    // The peer polls forever only if the request is lost.
    { ...peer, timers: ['short'], timing: 'poll', counts: [0], hub: { opening: 1, timers: [] } },
  ]);
}

/** A hub and one or two peers. The peers share a table, and usually nothing tells them apart. */
export function randomSystem(random: SeededRandom, isSparse: boolean): RandomSystem {
  const hasTwins = !isSparse && random.chance(0.4);
  const peers = hasTwins ? ['ann', 'bob'] : ['ann'];
  const style = isSparse ? sparseStyle(random) : randomStyle(random, hasTwins);
  const hub = randomTable(random, { ...style, ...style.hub }, [
    'sender',
    'remembered',
    'all',
    ...(random.chance(0.2) ? ['ann', 'ann'] : []),
  ]);
  const peer = randomTable(random, style, ['hub', 'hub', 'sender']);
  const tables = new Map([['hub', hub], ...peers.map((name) => [name, peer] as const)]);
  const { crashes, drift, network } = style;
  const given: System = {
    // The search only compares machines, to guess which actors are interchangeable.
    actors: Object.fromEntries(tables) as unknown as Record<string, AnyStateMachine>,
    network,
    crashes,
    staysDown: crashes === 0 ? [] : random.pick([[], ['hub'], ['ann'], peers]),
    ...(drift !== null && { clocks: { drift } }),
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

/** The hub always starts with a message, or many systems would do nothing. */
function openingOf({ opening, timing }: Style, { sends }: Rule, receivers: readonly string[]): Rule['sends'] {
  const ping = receivers.includes('all') ? [['Ping', receivers.at(-1) as string] as const] : [];
  if (opening !== undefined) return Array.from({ length: opening }, () => ping).flat();
  return [...ping, ...sends.slice(timing === 'watchdog' ? 0 : ping.length)];
}

function randomTable(random: SeededRandom, style: Style, receivers: readonly string[]): Table {
  const { timers, timing, types } = style;
  const shape = random.pick(style.shapes);
  const minStates = shape === 'chain' || shape === 'ring' ? Math.min(3, style.maxStates) : 2;
  const states = values.slice(0, random.between(minStates, style.maxStates));
  const last = states.length - 1;
  const targetsOf = (state: number, trigger: string) => {
    if (timing === 'watchdog' && trigger === 'short') return [states[last] as string];
    if (timing === 'poll' && trigger === 'short') return [states[state] as string];
    if (shape === 'ring') return [states[(state + 1) % last] as string];
    return shape === 'any'
      ? states
      : states.slice(Math.min(state + 1, last), shape === 'chain' ? state + 2 : undefined);
  };
  const startsOf = (trigger: string) => {
    if (timing === 'heartbeat' || timing === 'poll')
      return trigger === 'start' || trigger === 'short' ? timers : [];
    if (timing === 'watchdog') return trigger === 'short' ? [] : timers;
    return timers.filter(() => random.chance(timing === 'race' ? 0.65 : 0.35));
  };
  const ruleFor = (state: number, trigger: string): Rule => ({
    target: random.pick(targetsOf(state, trigger)),
    sends: Array.from({ length: random.pick(style.counts) }, () => [
      random.pick(types),
      random.pick(receivers),
    ]),
    remembersSender: random.chance(0.3),
    starts: startsOf(trigger),
    cancels: timers.filter(() => timing === 'random' && random.chance(0.2)),
  });
  const first = ruleFor(0, 'start');
  const sends = openingOf(style, first, receivers);
  const rules = new Map<string, Rule>([['s0 start', { ...first, sends, target: 's0' }]]);
  const chanceOf = (trigger: string) => {
    if (trigger === 'Go') return style.external;
    return types.length === 1 || (timing !== 'random' && timers.includes(trigger)) ? 1 : 0.65;
  };
  const lasting = timing === 'heartbeat' ? timers : [];
  for (const [index, state] of states.entries()) {
    const triggers =
      shape === 'any' || index < last ? [...types, 'Go', resolved, rejected, ...timers] : lasting;
    for (const trigger of triggers)
      if (random.chance(chanceOf(trigger))) rules.set(`${state} ${trigger}`, ruleFor(index, trigger));
  }
  return {
    rules,
    // Even durations, so that a drift of one half gives whole milliseconds.
    delays: { short: 2, long: timing === 'race' ? 4 : random.pick([2, 4, 6]) },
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
