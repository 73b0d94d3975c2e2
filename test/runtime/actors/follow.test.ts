import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import type { Committer } from '../../../runtime/actors/committer.ts';
import { systemEnvironment } from '../../../runtime/actors/environment.ts';
import { follow } from '../../../runtime/actors/follow.ts';

const recordAt = (atMs: number) => ({ record: { etag: `${atMs}`, atMs, state: '' } });

it.each([
  ['an older report that comes after a newer one', [3, 2]],
  ['a report from before the first read', [0]],
])('a reader gets the latest record after %s', async (_, times) => {
  const steps = new EventEmitter();
  let stored = recordAt(1);
  // With a local worker, the watch starts late, so these reports are the only ones.
  const committer = {
    chart: { environment: systemEnvironment },
    steps,
    workers: [{ isRunning: () => true }],
    load: async () => stored,
  };
  const reader = follow(committer as unknown as Committer, 'm/a', undefined);
  await reader.next();

  stored = recordAt(3);
  for (const atMs of times) steps.emit('m/a', recordAt(atMs));

  expect((await reader.next()).value).toEqual(stored);
  await reader.return();
});
