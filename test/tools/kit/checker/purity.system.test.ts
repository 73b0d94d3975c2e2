/** A project's side effects never run, and code that would make a verdict meaningless is rejected. */

import { randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, enqueueActions, fromCallback, fromPromise, setup } from 'xstate';
import { paths, system } from '../../../../tools/kit/checker/index.ts';
import { simulateSystem } from '../../../../tools/kit/checker/simulate-system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

it('no action, promise or callback runs, in a machine or in its child', () => {
  const effect = vi.fn();
  const inner = createMachine({ entry: effect, invoke: { src: fromCallback(effect) } });
  const effects = createMachine({
    entry: [effect, enqueueActions(({ enqueue }) => enqueue(effect))],
    invoke: [{ src: inner }, { id: 'call', src: fromPromise(effect) }],
    on: { Go: { actions: effect } },
  });
  const given = system({
    actors: { effects },
    excluded: { effects: ['call.error'] },
    never: { fails: (now) => now.effects.status === 'error' },
  });

  expect(verdictOf(given)).toMatch(/^NO VIOLATION/);
  expect(simulateSystem(given, { runs: 3, seed: 1 }).violation).toBeNull();
  expect(paths(given, 'effects')).toHaveLength(1);
  expect(effect).not.toHaveBeenCalled();
});

it('I/O in an assignment is blocked and rejected, even if the code catches errors', () => {
  const file = join(tmpdir(), `raftchart-${randomUUID()}`);
  const save = () => {
    try {
      writeFileSync(file, '');
    } catch {}
    return {};
  };
  const saving = createMachine({ on: { Go: { actions: assign(save) } } });

  expect(() => verdictOf(system({ actors: { saving } }))).toThrow(
    /On 'Go', 'saving' calls fs.writeFileSync\(\) in a guard or an assignment \(.*purity.system.test.ts:\d+\)/,
  );
  expect(existsSync(file)).toBe(false);
});

it('the time, a generated id and a class instance may be stored', () => {
  const stamped = createMachine({
    context: {},
    on: {
      Go: {
        actions: assign(() => ({
          createdAt: new Date().toISOString(),
          key: Math.random().toString(36).slice(2),
          request: randomUUID(),
          abort: new AbortController(),
        })),
      },
    },
  });

  const given = system({ actors: { stamped }, never: { fails: (now) => now.stamped.status === 'error' } });

  expect(verdictOf(given)).toMatch(/^SAFE/);
});

describe('rejected, with the location and the fix:', () => {
  const listed = setup({ types: { context: {} as { seen: string[]; tags: Set<string> } } });
  const context = () => ({ seen: [], tags: new Set<string>() });

  it('a helper that computes with the date', () => {
    const fee = () => 500 * new Date().getDay();
    const dated = createMachine({ context: { fee: 0 }, on: { Go: { actions: assign({ fee }) } } });

    expect(() => verdictOf(system({ actors: { dated } }))).toThrow(
      /depends on the result of new Date\(\).*purity.system.test.ts:\d+.*Fix: Pass the value in a field/s,
    );
  });

  it('a random delay', () => {
    const jittery = setup({ delays: { election: () => 150 + 150 * Math.random() } }).createMachine({
      after: { election: {} },
    });

    expect(() => verdictOf(system({ actors: { jittery } }))).toThrow(
      'Replace a random delay with a constant',
    );
  });

  it('a date that was read when the module was loaded', () => {
    const today = new Date().getDay();
    const loaded = createMachine({ on: { Go: { guard: () => today === 1 } } });

    expect(() => verdictOf(system({ actors: { loaded } }))).toThrow(
      /today === 1` .* depends on `new Date\(\)`/,
    );
  });

  it('a generated id that is compared', () => {
    const compared = createMachine({
      context: { id: '' },
      entry: assign({ id: () => randomUUID() }),
      on: { Remove: { guard: ({ context, event }) => context.id === event.target } },
    });

    expect(() => verdictOf(system({ actors: { compared } }))).toThrow('depends on `randomUUID()`');
  });

  it('an action that changes the context in place, through a helper', () => {
    const remember = (list: string[]) => list.push('a');
    const changed = listed.createMachine({
      context,
      on: { Go: { actions: (args) => remember(args.context.seen) } },
    });
    const given = system({
      actors: { changed },
      never: { seen: (now) => now.changed.context.seen.length > 0 },
    });

    expect(() => verdictOf(given)).toThrow(/`list.push\('a'\)` \(.*:\d+\) changes the context in place/);
  });

  it('an assignment that changes a list or a set in place', () => {
    const pushed = listed.createMachine({
      context,
      on: { Go: { actions: assign(({ context: { seen } }) => (seen.push('a') ? { seen } : {})) } },
    });
    const added = listed.createMachine({
      context,
      on: { Go: { actions: assign({ tags: (args) => args.context.tags.add('a') }) } },
    });

    expect(() => verdictOf(system({ actors: { pushed } }))).toThrow(
      /in place \(.*purity.system.test.ts:\d+\)/,
    );
    expect(() => verdictOf(system({ actors: { added } }))).toThrow(/in place, with add\(\)/);
  });

  it('a guard that reads a variable which an action sets', () => {
    let isArmed = false;
    const arm = () => {
      isArmed = true;
    };
    const shared = createMachine({ on: { Arm: { actions: arm }, Fire: { guard: () => isArmed } } });

    expect(() => verdictOf(system({ actors: { shared } }))).toThrow(
      /`isArmed` \(.*\) is state outside the context: `isArmed = true`/,
    );
  });

  it('a guard that asks an object which an action commands', () => {
    const counter = new (class {
      #count = 0;
      increment = () => this.#count++;
      isFull = () => this.#count > 2;
    })();
    const asking = createMachine({
      on: { Add: { actions: () => counter.increment() }, Check: { guard: () => counter.isFull() } },
    });

    expect(() => verdictOf(system({ actors: { asking } }))).toThrow('is state outside the context');
  });

  it('a guard that calls an object in the context', () => {
    const calling = createMachine({
      context: { query: new URLSearchParams() },
      on: { Go: { guard: (args) => args.context.query.has('a') } },
    });

    expect(() => verdictOf(system({ actors: { calling } }))).toThrow(
      'an object of the class URLSearchParams',
    );
  });
});
