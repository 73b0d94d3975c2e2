/** CORS: which origins may read the server's responses. */
import { expect, it } from 'vitest';
import { serve } from './served.ts';

const page = 'http://page.example:8080';

async function allowedOrigin(url: string, init: RequestInit = {}): Promise<[number, string | null]> {
  const response = await fetch(url, { headers: { origin: page }, ...init });
  await response.arrayBuffer();
  return [response.status, response.headers.get('access-control-allow-origin')];
}

it.each(['/v3/kv/range', '/health', '/nope'])(
  'any origin may send a preflight request for %s and read the response, as in etcd',
  async (path) => {
    const { url } = await serve();

    expect(await allowedOrigin(url + path, { method: 'OPTIONS' })).toEqual([200, '*']);
    expect((await allowedOrigin(url + path))[1]).toBe('*');
  },
);

it('only the listed origins may read responses', async () => {
  const listed = await serve({ corsOrigins: ['http://other:1', page] });
  const others = await serve({ corsOrigins: ['http://other:1'] });

  expect(await allowedOrigin(`${listed.url}/version`)).toEqual([200, page]);
  expect(await allowedOrigin(`${others.url}/version`)).toEqual([200, null]);
});

it.each(['/faults', '/trace'])('no origin may read %s, which etcd does not have', async (path) => {
  const { url } = await serve();

  expect((await allowedOrigin(url + path))[1]).toBeNull();
  expect((await allowedOrigin(url + path, { method: 'OPTIONS' }))[1]).toBeNull();
});
