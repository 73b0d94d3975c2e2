/**
 * If `leadsTo` is SAFE, every wait that begins before `until` holds ends, whatever the capacity of the links.
 * The oracle is the search without these bounds, which reductions.system.test.ts checks in turn.
 */

import { expect, it } from 'vitest';
import type { Timer } from '../../../../tools/kit/checker/actor-state.ts';
import { gapsInLiveness } from '../../../../tools/kit/checker/sample-gaps.ts';
import { isExhaustive } from '../../../../tools/kit/checker/search/search-system.ts';
import { searchWithWitnesses } from '../../../../tools/kit/checker/search/witnesses.ts';
import type { Behaviour } from '../../../../tools/kit/checker/system-behaviour.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import type { Locals } from './naive-explorer.ts';

/** `BOUNDED_SEEDS=50000` tries more systems, and `BOUNDED_SEEDS=17,17` replays one. */
const [last = 1500, first = 1] = (process.env.BOUNDED_SEEDS?.split(',').map(Number) ?? []).reverse();

const states = ['s0', 's1', 's2', 's3'];
const external = ['Left', 'Right'];

interface Rule {
  readonly target: string;
  readonly sends: readonly string[];
  /** True if the step raises the counter that `until` reads. */
  readonly counts: boolean;
}

/** By actor, state and trigger. Only a retry repeats a state. */
function randomRules(random: SeededRandom, hasRetries: boolean): ReadonlyMap<string, Rule> {
  const rules = new Map<string, Rule>();
  const requests = (length: number) => Array.from({ length }, () => random.pick(['Ping', 'Pong']));
  for (const [index, state] of states.slice(0, -1).entries()) {
    const add = (key: string, sends: readonly string[], counts: boolean) =>
      rules.set(key, { target: random.pick(states.slice(index + 1)), sends, counts });
    for (const type of [...external, 'Reply'].filter(() => index === 0 || random.chance(0.5)))
      add(`sender ${state} ${type}`, requests(random.pick([0, 1, 1, 2])), random.chance(0.3));
    for (const type of ['Ping', 'Pong'].filter(() => random.chance(0.8)))
      add(`receiver ${state} ${type}`, random.chance(0.6) ? ['Reply'] : [], false);
    if (hasRetries && random.chance(0.7))
      rules.set(`sender ${state} retry`, { target: state, sends: requests(1), counts: true });
  }
  return rules;
}

/** No rule reads the counter, so its `cap` changes no run. */
function behaviourOf(rules: ReadonlyMap<string, Rule>, cap: number): Behaviour {
  const start: Rule = { target: 's0', sends: [], counts: false };
  return {
    snapshotOf: (local) => local as never,
    eventsIn: ({ timers }) => [
      ...external.map((type) => ({ kind: 'outside', event: { type } }) as const),
      ...timers.map(({ id }) => ({ kind: 'timer', id }) as const),
    ],
    step(before, event) {
      const { actor, value, context } = before;
      const idle = {
        before,
        event,
        after: before,
        sent: [],
        emitted: [],
        started: [],
        taken: [],
        error: null,
      };
      const trigger = 'event' in event ? event.event.type : 'retry';
      const rule = event.kind === 'start' ? start : rules.get(`${actor} ${value} ${trigger}`);
      if (rule === undefined) return idle;
      const count = rule === start ? 0 : Math.min(Number(context.count) + Number(rule.counts), cap);
      const started = rules.has(`${actor} ${rule.target} retry`) ? ['retry'] : [];
      const timers = started.map((id) => ({ id, delayMs: 10 }) as Timer);
      const to = actor === 'sender' ? 'receiver' : 'sender';
      const sent = rule.sends.map((type) => ({ to, event: { type, from: actor } }));
      const after = { ...before, status: 'active', value: rule.target, context: { count }, timers } as const;
      return { ...idle, after, sent, started };
    },
  };
}

function verdictOf(behaviour: Behaviour, definition: object) {
  const given = { actors: { sender: {}, receiver: {} }, ...definition };
  const found = searchWithWitnesses(given as never, behaviour, { maxStates: 2000, quickStates: 30 });
  if (found.counterexample !== null) return 'unsafe';
  if (!isExhaustive(found)) return 'open';
  const gaps = gapsInLiveness([found]);
  if (gaps.length === 0) return 'safe';
  return gaps.every(({ problem }) => problem.startsWith('Not checked')) ? 'vacuous' : 'sampled';
}

/** The verdict within random bounds, and unless that is 'unsafe', the one without them. */
function outcomeOf(seed: number): string {
  const random = new SeededRandom(seed, 'bounds');
  const hasRetries = random.chance(0.4);
  const rules = randomRules(random, hasRetries);
  const waiting = random.pick(['sender', 'receiver', 'receiver']);
  const isIn = (some: readonly string[]) => (now: Locals) => some.includes(String(now[waiting]?.value));
  const trigger = isIn(random.pick([['s1'], ['s1', 's2'], ['s1', 's3'], ['s2', 's3']]));
  const goal = isIn(random.pick([['s3'], ['s2', 's3']]));
  const bounds = random.pick(['until', 'capacity', 'capacity', 'both']);
  const most = random.between(0, 2);
  const until = (now: Locals) => bounds !== 'capacity' && Number(now.sender?.context.count) > most;
  const cap = bounds === 'capacity' ? 0 : most + 1;
  const links = { ...(random.chance(0.5) && { loss: 0 }), ...(bounds !== 'until' && { order: 'fifo' }) };
  // A user may well count the bound as the end of the wait.
  const written = random.chance(0.5) ? (now: Locals) => goal(now) || until(now) : goal;
  const network = { ...links, capacity: random.pick([1, 1, 2]) };
  const bounded = verdictOf(behaviourOf(rules, cap), { network, until, leadsTo: { it: [trigger, written] } });
  if (bounded === 'unsafe') return bounded;
  // This follows the advice: a capped counter instead of `until`, and a higher capacity.
  const leadsTo = { it: [(now: Locals) => trigger(now) && !until(now), goal] };
  // Retries exceed any capacity. Without them, 6 is never exceeded.
  const wide = { ...links, capacity: hasRetries ? 3 : 6 };
  const unbounded = verdictOf(behaviourOf(rules, cap), { network: wide, leadsTo });
  const mayStaySample = hasRetries && bounds !== 'until' && unbounded === 'sampled';
  return mayStaySample ? 'undecided' : `${bounded === 'vacuous' ? 'sampled' : bounded}, then ${unbounded}`;
}

it('a bound hides no wait that begins within it, and the advice leads to a verdict', () => {
  const counts = new Map<string, number>();

  for (let seed = first; seed <= last; seed += 1) {
    const outcome = outcomeOf(seed);
    expect(outcome, `seed ${seed}`).toMatch(
      /^(unsafe|undecided|safe, then safe|sampled, then (safe|unsafe|vacuous))$/,
    );
    counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  }

  const systems = last - first + 1;
  if (systems < 1000) return;
  // The promise would mean little if hardly any system were SAFE, or if the bounds never hid a violation.
  expect(counts.get('safe, then safe')).toBeGreaterThan(0.3 * systems);
  const [proved = 0, vacuous = 0] = ['safe', 'vacuous'].map((end) => counts.get(`sampled, then ${end}`));
  expect(proved + vacuous).toBeGreaterThan(0.05 * systems);
  expect(proved).toBeGreaterThan(0.01 * systems);
  expect(counts.get('sampled, then unsafe')).toBeGreaterThan(0.05 * systems);
  expect(counts.get('undecided') ?? 0).toBeLessThan(0.01 * systems);
});
