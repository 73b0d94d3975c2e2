import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { UNKNOWN } from '../../../../tools/judge/operation.ts';
import { Clients } from '../../../../tools/verification/torture/clients.ts';
import { eventually, HUNG_MS } from '../../../product/server/eventually.ts';
import { type Failure, FakeGateway } from './fake-gateway.ts';

let gateway: FakeGateway;

beforeEach(async () => {
  gateway = await FakeGateway.open();
});

function clientsWith(staleShare: number, endpoint = gateway.endpoint): Clients {
  const options = { seed: 1, count: 4, endpoints: [endpoint], timeoutMs: HUNG_MS, maxThinkMs: 1, staleShare };
  const clients = new Clients(options);
  onTestFinished(() => clients.gateway.close());
  return clients;
}

/** Runs the clients until this many calls have succeeded. */
async function load(clients: Clients, count: number): Promise<void> {
  clients.start();
  await eventually(`${count} calls are acknowledged`, () => clients.counts.ok >= count);
  await clients.stop();
}

const verdictOf = (clients: Clients) => clients.history.judge(HUNG_MS).verdict;

describe('the history of the clients', () => {
  it('has puts, gets and deletes, and is linearizable if every response is correct', async () => {
    const clients = clientsWith(0);

    await load(clients, 400);

    expect(verdictOf(clients)).toBe('ok');
    expect(new Set(clients.history.calls.map(({ input }) => input.op))).toEqual(
      new Set(['put', 'get', 'delete']),
    );
  });

  it('is not linearizable if some gets return stale values', async () => {
    const clients = clientsWith(0.1);

    await load(clients, 400);

    expect(verdictOf(clients)).toBe('illegal');
  });

  const outcomes: readonly (readonly [Failure, string])[] = [
    ['no leader', 'refused'],
    ['timeout', 'unknown'],
    ['closed connection', 'unknown'],
  ];

  it.each(outcomes)('after a failed put (%s): its outcome is %s', async (failure, outcome) => {
    const clients = clientsWith(0);
    gateway.failure = failure;

    expect(await clients.putAt(gateway.endpoint, 'key')).toBe(outcome);

    const open = clients.history.calls.filter(({ output }) => output === UNKNOWN);
    expect(open.map((call) => call.return)).toEqual(outcome === 'unknown' ? [null] : []);
    expect(clients.history.calls).toEqual(open);
  });

  it('does not contain a put to a server that accepts no connection: it is refused', async () => {
    const clients = clientsWith(0);
    const endpoint = `http://127.0.0.1:${await freePortRun(1)}`;

    expect(await clients.putAt(endpoint, 'key')).toBe('refused');
    expect(clients.history.calls).toEqual([]);
  });
});
