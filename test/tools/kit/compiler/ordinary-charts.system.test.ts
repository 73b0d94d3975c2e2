/** Compiled charts of ordinary projects do in every step what XState does. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { AnyEventObject, AnyStateMachine, AnyStateNode } from 'xstate';
import { format } from '../../../../tools/generate/format.ts';
import type { AnyCompiledChart } from '../../../../tools/kit/compiler/compare-with-chart.ts';
import { type GenerateResult, generateProject } from '../../../../tools/kit/compiler/generate-project.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { walkBoth } from './compared-walk.ts';
import { kiosk } from './kiosk.ts';

interface Walk {
  readonly name: string;
  readonly input?: object;
  readonly events: readonly AnyEventObject[];
}

const from = (client: string, events: readonly AnyEventObject[]) =>
  events.map((event) => ({ ...event, from: client }));

const walks: readonly Walk[] = [
  {
    name: 'server',
    input: {},
    events: ['ann', 'bob'].flatMap((client) =>
      from(client, [
        { type: 'Acquire' },
        ...[1, 2, 3].flatMap((token) => [
          { type: 'Write', token },
          { type: 'Release', token },
        ]),
      ]),
    ),
  },
  {
    name: 'client',
    events: [
      { type: 'Wanted' },
      ...from('server', [
        { type: 'Granted', token: 1 },
        { type: 'Written', token: 1 },
        { type: 'Refused', token: 1 },
      ]),
    ],
  },
  {
    name: 'turnstile',
    events: [
      { type: 'Coin', coin: 'small' },
      { type: 'Coin', coin: 'large' },
      ...['Pushed', 'Kicked'].flatMap((type) => ['ann', 'bob', 'eve'].map((by) => ({ type, by }))),
      { type: 'Emptied', keep: 1 },
    ],
  },
  {
    name: 'player',
    events: [
      ...['one', 'two'].map((song) => ({ type: 'Play', song })),
      ...['Pause', 'Louder', 'Stop', 'Broken'].map((type) => ({ type })),
    ],
  },
  {
    name: 'order',
    input: { items: 0 },
    events: [
      { type: 'Added', count: 0 },
      { type: 'Added', count: 2 },
      { type: 'Paid', amount: 0 },
      { type: 'Paid', amount: 1 },
      { type: 'Paid', amount: 2 },
      { type: 'Checked' },
      { type: 'Cancelled' },
    ],
  },
  {
    name: 'todos',
    input: {},
    events: [
      ...['', 'rest', 'work'].map((text) => ({ type: 'todo.add', text })),
      ...['1', '2'].flatMap((id) => ['todo.toggle', 'todo.edit'].map((type) => ({ type, id }))),
      { type: 'todo.save' },
      { type: 'filter', filter: 'open' },
    ],
  },
  {
    name: 'washer',
    events: ['Next', 'DoorOpened', 'DoorClosed', 'Reset'].map((type) => ({ type })),
  },
  {
    name: 'oven',
    events: [
      { type: 'Heat', degrees: 90 },
      { type: 'Heat', degrees: 180 },
      ...['Check', 'Ready', 'Off'].map((type) => ({ type })),
    ],
  },
  {
    name: 'kiosk',
    events: [
      { type: 'coin.inserted', value: 1 },
      { type: 'coin.inserted', value: 2 },
      { type: 'back' },
      { type: "ticket's taken" },
    ],
  },
  {
    name: 'editor',
    events: [
      ...['Bold', 'Plain', 'Save', 'Saved', 'Cleared'].map((type) => ({ type })),
      { type: 'Typed', text: 'a' },
    ],
  },
  {
    name: 'search',
    events: [
      { type: 'Typed', text: 'raft' },
      { type: 'Cleared' },
      { type: 'xstate.done.actor.finding', output: ['raft'] },
      { type: 'xstate.error.actor.finding', error: 'down' },
    ],
  },
];

const fixture = new SpecFixture();
const lock = join(import.meta.dirname, '../../../../tools/kit/templates/lock/spec');
let result: GenerateResult;
beforeAll(async () => {
  vi.spyOn(console, 'log').mockReturnValue();
  for (const folder of [join(import.meta.dirname, 'machines/ordinary/spec'), lock])
    cpSync(folder, join(fixture.root, 'spec'), { recursive: true });
  fixture.write({ 'spec/kiosk.machine.ts': kiosk });
  result = await generateProject(fixture.root, { check: false, stately: true });
});
afterAll(() => {
  vi.restoreAllMocks();
  fixture.remove();
});

async function load(name: string) {
  const { [name]: machine } = await fixture.load(`spec/${name}.machine.ts`);
  const { [name]: compiled } = await fixture.load(`generated/${name}.ts`);
  return { machine: machine as AnyStateMachine, compiled: compiled as AnyCompiledChart };
}

it('refuses none of the charts', () => {
  expect(result.refusals).toEqual([]);
});

/** The targets of all transitions, by state and event. */
function transitionsOf({ root, id }: AnyStateMachine) {
  const nodesIn = (node: AnyStateNode): readonly AnyStateNode[] => [
    node,
    ...Object.values(node.states)
      .filter(({ type }) => type !== 'history')
      .flatMap(nodesIn),
  ];
  return nodesIn(root).flatMap((node) =>
    [...node.transitions.values(), node.always ?? []].flat().map(({ eventType, target, reenter }) => {
      const [first] = target ?? [];
      const aim = first?.type === 'history' ? 'history' : first?.path.join('.');
      return [node.path.join('.'), eventType.replace(`.${id}`, ''), reenter, aim];
    }),
  );
}

it('prints code as a formatter would', () => {
  expect(format(result.files)).toEqual(result.files);
});

it('lists the tags of each state', async () => {
  const { playerTags } = await fixture.load('generated/player.ts');

  expect(playerTags).toEqual({ off: ['silent'], 'on.playing': [], 'on.paused': ['silent'], 'on.fading': [] });
});

it.each(['server', 'player', 'order', 'editor', 'search'])(
  'writes the chart %s for the editor of Stately',
  async (name) => {
    const { machine } = await load(name);
    const { [name]: shown } = await fixture.load(`stately/${name}.ts`);

    expect(transitionsOf(shown as AnyStateMachine)).toEqual(transitionsOf(machine));
  },
);

describe.each(walks)('the chart $name', ({ name, input, events }) => {
  it('has the same states, contexts, messages and timers as in XState, and takes every transition', async () => {
    const { machine, compiled } = await load(name);
    const taken = new Set<number>();

    const choices = fc.array(fc.nat(), { minLength: 30, maxLength: 30 });
    fc.assert(
      fc.property(choices, (walk) => {
        for (const number of walkBoth({ machine, compiled, input, events }, walk)) taken.add(number);
      }),
      { numRuns: 60, seed: 1 },
    );

    const { text } = result.files.find(({ path }) => path === `${name}.ts`) ?? { text: '' };
    const all = [...text.matchAll(/(?:took\(|took: |ignored\(state, )(\d+)/g)].map(([, number]) =>
      Number(number),
    );
    expect([...taken].sort()).toEqual([...new Set(all)].sort());
  });
});
