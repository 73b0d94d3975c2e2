import { describe, expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { outlineOf, type StateOutline } from '../../../tools/inspect/protocol/machine-outline.ts';
import { chartDefinitions } from '../../../tools/inspect/protocol/raft-messages.ts';
import { candidatesIn } from '../../../tools/inspect/why/program-step.ts';

function find(state: StateOutline, path: string): StateOutline | undefined {
  return state.path === path
    ? state
    : state.children.map((child) => find(child, path)).find((one) => one !== undefined);
}

const player = {
  id: 'player',
  initial: 'idle',
  invoke: {
    src: 'loadList',
    onDone: '.playing',
    onError: { target: '.idle', actions: { type: 'complain' } },
  },
  states: {
    idle: { on: { PLAY: 'playing' }, description: 'Silence.' },
    playing: {
      type: 'parallel',
      entry: ['open', { type: 'begin' }],
      exit: 'close',
      after: { 1000: { guard: { type: 'isOver' }, target: 'done' } },
      always: [{ guard: 'isBroken', target: ['idle', 'done'] }],
      states: { sound: {}, picture: { initial: { target: 'dark' }, states: { dark: {}, light: {} } } },
      onDone: 'done',
    },
    done: { type: 'final' },
  },
};

describe('the outline of a machine', () => {
  test('has nested states and a text for every transition', () => {
    const outline = outlineOf(JSON.stringify(player)) as StateOutline;

    expect(outline).toMatchObject({ name: 'player', kind: 'compound', path: '' });
    expect(outline.transitions.map(({ on, target, actions }) => `${on} ${target} ${actions}`.trim())).toEqual(
      ['done of loadList .playing', 'error of loadList .idle complain'],
    );
    expect(find(outline, 'idle')).toMatchObject({
      isInitial: true,
      kind: 'atomic',
      description: 'Silence.',
      transitions: [{ on: 'PLAY', target: 'playing' }],
    });
    expect(find(outline, 'playing')).toMatchObject({
      kind: 'parallel',
      entry: 'open, begin',
      exit: 'close',
      transitions: [
        { on: 'after 1000', guard: 'isOver', target: 'done' },
        { on: 'always', guard: 'isBroken', target: 'idle, done' },
        { on: 'done', target: 'done' },
      ],
    });
    expect(find(outline, 'playing.picture.dark')).toMatchObject({ isInitial: true });
    expect(find(outline, 'done')?.kind).toBe('final');
  });

  test('does not name a function after its field, or after the operator that combines guards', () => {
    const inline = { guard: { type: 'and' }, actions: { type: 'actions' } };

    const outline = outlineOf(JSON.stringify({ id: 'door', on: { OPEN: inline } })) as StateOutline;

    expect(outline.transitions).toMatchObject([{ guard: 'several guards', actions: 'an action' }]);
  });

  test('names the events of a state as XState does if its parent has an id', () => {
    const b = { after: { 20: 'c' } };
    const config = {
      id: 'ids',
      initial: 'a',
      states: { a: { id: 'own', initial: 'b', states: { b, c: {} } } },
    };

    const outline = outlineOf(JSON.stringify(config)) as StateOutline;

    const events = createMachine(config).getStateNodeById('ids.a.b').ownEvents;
    expect(find(outline, 'a.b')?.transitions.map(({ event }) => event)).toEqual(events);
  });

  test("does not tell whether a step without a change took a parent's transition, or a child forbade it", () => {
    const config = {
      initial: 'a',
      on: { LOG: { actions: 'track' } },
      states: { a: { on: { LOG: undefined } } },
    };
    const outline = outlineOf(JSON.stringify(config)) as StateOutline;
    const step = { before: 'a', event: 'LOG', after: 'a', taken: null };

    const outcomes = [false, true].map((hasNewContext) => candidatesIn(outline, { ...step, hasNewContext }));

    expect(outcomes).toMatchObject([[{ outcome: 'unknown' }], [{ outcome: 'taken', isCertain: true }]]);
  });

  test('contains the chart of a server', () => {
    const outline = outlineOf(chartDefinitions().server) as StateOutline;

    const hearing = find(outline, 'follower.hearing');
    expect(hearing?.transitions).toContainEqual(
      expect.objectContaining({ on: 'RequestVoteRequest', guard: 'termIsNewer && !mayDisruptLeader' }),
    );
  });

  test.each(['', 'no json', '7', 'null', '[]'])('of what is no machine there is none: %j', (text) => {
    expect(outlineOf(text)).toBeNull();
  });
});
