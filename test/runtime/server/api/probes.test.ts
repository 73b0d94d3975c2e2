/** The health endpoints for load balancers and Kubernetes behave as in etcd. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { NodeStoppedError, NoLeaderError } from '../../../../runtime/base/errors.ts';
import { healthRead } from '../../../../runtime/server/backend/health-read.ts';
import { memberOf, n1 } from './fake-node.ts';
import { type Served, serve } from './served.ts';

let served: Served;
beforeEach(async () => {
  served = await serve();
});

async function page(path: string): Promise<[number, string]> {
  const response = await fetch(served.url + path);
  return [response.status, await response.text()];
}

it.each(['/livez', '/readyz', '/livez/serializable_read', '/readyz/linearizable_read'])(
  '%s of a healthy server returns ok',
  async (path) => {
    expect(await page(path)).toEqual([200, 'ok\n']);
  },
);

it('lists the checks on request, without the excluded ones', async () => {
  expect(await page('/livez?verbose')).toEqual([200, '[+]serializable_read ok\nok\n']);
  expect(await page('/readyz?verbose&exclude=data_corruption&exclude=non_learner')).toEqual([
    200,
    '[+]serializable_read ok\n[+]linearizable_read ok\nok\n',
  ]);
});

it('a server that gets no response from the cluster is live but not ready, and says why', async () => {
  served.node.failure = new NoLeaderError('No leader is known.');

  expect(await page('/livez')).toEqual([200, 'ok\n']);
  const [status, text] = await page('/readyz');
  expect([status, text.split('\n')]).toEqual([
    503,
    [
      '[+]data_corruption ok',
      '[+]serializable_read ok',
      '[-]linearizable_read failed: No leader is known.',
      '[+]non_learner ok',
      '',
      '',
    ],
  ]);
});

it('a server that has stopped itself is not live', async () => {
  vi.spyOn(served.node, 'status').mockImplementation(() => {
    throw new NodeStoppedError('It has stopped.');
  });

  expect(await page('/livez')).toEqual([503, '[-]serializable_read failed: It has stopped.\n\n']);
  expect((await page('/health?serializable=true'))[0]).toBe(503);
});

it('a server with a full disk is live but not ready, and reports it in its status and metrics', async () => {
  served.node.diskIsFull = true;

  const reason = 'the disk of this server is full, so it rejects puts. Free some space';
  expect(await page('/livez')).toEqual([200, 'ok\n']);
  expect(await page('/readyz/disk_space')).toEqual([503, `[-]disk_space failed: ${reason}\n\n`]);
  expect(await page('/readyz')).toEqual([503, expect.stringContaining(`[-]disk_space failed: ${reason}\n`)]);
  expect((await page('/metrics'))[1]).toContain('\nraftchart_disk_full 1\n');
  const status = await fetch(`${served.url}/v3/maintenance/status`, { method: 'POST', body: '{}' });
  expect(await status.json()).toMatchObject({ errors: ['raftchart: the disk of this server is full'] });

  served.node.diskIsFull = false;
  expect(await page('/readyz/disk_space')).toEqual([200, 'ok\n']);
  expect((await page('/metrics'))[1]).toContain('\nraftchart_disk_full 0\n');
});

it('a server that is still applying its log is live but not ready, even if a read succeeds', async () => {
  served.node.isBehind = true;

  expect(await page('/livez')).toEqual([200, 'ok\n']);
  expect(await page('/readyz')).toEqual([
    503,
    expect.stringContaining('[-]linearizable_read failed: this server is still applying its log'),
  ]);
});

it('a full disk fails no other check than its own', async () => {
  served.node.diskIsFull = true;

  expect(await page('/readyz?exclude=disk_space')).toEqual([200, 'ok\n']);
});

it('a learner is not ready', async () => {
  served.node.members = [memberOf(n1, 'n1', { isLearner: true })];

  expect(await page('/readyz/non_learner')).toEqual([
    503,
    '[-]non_learner failed: not supported for learner\n\n',
  ]);
});

it.each(['/livez/linearizable_read', '/livez/', '/readyz/constructor', '/constructor'])(
  'there is no endpoint %s',
  async (path) => {
    expect((await page(path))[0]).toBe(404);
  },
);

it.each(['/health', '/version', '/livez', '/readyz'])('%s accepts only GET', async (path) => {
  const response = await fetch(served.url + path, { method: 'POST' });

  expect([response.status, response.headers.get('allow')]).toEqual([405, 'GET']);
});

it('the health check waits up to 7 seconds, as in etcd, because an election may be in progress', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  let outcome = 'waits';
  served.node.gate = new Promise(() => {});
  const read = healthRead(served.node).catch(({ message }) => {
    outcome = message;
  });

  await vi.advanceTimersByTimeAsync(6999);
  expect(outcome).toBe('waits');
  await vi.advanceTimersByTimeAsync(1);

  await read;
  expect(outcome).toBe('context deadline exceeded');
});
