/** Access to `/faults`, and its requests. */

import { request } from 'node:http';
import { describe, expect, it } from 'vitest';
import { InvalidOptionsError } from '../../../../runtime/base/errors.ts';
import type { FaultRequest } from '../../../../runtime/node/base/faults.ts';
import { post, serve } from './served.ts';

/** A server that allows fault injection, and the requests that it received. */
async function disturbed() {
  const orders: FaultRequest[] = [];
  const obey = async (order: FaultRequest) => {
    if (order.order === 'snapshot') throw new InvalidOptionsError('Cannot make the log shorter.');
    orders.push(order);
  };
  return { orders, ...(await serve({ faults: { obey }, corsOrigins: ['*'] })) };
}

function statusFrom(url: string, headers: Readonly<Record<string, string>>): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(`${url}/faults`, { method: 'POST', headers }, (response) => {
      response.resume();
      resolve(response.statusCode);
    })
      .on('error', reject)
      .end('{"order":"elect"}');
  });
}

describe('/faults', () => {
  it('rejects every request unless --allow-faults is set, and names the flag', async () => {
    const { url } = await serve();

    const [status, text] = await post(`${url}/faults`, { order: 'elect' });

    expect(status).toBe(403);
    expect(text).toContain('started without --allow-faults. Start it with that flag.');
  });

  it('injects the requested fault', async () => {
    const { url, orders } = await disturbed();
    const given = [
      { order: 'elect' },
      { order: 'transfer', to: 'n2' },
      { order: 'cut', to: ['n2'], from: [] },
    ];

    for (const order of given) expect(await post(`${url}/faults`, order)).toEqual([200, '{}']);

    expect(orders).toEqual(given);
  });

  it.each([
    [{ order: 'explode' }, 'cannot inject a fault: '],
    ['no JSON', 'cannot inject a fault: '],
    [{ order: 'snapshot' }, 'Cannot make the log shorter.'],
  ])('gives the reason for rejecting %j', async (order, words) => {
    const { url } = await disturbed();

    const [status, text] = await post(`${url}/faults`, order);

    expect(status).toBe(400);
    expect(text).toContain(words);
  });

  it.each([
    [{ origin: 'https://elsewhere.example' }, 403],
    [{ host: 'rebound.example' }, 403],
    [{ host: '127.0.0.1.example' }, 403],
    [{ host: '127.0.0.2:2379' }, 200],
    [{ origin: 'null' }, 403],
    [{ origin: 'http://localhost:2390' }, 200],
    [{}, 200],
  ] as const)('responds to a request with %j with status %i', async (headers, status) => {
    const { url, orders } = await disturbed();

    expect(await statusFrom(url, headers)).toBe(status);

    expect(orders).toHaveLength(status === 200 ? 1 : 0);
  });
});
