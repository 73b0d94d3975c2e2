/** `npm run test:model -- -t NAME`, and `--watch`: path tests without an exploration of the graphs. */

import { expect, test } from 'vitest';
import { server } from '../../../../tools/paths/machines.ts';
import {
  generatedServer,
  serverLockstep,
  serverTransitions,
} from '../../../../tools/paths/server/server-model.ts';
import { type Hint, hints, shortcutTo } from '../../../../tools/paths/server/shortcut.ts';
import { PathTests } from '../../../../tools/paths/transition-paths.ts';
import { keysTaken, type Transition } from '../../../../tools/paths/transitions.ts';

const [granting, refusing] = serverTransitions.filter(({ name }) =>
  name.startsWith('follower RequestVoteRequest'),
) as [Transition, Transition];

test.each([
  ['a vote', granting],
  [
    'a transition that needs many similar steps',
    serverTransitions.find(({ guard }) => guard === 'isRemoved'),
  ],
  ['a transition of the progress chart', serverTransitions.find(({ child }) => child !== '')],
])('the path test of %s explores no whole graph', (_, transition) => {
  const paths = new PathTests(server);

  paths.run(transition as Transition);

  expect([...paths.survey.edgeCounts.keys()]).toEqual([]);
});

test('a hint that leads to another transition is replaced', () => {
  shortcutTo(refusing);
  hints.set(granting.name, hints.get(refusing.name) as Hint);

  const path = shortcutTo(granting);

  expect(keysTaken(path?.state.trace ?? [])).toContain(granting.key);
});

test('a single path test fails if the generated code forgets a vote', () => {
  const lockstep = serverLockstep({
    ...generatedServer,
    step(live, event, effects) {
      generatedServer.step(live, event, effects);
      live.votedFor = null;
    },
  });

  expect(() => new PathTests({ ...server, lockstep }).run(granting)).toThrow(/^state.votedFor/);
});

test('the test of a transition fails if no path takes it', () => {
  const paths = new PathTests({ ...server, graphs: [], fallbacks: [], shortcutTo: () => undefined });

  expect(() => paths.run(granting)).toThrow(/^No path takes follower RequestVoteRequest/);
});
