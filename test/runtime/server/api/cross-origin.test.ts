/** CORS: which web pages may call the server. */
import { expect, it } from 'vitest';
import { base64, post, serve } from './served.ts';

const page = 'http://page.example:8080';

async function allowedOrigin(url: string, init: RequestInit = {}): Promise<[number, string | null]> {
  const response = await fetch(url, { headers: { origin: page }, ...init });
  await response.arrayBuffer();
  return [response.status, response.headers.get('access-control-allow-origin')];
}

it.each(['/v3/kv/range', '/health', '/nope'])(
  'with *, any origin may send a preflight request for %s and read the response, as in etcd',
  async (path) => {
    const { url } = await serve({ corsOrigins: ['*'] });

    expect(await allowedOrigin(url + path, { method: 'OPTIONS' })).toEqual([200, '*']);
    expect((await allowedOrigin(url + path))[1]).toBe('*');
  },
);

it('only the listed origins may read responses', async () => {
  const listed = await serve({ corsOrigins: ['http://other:1', page] });
  const others = await serve({ corsOrigins: ['http://other:1'] });

  expect(await allowedOrigin(`${listed.url}/version`)).toEqual([200, page]);
  expect(await allowedOrigin(`${others.url}/version`)).toEqual([403, null]);
});

it.each(['/faults', '/trace'])('no origin may read %s, which etcd does not have', async (path) => {
  const { url } = await serve({ corsOrigins: ['*'] });

  expect((await allowedOrigin(url + path))[1]).toBeNull();
  expect((await allowedOrigin(url + path, { method: 'OPTIONS' }))[1]).toBeNull();
});

it('with *, a page that has taken the name of the server still gets no trace', async () => {
  const { url } = await serve({ corsOrigins: ['*'], trace: { watch: (sink) => void sink.end() } });

  const response = await fetch(`${url}/trace`, { method: 'POST', headers: { origin: url } });

  expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('Origin header')]);
});

it.each([
  ['by default', {}],
  ['if other origins are listed', { corsOrigins: ['http://other:1'] }],
])('a web page cannot write %s, even under the name of the server', async (_, options) => {
  const { url } = await serve(options);
  const body = JSON.stringify({ key: base64('k'), value: base64('v') });

  for (const origin of [page, 'null', url])
    for (const path of ['/v3/kv/put', '/etcdserverpb.KV/Put', '/upgrade']) {
      const response = await fetch(url + path, { method: 'POST', headers: { origin }, body });
      expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('--cors')]);
    }

  expect(await post(`${url}/v3/kv/range`, { key: base64('k') })).toEqual([
    200,
    expect.not.stringContaining('kvs'),
  ]);
});
