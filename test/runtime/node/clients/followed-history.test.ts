/** A client stays with one history, unless a restored or forced one takes its place. */

import { describe, expect, it } from 'vitest';
import { OtherHistoryError, openMap } from '../../../../runtime/entry-points/client.ts';
import { type History, NO_ID } from '../../../../runtime/node/cluster/history.ts';
import { ClientCluster, collect, historyOf, untilAborted } from './client-cluster.ts';

const MEMBERS = ['n1', 'n2', 'n3'];
const advertise = (id: string) => id;

const successor = (origin: History['origin']): History => ({
  ...historyOf('next'),
  origin,
  beganMs: 1000,
  ancestors: [{ id: 'test', term: 1, index: 1, atMs: 0 }],
});

async function withClient() {
  const cluster = await ClientCluster.open({ advertise });
  const client = cluster.connect();
  const prices = openMap<number>(client, 'prices');
  await cluster.until(prices.set('pear', 1));
  return { cluster, client, prices };
}

/** Only these members respond from now on, and with this history. */
function replace(cluster: ClientCluster, ids: readonly string[], history: History): void {
  for (const port of cluster.ports.values()) port.close();
  cluster.ports.clear();
  for (const id of ids) cluster.openPort(id, { history, advertise });
}

describe('a running client', () => {
  it.each([
    ['a restore at most of its addresses', successor('restored'), ['n1', 'n2']],
    ['a forced cluster at one of them', successor('forced'), ['n1']],
  ])('follows %s, and never goes back', async (_, history, ids) => {
    const { cluster, prices } = await withClient();

    replace(cluster, ids, history);
    expect(await cluster.until(prices.get('pear'))).toBe(1);

    replace(cluster, MEMBERS, historyOf('test'));
    await expect(cluster.until(prices.get('pear'))).rejects.toBeInstanceOf(OtherHistoryError);
  });

  it('follows a second restore of the same file, but does not return to the first', async () => {
    const { cluster, prices } = await withClient();
    const [first, second] = [successor('restored'), { ...successor('restored'), id: 'again', beganMs: 2000 }];

    for (const history of [first, second]) {
      replace(cluster, MEMBERS, history);
      expect(await cluster.until(prices.get('pear'))).toBe(1);
    }

    replace(cluster, MEMBERS, first);
    await expect(cluster.until(prices.get('pear'))).rejects.toBeInstanceOf(OtherHistoryError);
  });

  it.each([
    ['a new cluster', historyOf('next'), MEMBERS],
    ['a restore of another cluster', { ...successor('restored'), ancestors: [] }, MEMBERS],
    ['a drill on one of its machines', successor('restored'), ['n1']],
  ])('does not move to %s, and says what to do', async (_, history, ids) => {
    const { cluster, prices } = await withClient();

    replace(cluster, ids, history);

    await expect(cluster.until(prices.get('pear'))).rejects.toMatchObject({
      name: 'OtherHistoryError',
      message: expect.stringMatching(/n1: it has the history "next".* restart this program/),
    });
  });

  it('ends its watches, jobs and waiting locks, even if most endpoints are down', async () => {
    const { cluster, client, prices } = await withClient();
    const watch = collect(prices.watch());
    const jobs = [1, 2].map(() => client.whileLeading(untilAborted, { name: 'billing' }));
    const ended = Promise.allSettled([watch.ended, ...jobs]);
    await cluster.wait(200);

    replace(cluster, ['n1'], historyOf('next'));

    const failure = { status: 'rejected', reason: expect.any(OtherHistoryError) };
    expect(await cluster.until(ended)).toEqual([failure, failure, failure]);
  });

  it('returns to its cluster after an outage in which it has met a drill', async () => {
    const { cluster, prices } = await withClient();
    replace(cluster, ['n1'], successor('restored'));
    await expect(cluster.until(prices.get('pear'))).rejects.toBeInstanceOf(OtherHistoryError);

    cluster.openPort('n2', {});
    await cluster.wait(1500);

    expect(await cluster.until(prices.get('pear'))).toBe(1);
  });

  it('is not disturbed by another history while its own has a leader', async () => {
    const { cluster, prices } = await withClient();
    const watch = collect(prices.watch());

    cluster.openPort('n1', { history: historyOf('stray') });
    await cluster.wait(6000);
    await cluster.until(prices.set('pear', 2));

    expect(watch.items.at(-1)).toEqual({ key: 'pear', value: 2 });
  });
});

describe('a new client', () => {
  it('refuses endpoints of two histories for good, even if the second responds later', async () => {
    const cluster = await ClientCluster.open();
    cluster.openPort('n3', { history: successor('restored') });
    cluster.isHeld = ({ member }) => member === 'n3';
    const client = cluster.connect();
    const prices = openMap<number>(client, 'prices');
    const calls = Promise.allSettled([prices.set('pear', 1), collect(prices.watch()).ended]);

    await cluster.wait(300);
    cluster.isHeld = () => false;

    const message = expect.stringMatching(/n1 has the history "test".* n3 has the history "next"/);
    const reason = expect.objectContaining({ name: 'InvalidOptionsError', message });
    expect(await cluster.until(calls)).toMatchObject([{ reason }, { reason }]);
    await cluster.kill('n3');
    await expect(cluster.until(client.whileLeading(() => 1, { name: 'job' }))).rejects.toEqual(reason);
    await cluster.until(client.close());
  });

  it('does not wait long for a silent endpoint', async () => {
    const cluster = await ClientCluster.open();
    cluster.isHeld = ({ member }) => member === 'n3';

    const prices = openMap(cluster.connect('a', { requestTimeoutMs: 1000 }), 'prices');

    expect(await cluster.until(prices.get('pear'))).toBeUndefined();
  });

  it('waits for the id of a new cluster, so that it can recognize that later', async () => {
    const cluster = await ClientCluster.open({ history: 'awaited' });
    const prices = openMap(cluster.connect(), 'prices');
    const setting = prices.set('pear', 1);
    await cluster.wait(1000);

    for (const id of MEMBERS) cluster.openPort(id, {});

    await cluster.until(setting);
    expect(await cluster.until(prices.get('pear'))).toBe(1);
  });
});

it('a client of a cluster without an id stays with it through its upgrade, and takes no other', async () => {
  const cluster = await ClientCluster.open({ history: null });
  const prices = openMap(cluster.connect(), 'prices');
  await cluster.until(prices.set('pear', 1));
  const upgraded = { ...historyOf('named'), ancestors: [{ id: NO_ID, term: 1, index: 1, atMs: 0 }] };

  for (const id of MEMBERS) cluster.openPort(id, { history: historyOf('empty') });
  await expect(cluster.until(prices.get('pear'))).rejects.toBeInstanceOf(OtherHistoryError);
  for (const id of MEMBERS) cluster.openPort(id, { history: upgraded });
  await cluster.wait(1500);

  expect(await cluster.until(prices.get('pear'))).toBe(1);
});
