/** A chart that is written in an unusual way behaves as in XState, or is refused. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import * as xstate from 'xstate';
import {
  type GenerateResult,
  generateProject,
  loadCompiled,
} from '../../../../tools/kit/compiler/generate-project.ts';
import { createActor } from '../../../../tools/kit/compiler/templates/actor.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { walkBoth } from './compared-walk.ts';
import { compiledCharts, fileOf, pathCharts, refusedCharts } from './corner-cases.ts';

/** These have effects outside their steps, so they run as actors that write to the console. */
const runningCharts: Readonly<Record<string, string>> = {
  laterReader: fileOf(`on: { A: { actions: [
    ({ context }) => void setTimeout(() => console.log(context.n)),
    async ({ context }) => { await null; console.log(context.n); },
    assign({ n: 2 }),
    emit({ type: 'Said', text: '' }),
  ] } }`),
  paramsOfOpaqueAction: fileOf(
    "on: { A: { actions: { type: 'show', params: 3 } } }",
    'const view = { show: (_: unknown, value: unknown) => console.log(value) };',
    'actions: { show: view.show }',
  ),
  impureConstants: fileOf(
    `entry: [draw, 'show', set(Math.random()), 'show', assign({ n: Math.random() }), 'show'],
    on: { A: { actions: [
      draw, 'show', assign({ n: Math.random() }), 'show', 'set', 'show', 'set', 'show',
    ] } }`,
    `const seen = new Set<number>();
    const draw = assign<Counter, Input, undefined, Input, never>({ n: Math.random() });
    const set = (n: number) => assign<Counter, Input, undefined, Input, never>(() => ({ n }));`,
    'actions: { set: set(Math.random()), show: ({ context }) => console.log(seen.add(context.n).size) }',
  ),
  specialTargets: `import { fromCallback, sendTo, setup } from 'xstate';
    export const machine = setup({ actors: { listener: fromCallback(() => {}) } }).createMachine({
      invoke: { id: 'child', src: 'listener' },
      on: {
        A: { actions: [sendTo('#_parent', { type: 'Up' }), sendTo('#_internal', { type: 'B' })] },
        B: { actions: sendTo('#_child', { type: 'Down' }) },
      },
    });`,
  spawnedTwice: `import { fromCallback, log, setup, spawnChild } from 'xstate';
    export const machine = setup({ actors: { greeter: fromCallback(() => {}) } }).createMachine({
      entry: [spawnChild('greeter'), spawnChild('greeter')],
      on: { Hello: { actions: log('hello') } },
    });`,
  labelOfLog: `import { createMachine, log } from 'xstate';
    export const machine = createMachine({ on: { A: { actions: log('text', 'label') } } });`,
  sendsAtEntryAndExit: `import { fromCallback, sendTo, setup } from 'xstate';
    export const machine = setup({ actors: { listener: fromCallback(() => {}) } }).createMachine({
      initial: 'a',
      states: {
        a: {
          invoke: { id: 'child', src: 'listener' },
          entry: sendTo('child', { type: 'Hello' }),
          exit: sendTo('child', { type: 'Bye' }),
          on: { A: 'b' },
        },
        b: {},
      },
    });`,
  delayedSendAtEnd: `import { createMachine, sendTo } from 'xstate';
    import { printer } from './printer.ts';
    export const machine = createMachine({
      initial: 'a',
      entry: [sendTo(printer, { type: 'Now' }), sendTo(printer, { type: 'Late' }, { delay: 10 })],
      states: { a: { on: { A: 'b' } }, b: { type: 'final' } },
    });`,
};

const files = (charts: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(charts).map(([name, text]) => [`spec/${name}.machine.ts`, text]));

function openFixture(): SpecFixture {
  const fixture = new SpecFixture();
  onTestFinished(() => fixture.remove());
  return fixture;
}

