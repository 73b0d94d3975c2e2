/** Child charts that run inside their parent's actions, and how the oracle records their steps. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import type { Children, DeepReadonly } from '../../../spec/children.ts';
import {
  ChildChart,
  type ChildContext,
  type ChildEffect,
  commandsOn,
} from '../../../spec/machines/child-chart.ts';
import { liftChildRules } from '../../../spec/machines/lift-child-rules.ts';
import { ChartOracle } from '../../../tools/lib/chart/chart-oracle.ts';
import { addressOf, timerKey, timerKeyOf } from '../../../tools/lib/chart/child-and-timer-names.ts';
import { SpecFixture } from '../../tools/generate/spec-fixture.ts';
import { type LoadedSwitchboard, loadSwitchboard } from '../../tools/generate/switchboard.ts';

interface Lamp {
  readonly id: string;
  flashes: number;
}

interface Panel {
  readonly lamps: Children<Lamp, 'dark' | 'lit'>;
}

interface Lit {
  readonly type: 'Lit';
}

function flash(own: Lamp): void {
  own.flashes += 1;
}

/** With `mayStop`, it stops after three flashes. */
function lampChart(mayStop: boolean): ChildChart {
  const mayFlash = (own: Lamp) => !mayStop || own.flashes < 3;
  const lift = liftChildRules<Lamp, Panel, Lit, object>(() => ({}));
  const lamp = setup({
    types: {
      context: {} as ChildContext<Lamp, DeepReadonly<Panel>>,
      events: {} as Lit,
      input: {} as ChildContext<Lamp, DeepReadonly<Panel>>,
      emitted: {} as ChildEffect,
    },
    guards: lift.guards({ mayFlash }),
    actions: lift.actions({ flash }),
  });
  const machine = lamp.createMachine({
    id: 'lamp',
    context: ({ input }) => input,
    meta: { childOf: { parent: 'panel', all: 'lamps', one: 'lamp' } },
    initial: 'dark',
    states: {
      dark: { on: { Lit: { target: 'lit' } } },
      lit: { always: { guard: 'mayFlash', actions: 'flash' } },
    },
  });
  return new ChildChart(machine);
}

function panelWith(chart: ChildChart) {
  const panel: Panel = { lamps: new Map() };
  const notes: ChildEffect[] = [];
  const { lamps } = commandsOn([chart], panel, (note) => notes.push(note));
  if (lamps === undefined) throw new Error('There are no orders for the lamps.');
  return { panel, notes, lamps };
}

describe('a child inside its parent', () => {
  it('finishes its step before the parent continues', () => {
    const { panel, lamps } = panelWith(lampChart(true));
    lamps.open('a', { flashes: 0 } as object);

    lamps.tell('a', { type: 'Lit' });

    expect(panel.lamps.get('a')).toEqual({ id: 'a', flashes: 3, role: 'lit' });
  });

  it('is stopped if its eventless branches never end', () => {
    const { lamps } = panelWith(lampChart(false));
    lamps.open('a', { flashes: 0 } as object);

    expect(() => lamps.tell('a', { type: 'Lit' })).toThrow(/more than 1000 microsteps/);
  });

  it('cannot be opened twice, and only a timeout may name a child that is gone', () => {
    const { lamps } = panelWith(lampChart(true));
    lamps.open('a', {} as object);

    expect(() => lamps.open('a', {} as object)).toThrow('Cannot open lamp a: it is open already.');
    expect(() => lamps.tell('b', { type: 'Lit' })).toThrow(
      'Cannot tell lamp b: there is none under this id.',
    );
    expect(() => lamps.close('b')).toThrow(
      'The rules of panel must check its lamps before they give this command.',
    );
    expect(() => lamps.expire('b', 'any')).not.toThrow();
  });

  it('reports to an observer whenever it selects a branch', () => {
    const chart = lampChart(true);
    const situations: string[] = [];
    chart.observe = ({ value, context }, event) =>
      situations.push(`${value} ${event?.type ?? 'always'} ${context.own.flashes}`);
    const { lamps } = panelWith(chart);
    lamps.open('a', { flashes: 2 } as object);

    lamps.tell('a', { type: 'Lit' });

    expect(situations).toEqual(['dark always 2', 'dark Lit 2', 'lit always 2', 'lit always 3']);
  });
});

describe('the oracle of a parent', () => {
  const fixture = SpecFixture.withMachine('switchboard');
  let switchboard: LoadedSwitchboard;
  beforeAll(async () => {
    await fixture.generate();
    switchboard = await loadSwitchboard(fixture);
  });
  afterAll(() => fixture.remove());

  it('records the branches of children in order, by child, id and number', () => {
    const { machine, table } = switchboard.model;
    const oracle = new ChartOracle(machine, table.numberOf);
    const shift = oracle.step(oracle.boot(undefined).snapshot, { type: 'ShiftBegun' });

    const { trace } = oracle.step(shift.snapshot, { type: 'RoundCall' });

    const calls = trace.filter(({ type }) => type === 'took').map(({ given }) => table.titleOfCall(given));
    expect(calls).toEqual([
      'staffed × RoundCall (switchboard chart: staffed.on.RoundCall[0])',
      'line:a: idle × Called (line chart: idle.on.Called[0])',
      'line:b: idle × Called (line chart: idle.on.Called[0])',
    ]);
    expect(trace.map(({ type, given }) => `${type} ${given.join('/')}`)).toContain('startTimer ring/b');
  });
});

it('a child is named by server, kind and id, and its timers by timer name and id', () => {
  expect(addressOf('follower', 'n2')).toBe('follower:n2');
  expect(addressOf('follower', 'n2', 'n1')).toBe('n1/follower:n2');
  expect(timerKey(['probeRetry', 'n2'])).toBe('probeRetry/n2');
  expect(timerKeyOf({ type: 'FollowerTimeout', id: 'n2', timer: 'probeRetry' } as { type: string })).toBe(
    'probeRetry/n2',
  );
  expect(timerKeyOf({ type: 'Timeout', timer: 'electionTimeout' } as { type: string })).toBe(
    'electionTimeout',
  );
  expect(timerKeyOf({ type: 'ClientRead' })).toBeUndefined();
});
