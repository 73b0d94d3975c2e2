/** The running server responds as the model checker expects, along a shortest path to each transition. */

import { expect, test, vi } from 'vitest';
import { paths } from '../../../checker/index.ts';
import { createActor } from '../generated/actor.ts';
import { server } from '../generated/server.ts';
import locks from '../system.ts';

vi.useFakeTimers();

test.each(paths(locks, 'server'))('$title', ({ steps }) => {
  const responses: unknown[] = [];
  const actor = createActor(server, { input: {} });
  actor.on('*', (response) => responses.push(response));
  actor.start();

  for (const { event, waitMs, emits } of steps) {
    if (event === null) vi.advanceTimersByTime(waitMs);
    else actor.send(event);

    expect(responses.splice(0)).toEqual(emits);
  }
});
