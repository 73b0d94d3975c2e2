/** Locks and named jobs of clients, and of the members beside them. */

import { describe, expect, it } from 'vitest';
import { type Leadership, LockLostError, NoLeaderError } from '../../../../runtime/entry-points/client.ts';
import { ClientCluster, untilAborted } from './client-cluster.ts';

const ttlMs = 2000;

/** A job that records its runs, and ends when its signal is aborted. */
function recordedJob() {
  const runs: Leadership[] = [];
  const job = (lock: Leadership) => {
    runs.push(lock);
    return untilAborted(lock);
  };
  return { runs, job };
}

describe('a lock of a client', () => {
  it('is "taken" for other clients and for members, who get it in order with rising tokens', async () => {
    const cluster = await ClientCluster.open();
    const [first, second] = [cluster.connect('first'), cluster.connect('second')];
    const { runs, job } = recordedJob();
    void first.locks.request('invoice', job);
    await cluster.wait(100);

    const taken = await cluster.until(second.locks.request('invoice', { ifAvailable: true }, (lock) => lock));
    const ofClient = second.locks.request('invoice', ({ token }) => token);
    await cluster.wait(100);
    const ofMember = cluster.node('n2').locks.request('invoice', ({ token }) => token);
    await cluster.wait(100);
    const { held, pending } = await cluster.until(second.locks.query());
    await cluster.until(first.close());

    expect(taken).toBeNull();
    expect([...held, ...pending].map(({ clientId }) => clientId)).toEqual(['first', 'second', 'n2']);
    const tokens = [runs[0]?.token ?? 0, ...(await cluster.until(Promise.all([ofClient, ofMember])))];
    expect(tokens).toEqual([...held, ...pending].map(({ token }) => token));
  });

  it('outlives the member through which it was acquired, and so does a waiting request', async () => {
    const cluster = await ClientCluster.open();
    const holder = cluster.connect('holder');
    const { runs, job } = recordedJob();
    void holder.locks.request('invoice', { ttlMs }, job);
    await cluster.wait(100);
    void cluster.connect('waiter').locks.request('invoice', { ttlMs }, job);
    await cluster.wait(100);

    await cluster.kill('n1');
    await cluster.wait(2 * ttlMs);
    expect(runs.map(({ isHeld }) => isHeld())).toEqual([true]);
    await cluster.until(holder.close());
    await cluster.wait(100);

    expect(runs).toHaveLength(2);
  });

  it('is "lost" by a client that is cut off, before another client gets it', async () => {
    const cluster = await ClientCluster.open();
    const { runs, job } = recordedJob();
    const holding = cluster.connect('holder').locks.request('invoice', { ttlMs }, job);
    const outcome = holding.catch((error: unknown) => error);
    await cluster.wait(100);

    cluster.isHeld = ({ client }) => client === 'holder';
    const waiting = cluster.connect('waiter').locks.request('invoice', () => runs[0]?.isHeld());

    expect(await cluster.until(waiting)).toBe(false);
    expect(await cluster.until(outcome)).toBeInstanceOf(LockLostError);
  });

  it.each(['before it is requested', 'while it is awaited'])(
    'is "unreachable" if the majority fails %s',
    async (when) => {
      const cluster = await ClientCluster.open();
      const client = cluster.connect();
      void cluster
        .node('n3')
        .locks.request('invoice', untilAborted)
        .catch(() => undefined);
      await cluster.wait(100);
      const request = () => client.locks.request('invoice', () => 'granted');
      const early = when === 'while it is awaited' ? request() : null;
      await cluster.wait(100);

      await cluster.kill('n1');
      await cluster.kill('n2');
      await cluster.wait(1000);

      await expect(cluster.until(early ?? request())).rejects.toBeInstanceOf(NoLeaderError);
    },
  );
});

describe('a named job', () => {
  it('runs in one process at a time, moves when that is cut off, and returns to it later', async () => {
    const cluster = await ClientCluster.open();
    const [ofClient, ofMember] = [recordedJob(), recordedJob()];
    const client = cluster.connect();
    const leading = client.whileLeading(ofClient.job, { name: 'billing', ttlMs });
    await cluster.wait(100);
    const onFollower = cluster.node('n3').whileLeading(ofMember.job, { name: 'billing', ttlMs });
    await cluster.wait(100);
    expect([ofClient.runs.length, ofMember.runs.length]).toEqual([1, 0]);

    // Longer than a request waits for a leader, so the job must outlast that error too.
    cluster.isHeld = () => true;
    await cluster.wait(8000);
    expect([ofClient.runs[0]?.signal.aborted, ofMember.runs.length]).toEqual([true, 1]);
    cluster.isHeld = () => false;
    await cluster.until(cluster.node('n3').close());
    await cluster.wait(ttlMs);

    expect(await onFollower).toBeUndefined();
    expect(ofClient.runs[1]?.token).toBeGreaterThan(ofMember.runs[0]?.token ?? Number.NaN);
    await cluster.until(client.close());
    expect(await cluster.until(leading)).toBeUndefined();
  });

  it('rejects if its node stops itself', async () => {
    const cluster = await ClientCluster.open();
    const leading = cluster.node('n2').whileLeading(untilAborted, { name: 'billing' });
    await cluster.wait(100);

    cluster.node('n2').stopWith(new NoLeaderError('A fatal error.'));

    await expect(cluster.until(leading)).rejects.toThrow('has stopped itself');
  });

  it('is refused without options', async () => {
    const client = (await ClientCluster.open()).connect();

    await expect(client.whileLeading(() => {}, undefined as never)).rejects.toThrow('without a name');
  });
});

describe('a client that has not reached a member yet', () => {
  async function requestAt(electionTimeoutMs: number, options: object) {
    const cluster = await ClientCluster.open({}, { timers: { electionTimeoutMs, heartbeatIntervalMs: 20 } });
    return cluster.until(cluster.connect().locks.request('invoice', options, () => 'granted'));
  }

  it('accepts the TTLs that the members accept, and no others', async () => {
    expect(await requestAt(200, { ttlMs: 600 })).toBe('granted');
    await expect(requestAt(1000, { ttlMs })).rejects.toThrow(/ttlMs.* 3,?000/);
  });

  it('rejects other invalid arguments, and an aborted request, without waiting', async () => {
    const cluster = await ClientCluster.open();
    cluster.isHeld = () => true;
    const { locks } = cluster.connect();
    const stop = new AbortController();
    const request = locks.request('invoice', { signal: stop.signal }, () => {});

    stop.abort('why');

    await expect(request).rejects.toBe('why');
    await expect(locks.request('', () => {})).rejects.toThrow('a name must be');
  });
});
