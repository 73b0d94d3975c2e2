/** Streaming requests to the JSON gateway. */
import { once } from 'node:events';
import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { createInterface } from 'node:readline';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { base64, post, type Served, serve } from './served.ts';

let served: Served;
beforeEach(async () => {
  served = await serve();
  for (const ID of [7, 8]) await post(`${served.url}/v3/lease/grant`, { ID, TTL: 60 });
});

/** Begins a request whose body follows later. */
function begin(path: string): ClientRequest {
  const call = request(served.url + path, { method: 'POST' });
  onTestFinished(() => void call.destroy());
  return call;
}

/** Returns the results of a streamed response, one at a time. */
async function resultsOf(call: ClientRequest): Promise<() => Promise<unknown>> {
  const [answer] = (await once(call, 'response')) as [IncomingMessage];
  const lines = createInterface(answer)[Symbol.asyncIterator]();
  return async () => {
    const { value, done } = await lines.next();
    return done === true ? 'end' : JSON.parse(value).result;
  };
}

describe('a stream of JSON objects', () => {
  it('gets a response to each object before the stream ends', async () => {
    const call = begin('/v3/lease/keepalive');
    call.write('{"ID":7}');
    const next = await resultsOf(call);

    expect(await next()).toMatchObject({ ID: '7', TTL: '60' });
    call.write('{"ID"');
    call.write(':8}{"ID":9}');
    expect([await next(), await next()]).toMatchObject([{ ID: '8', TTL: '60' }, { ID: '9' }]);
    call.end();
    expect(await next()).toBe('end');
  });

  it('can add a watcher while others are already receiving events', async () => {
    const call = begin('/v3/watch');
    const create = (key: string) =>
      call.write(JSON.stringify({ create_request: { key: base64(key), start_revision: 1 } }));
    create('a');
    const next = await resultsOf(call);
    const created = await next();
    await post(`${served.url}/v3/kv/put`, { key: base64('a') });
    const first = await next();
    create('b');

    const event = { events: [{ kv: expect.objectContaining({ key: base64('a') }) }] };
    expect([created, first, await next()]).toMatchObject([{ created: true }, event, { watch_id: '1' }]);
  });

  it.each([
    ['brackets and quotation marks in strings', '{"x":"}\\"}{"}'],
    ['objects in objects', '{"x":{"y":{}}}'],
    ['characters of several bytes', '{"é€":"😀"}'],
  ])('may contain %s, wherever it is split', async (_, object) => {
    const bytes = Buffer.from(object.replace('{', '{"ID":7,'));
    const call = begin('/v3/lease/keepalive');
    call.setNoDelay(true);
    for (const byte of bytes) call.write(Uint8Array.of(byte));
    call.end('{"ID":8}');

    const next = await resultsOf(call);

    expect([await next(), await next(), await next()]).toMatchObject([{ ID: '7' }, { ID: '8' }, 'end']);
  });

  it('is rejected with the reason if it is not JSON', async () => {
    const [status, text] = await post(`${served.url}/v3/lease/keepalive`, '{"ID":7x}');

    expect([status, JSON.parse(text).code]).toEqual([400, 3]);
  });

  it.each([66_000, 1.5 * 2 ** 20])('may watch a key of %i bytes', async (bytes) => {
    const call = begin('/v3/watch');
    call.on('error', () => undefined);
    call.write(`{"create_request":{"key":"${Buffer.alloc(bytes, 'k').toString('base64')}"}}`);

    const [response] = (await once(call, 'response')) as [IncomingMessage];

    expect(`${await once(response, 'data')}`).toContain('"created":true');
  });

  it('is rejected as soon as an object is too large', async () => {
    const call = begin('/v3/watch');
    call.on('error', () => undefined);
    call.write(`{"create_request":{"key":"${'a'.repeat(3 * 1024 * 1024)}`);

    const [answer] = (await once(call, 'response')) as [IncomingMessage];

    expect(answer.statusCode).toBe(400);
  });
});