describe('a compiled chart', () => {
  const fixture = new SpecFixture();
  let result: GenerateResult;
  beforeAll(async () => {
    fixture.write({
      ...files({ ...compiledCharts, ...runningCharts }),
      'spec/printer.ts': `const send = (event: object) => console.log(event);
        export const printer: any = { send, _send: send };`,
    });
    result = await generateProject(fixture.root, { check: false });
    expect(result.refusals).toEqual([]);
  });
  afterAll(() => fixture.remove());

  async function load(name: string) {
    const charts = result.charts.filter(({ path }) => path === `${name}.ts`);
    const [pair] = await loadCompiled(fixture.root, { charts });
    if (pair === undefined) throw new Error(`${name} was not compiled.`);
    return { machine: pair[0], compiled: pair[1] };
  }

  it.each(Object.keys(compiledCharts))('takes the steps of XState: %s', async (name) => {
    const events = ['A', 'B', 'C', 'key.down', 'key.up.left'].map((type) => ({ type, n: 2 }));
    const both = await load(name);
    const random = new SeededRandom(1);

    for (let walk = 0; walk < 20; walk += 1) {
      const choices = Array.from({ length: 12 }, () => random.next());
      expect(() => walkBoth({ ...both, events }, choices)).not.toThrow();
    }
  });

  it.each(Object.keys(pathCharts))('has a path as its value: %s', async (name) => {
    const actor = createActor((await load(name)).compiled);

    actor.start();

    expect(actor.getSnapshot()?.value).toMatch(/^\w+\.\w+$/);
  });

  it.each(Object.keys(runningCharts))('has the effects of XState: %s', async (name) => {
    const { machine, compiled } = await load(name);
    const listener = (receive: (listen: (event: object) => void) => void) => {
      receive((event) => console.log(event));
      return () => console.log('stopped');
    };
    const actors = {
      listener: xstate.fromCallback(({ receive }) => listener(receive)),
      greeter: xstate.fromCallback(({ sendBack }) => sendBack({ type: 'Hello' })),
    };
    const parentChart = xstate.createMachine({ on: { Up: { actions: () => console.log('parent') } } });
    const parent = () => xstate.createActor(parentChart).start();

    const expected = await outputOf(() =>
      xstate.createActor(machine.provide({ actors }), { logger: console.log, parent: parent() }),
    );
    const found = await outputOf(() =>
      createActor(compiled, {
        actors: {
          listener: (_, { receive }) => listener(receive),
          greeter: (_, { send }) => send({ type: 'Hello' }),
        },
        system: { parent: parent() },
      }),
    );

    expect(expected).not.toEqual([]);
    expect(found).toEqual(expected);
  });
});

/** What an actor logs if it gets the event A, and all its timers expire. */
async function outputOf(create: () => { start(): unknown; send(event: { type: string }): void }) {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  vi.useFakeTimers();
  try {
    const actor = create();
    actor.start();
    actor.send({ type: 'A' });
    await vi.runAllTimersAsync();
    return [...log.mock.calls];
  } finally {
    vi.useRealTimers();
    log.mockRestore();
  }
}

it.each(Object.entries(refusedCharts))('refuses %s', async (name, [problem, text]) => {
  const fixture = openFixture();
  fixture.write(files({ [name]: text }));

  const { refusals } = await generateProject(fixture.root, { check: false });

  expect(refusals.map((each) => each.problem.slice(0, problem.length))).toEqual([problem]);
});

it('keeps the delay and the id of sendParent', async () => {
  const fixture = openFixture();
  fixture.write({
    'spec/child.machine.ts': `import { createMachine, sendParent } from 'xstate';
      export const child = createMachine({
        on: { A: { actions: sendParent({ type: 'B' }, { delay: 7, id: 'b' }) } },
      });`,
  });

  const { files } = await generateProject(fixture.root, { check: true });

  expect(files.at(-1)?.text).toContain("effects.send(effects.system.get('parent'), { type: 'B' }, 7, 'b');");
});
