/** A member that was added later has an id in the traces, but a name on the page. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it, onTestFinished } from 'vitest';
import { requestFault } from '../../../tools/inspect/controls/server-requests.ts';
import { connectToTrace } from '../../../tools/inspect/serve/trace-connection.ts';

const ID = '765aae86292ea276';
const life = { kind: 'life', server: 'n1' };
const step = { kind: 'step', server: 'n1', orders: [['send', ID]] };

it('reads names, and sends ids', async () => {
  const requests: unknown[] = [];
  const server = createServer(async (request, response) => {
    const body = (await request.toArray()).join('');
    if (request.url === '/faults') requests.push(JSON.parse(body));
    const members = [{ ID: String(BigInt(`0x${ID}`)), name: 'n4' }];
    const isTrace = request.url?.startsWith('/trace') === true;
    response.end(
      isTrace ? `${JSON.stringify(life)}\n${JSON.stringify(step)}\n` : JSON.stringify({ members }),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const { batches, ids } = await connectToTrace({ endpoint }, new AbortController().signal);
  const lines: unknown[] = [];
  for await (const batch of batches) lines.push(...batch);
  await requestFault({ name: 'n1', endpoint, ids }, { order: 'transfer', to: 'n4' });

  expect(lines).toEqual([life, { ...step, orders: [['send', 'n4']] }]);
  expect(requests).toEqual([{ order: 'transfer', to: ID }]);
});

it('keeps the stream open if garbage is collected while it waits for the names', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const server = createServer(({ url }, response) => {
    if (url?.startsWith('/trace')) return void response.write('{"kind":"gap","step":5}\n');
    collect();
    setImmediate(() => response.end('{}'));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const { firstStep } = await connectToTrace({ endpoint }, new AbortController().signal);

  expect(firstStep).toBe(5);
});

it('keeps calling a member by its id if it gets a name while the cluster is watched', async () => {
  const members = [{ ID: String(BigInt(`0x${ID}`)), name: '' }];
  const server = createServer(({ url }, response) => {
    response.end(`${JSON.stringify(url?.startsWith('/trace') ? step : { members })}\n`);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const watched = { endpoint, names: { members: null } };
  await connectToTrace(watched, new AbortController().signal);

  for (const member of members) member.name = 'n4';
  const { batches } = await connectToTrace(watched, new AbortController().signal);

  const lines: unknown[] = [];
  for await (const batch of batches) lines.push(...batch);
  expect(lines).toEqual([step]);
});
