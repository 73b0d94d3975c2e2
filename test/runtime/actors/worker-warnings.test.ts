import { expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { startCluster } from './opened-actors.ts';

it.each([
  ['its message', new Error('to \u001b[2J\nforged'), 'Error: to \\u001b[2J\n  | forged'],
  [
    'that of its cause',
    new Error('It failed.', { cause: new Error('to\nforged') }),
    'Error: to\n  |   forged',
  ],
  ['an object without a prototype', Object.assign(Object.create(null), { to: '\n' }), "to: '\\n'"],
])('the default warning of a worker escapes the id, and of the error %s', async (_, error, shown) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const entry = () => Promise.reject(error);
  const cluster = await startCluster();
  const actors = openActors(cluster.node('n1'), createMachine({ id: 'mail', entry }));
  const worker = actors.work();
  onTestFinished(() => worker.close({ timeoutMs: 0 }));

  await actors.start('a\u202e');

  await expect.poll(() => warn.mock.calls.length).toBeGreaterThan(0);
  const [, id, report] = warn.mock.calls[0] ?? [];
  expect([id, report]).toEqual(['mail/a\\u202e', expect.stringContaining(shown)]);
});
