import { expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { openActors } from '../../runtime/entry-points/actors.ts';
import { startCluster } from './opened-actors.ts';

it('the default warning of a worker escapes the id and the message of the error', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const entry = () => Promise.reject(new Error('to \u001b[2J\nforged'));
  const cluster = await startCluster();
  const actors = openActors(cluster.node('n1'), createMachine({ id: 'mail', entry }));
  const worker = actors.work();
  onTestFinished(() => worker.close({ timeoutMs: 0 }));

  await actors.start('a\u202e');

  await expect.poll(() => warn.mock.calls.length).toBeGreaterThan(0);
  const [, id, report] = warn.mock.calls[0] ?? [];
  expect([id, report.split('\n')[0]]).toEqual(['mail/a\\u202e', 'Error: to \\u001b[2J\\nforged']);
});
