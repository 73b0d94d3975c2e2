/** Requests and responses between Node's client and both servers. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type ClientSessionOptions,
  connect,
  constants,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { servers, type TestHandler } from './servers.ts';

const MEBIBYTE = 1024 * 1024;
const large = Buffer.from(Array.from({ length: 3 * MEBIBYTE }, (_, at) => (at * 7 + (at >> 9)) & 255));

const echo: TestHandler = (request, response) => void request.pipe(response);

async function connected(port: number, options: ClientSessionOptions = {}): Promise<ClientHttp2Session> {
  const session = connect(`http://127.0.0.1:${port}`, options);
  session.on('error', () => {});
  onTestFinished(() => session.destroy());
  await once(session, 'remoteSettings');
  return session;
}

/** Sends a request, and returns its response. */
async function call(session: ClientHttp2Session, headers: OutgoingHttpHeaders, body: Buffer | string = '') {
  const stream = session.request(headers);
  const trailers: object[] = [];
  stream.on('trailers', (received) => trailers.push(received));
  if (!stream.writableEnded) stream.end(body);
  const [response] = await once(stream, 'response');
  return { response, body: await buffer(stream), trailers };
}

const post = { ':method': 'POST', ':path': '/' };

describe.each(servers)('$name', ({ serve }) => {
  it('returns the status, the headers, the body and the trailers of a response', async () => {
    const session = await connected(
      await serve((request, response) => {
        response.writeHead(418, { 'content-type': 'text/tea', 'x-url': `${request.method} ${request.url}` });
        response.write('one ');
        response.addTrailers({ 'x-trailer': 'last' });
        response.end('two');
      }),
    );

    const answer = await call(session, { ':path': '/a?b=c' });

    expect(answer.response).toMatchObject({
      ':status': 418,
      'content-type': 'text/tea',
      'x-url': 'GET /a?b=c',
    });
    expect(answer.response.date).toMatch(/ GMT$/);
    expect(answer.body.toString()).toBe('one two');
    expect(answer.trailers).toMatchObject([{ 'x-trailer': 'last' }]);
  });

  it('receives and sends bodies that are larger than the flow-control windows', async () => {
    const session = await connected(await serve(echo), { maxSessionMemory: 100 });

    const answers = await Promise.all(Array.from({ length: 8 }, () => call(session, post, large)));

    expect(answers.every(({ body }) => body.equals(large))).toBe(true);
  });

  it('handles hundreds of concurrent requests, and thousands of sequential ones', async () => {
    const session = await connected(await serve(echo));

    for (let round = 0; round < 10; round++) {
      const bodies = Array.from({ length: 300 }, (_, at) => `${round}/${at}`);
      const answers = await Promise.all(bodies.map((body) => call(session, post, body)));
      expect(answers.map(({ body }) => body.toString())).toEqual(bodies);
    }
  });

  it('receives the headers that the client has sent, however they are encoded', async () => {
    const characters = Array.from({ length: 94 }, (_, at) => String.fromCharCode(33 + at)).join('');
    const headers: Record<string, string | string[]> = { 'x-long': 'long '.repeat(6000).trim() };
    for (let at = 0; at < 100; at++) headers[`x-${at % 40}`] = `${at}${characters.slice(0, at)}`;
    const received: object[] = [];
    const session = await connected(
      await serve((request, response) => {
        received.push({ ...request.headers });
        response.end();
      }),
    );

    for (let round = 0; round < 3; round++) await call(session, { ...headers, 'x-characters': characters });
    await call(session, { cookie: ['a=1', 'b=2'], 'x-twice': ['1', '2'] });

    expect(received.slice(0, 3)).toEqual(
      Array(3).fill(expect.objectContaining({ ...headers, 'x-characters': characters })),
    );
    expect(received[3]).toMatchObject({ cookie: 'a=1; b=2', 'x-twice': '1, 2' });
  });

  it('acknowledges that the client has reduced the header table size (§4.3.1)', async () => {
    const session = await connected(await serve(echo), { settings: { headerTableSize: 100 } });
    const resize = (headerTableSize: number) =>
      new Promise<void>((resolve) => session.settings({ headerTableSize }, () => resolve()));

    const first = await call(session, post, 'one');
    await resize(0);
    const second = await call(session, post, 'two');
    await resize(4096);
    const third = await call(session, post, 'three');

    expect([first, second, third].map(({ body }) => body.toString())).toEqual(['one', 'two', 'three']);
  });

  it('sends no body in response to HEAD', async () => {
    const session = await connected(await serve((_, response) => response.end('hidden')));

    const { response, body } = await call(session, { ':method': 'HEAD', ':path': '/' });

    expect([response[':status'], body.length]).toEqual([200, 0]);
  });

  it('sends 100 Continue to a client that expects it', async () => {
    const session = await connected(await serve(echo));
    const stream = session.request({ ...post, expect: '100-continue' });

    await once(stream, 'continue');
    stream.end('body');

    expect((await buffer(stream)).toString()).toBe('body');
  });

  it('tells the handler that the client has cancelled the call', async () => {
    let cancelled = () => {};
    const isCancelled = new Promise<void>((resolve) => {
      cancelled = resolve;
    });
    const session = await connected(
      await serve((_, response) => {
        response.write('x');
        response.once('close', cancelled);
      }),
    );
    const stream = session.request(post);
    await once(stream, 'response');

    stream.close(constants.NGHTTP2_CANCEL);

    await isCancelled;
    expect(session.destroyed).toBe(false);
  });

  it('ends a call without a response if the handler aborts it', async () => {
    const session = await connected(await serve((_, response) => void response.destroy()));
    const stream = session.request(post);
    stream.on('error', () => {});
    const responses: unknown[] = [];
    stream.on('response', (response) => responses.push(response));

    await once(stream, 'close');

    expect([responses.length, session.destroyed]).toEqual([0, false]);
  });

  it('applies backpressure to the handler while the client does not read', async () => {
    let drained = 0;
    const handle: TestHandler = (_, response) => {
      const write = () => {
        while (drained < 100 && response.write(large.subarray(0, 65_536))) drained += 1;
        drained += 1;
        if (drained >= 100) response.end();
        else response.once('drain', write);
      };
      write();
    };
    const session = await connected(await serve(handle), { settings: { initialWindowSize: 1000 } });
    const stream: ClientHttp2Stream = session.request({ ':path': '/' });
    await once(stream, 'response');
    await new Promise<void>((resolve) => session.ping(() => resolve()));
    const before = drained;

    const body = await buffer(stream);

    expect(before).toBeLessThan(10);
    expect(body.length).toBeGreaterThan(20 * 65_536);
  });
});
