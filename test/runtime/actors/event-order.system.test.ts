/** The simulator's mode `--actors` checks the same on hosts. */

import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { Deployment } from '../contracts/access-paths.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

const MAX_OPEN_CALLS = 20;

const counter = createMachine({
  id: 'counter',
  context: { count: 0 },
  on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});

it.each(['follower', 'client'] as const)(
  'the events of a %s keep their order while the leader changes',
  async (path) => {
    const deployment = await Deployment.open(path, onTestFinished);
    const counters = openActors(deployment.process, counter);
    await counters.start('a');
    const counts: Promise<number>[] = [];

    for (const id of ['n3', 'n1', 'n2']) {
      const leading = deployment.lead(id).then(() => true);
      do {
        counts.push(counters.send('a', { type: 'add' }).then(({ context }) => context.count));
        await counts.at(-MAX_OPEN_CALLS);
      } while (!(await Promise.race([leading, setImmediate(false)])));
    }

    expect(await Promise.all(counts)).toEqual(counts.map((_, index) => index + 1));
  },
);
