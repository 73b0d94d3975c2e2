import { beforeEach, describe, expect, it } from 'vitest';
import { NoLeaderError } from '../../../../runtime/base/errors.ts';
import { requestOf } from '../../../../runtime/server/api/http/json-request.ts';
import { RangeRequestSchema } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { base64, post, type Served, serve } from './served.ts';

let served: Served;
beforeEach(async () => {
  served = await serve();
});

const header = (revision: number) =>
  `"header":{"cluster_id":"14841639068965178418","member_id":"10276657743932975437","revision":"${revision}","raft_term":"2"}`;

const failure = (code: number, text: string) => JSON.stringify({ error: text, code, message: text });

describe.each(['/v3', '/v3beta'])('the gateway at %s', (prefix) => {
  const call = (path: string, body: unknown) => post(`${served.url}${prefix}/kv/${path}`, body);

  it('responds to put, range and delete with exactly the same bytes as grpc-gateway', async () => {
    const put = await call('put', { key: base64('foo'), value: base64('bar') });
    const range = await call('range', { key: base64('foo') });
    const deletion = await call('deleterange', { key: base64('foo'), prev_kv: true });
    const nothing = await call('range', { key: base64('foo') });

    const kv = '{"key":"Zm9v","create_revision":"2","mod_revision":"2","version":"1","value":"YmFy"}';
    expect(put).toEqual([200, `{${header(2)}}`]);
    expect(range).toEqual([200, `{${header(2)},"kvs":[${kv}],"count":"1"}`]);
    expect(deletion).toEqual([200, `{${header(3)},"deleted":"1","prev_kvs":[${kv}]}`]);
    expect(nothing).toEqual([200, `{${header(3)}}`]);
  });

  it('accepts snake_case and camelCase, integers quoted or not, and enums by name or number', async () => {
    for (const key of ['a', 'b', 'c']) await call('put', { key: base64(key) });
    const all = { key: base64('a'), keysOnly: true };

    const [, snake] = await call('range', { ...all, range_end: 'AA==', sort_order: 'DESCEND', limit: '1' });
    const [, camel] = await call('range', { ...all, rangeEnd: 'AA==', sortOrder: 2, limit: 1 });

    const kv = '{"key":"Yw==","create_revision":"4","mod_revision":"4","version":"1"}';
    expect(snake).toBe(`{${header(4)},"kvs":[${kv}],"more":true,"count":"3"}`);
    expect(camel).toBe(snake);
  });
});

describe('gateway errors', () => {
  const range = (body: unknown) => post(`${served.url}/v3/kv/range`, body);

  it.each(['', '  ', '{}'])('an empty body "%s" is a request without fields', async (body) => {
    expect(await range(body)).toEqual([400, failure(3, 'etcdserver: key is not provided')]);
  });

  it.each([
    ['[1', 'cannot decode message'],
    ['{"key":1}', 'cannot decode field etcdserverpb.RangeRequest.key'],
    ['{"key":1}', 'Keys and values are written in base64: "aGVsbG8=" is hello.'],
    ['{"key":"hello"}', 'cannot decode field etcdserverpb.RangeRequest.key'],
    ['{"key":"hello"}', 'Keys and values are written in base64: "aGVsbG8=" is hello.'],
    [
      '{"key":"hello world"}',
      'field etcdserverpb.RangeRequest.key from JSON: invalid base64 string. Keys and',
    ],
    [
      '{"key":"YQ==","rangeEnd":"YQ="}',
      'field etcdserverpb.RangeRequest.range_end from JSON: invalid base64',
    ],
    ['{"key":"YQ==YQ=="}', 'field etcdserverpb.RangeRequest.key from JSON: invalid base64 string'],
    [
      '{"key":"YQ==","sort_order":"descend"}',
      'field etcdserverpb.RangeRequest.sort_order from JSON: "descend" is none of NONE, ASCEND, DESCEND',
    ],
  ])('the body %s is rejected with a reason', async (body, reason) => {
    const [status, text] = await range(body);

    expect([status, JSON.parse(text)]).toEqual([
      400,
      expect.objectContaining({ code: 3, message: expect.stringContaining(reason) }),
    ]);
  });

  it('a transaction with a misspelt condition changes nothing', async () => {
    const compare = [{ key: base64('a'), target: 'VERSION', result: 'greater', version: '0' }];
    const success = [{ requestPut: { key: base64('b') } }];

    const [status, text] = await post(`${served.url}/v3/kv/txn`, { compare, success });

    expect([status, JSON.parse(text).message]).toEqual([
      400,
      'cannot decode field etcdserverpb.Compare.result from JSON: "greater" is none of EQUAL, GREATER, LESS, NOT_EQUAL',
    ]);
    expect(await range({ key: base64('b') })).toEqual([200, `{${header(1)}}`]);
  });

  it('unknown fields are ignored', async () => {
    const [status] = await range({ key: base64('a'), future: { field: [1] } });

    expect(status).toBe(200);
  });

  it.each(['/v3/nonsense', '/v3/kv/nonsense', '/v3/'])('%s is not found', async (path) => {
    expect(await post(served.url + path, {})).toEqual([404, failure(5, 'Not Found')]);
  });

  it('a call times out as its Grpc-Timeout header specifies', async () => {
    served.node.gate = new Promise(() => undefined);
    const ask = async (timeout: string) => {
      const headers = { 'grpc-timeout': timeout };
      const response = await fetch(`${served.url}/v3/kv/range`, {
        method: 'POST',
        headers,
        body: '{"key":"YQ=="}',
      });
      return [response.status, await response.text()];
    };

    expect(await ask('20m')).toEqual([504, failure(4, 'context deadline exceeded')]);
    expect(await ask('soon')).toEqual([400, failure(3, 'invalid grpc-timeout: soon')]);
  });

  it('an error has the same HTTP status as in grpc-gateway', async () => {
    const key = base64('a');

    expect(await range({ key, revision: '9' })).toEqual([
      400,
      failure(11, 'etcdserver: mvcc: required revision is a future revision'),
    ]);
    const lease = await post(`${served.url}/v3/kv/put`, { key, lease: '1' });
    expect(lease).toEqual([404, failure(5, 'etcdserver: requested lease not found')]);
    served.node.failure = new NoLeaderError('…');
    expect(await range({ key })).toEqual([503, failure(14, 'etcdserver: no leader')]);
  });

  it('downgrades are not implemented', async () => {
    const [status, text] = await post(`${served.url}/v3/maintenance/downgrade`, {});

    expect([status, JSON.parse(text).code]).toEqual([501, 12]);
  });

  it('methods other than POST are not allowed', async () => {
    const response = await fetch(`${served.url}/v3/kv/range`);

    expect([response.status, response.headers.get('allow')]).toEqual([405, 'POST']);
  });

  it('a command of more than 1.5 MiB is rejected, and the connection stays open', async () => {
    const value = Buffer.alloc(1.5 * 1024 * 1024).toString('base64');

    const refused = await post(`${served.url}/v3/kv/put`, { key: base64('a'), value });

    expect(refused).toEqual([400, failure(3, 'etcdserver: request is too large')]);
    expect((await range({ key: base64('a') }))[0]).toBe(200);
  });

  it.each([
    ['announced', Buffer.alloc(4 * 1024 * 1024)],
    ['streamed', new Blob([new Uint8Array(4 * 1024 * 1024)]).stream()],
  ])('a body that is too long, %s, is rejected before it is read', async (_, body) => {
    const response = await fetch(`${served.url}/v3/kv/put`, {
      method: 'POST',
      body,
      duplex: 'half',
    } as RequestInit);

    expect([response.status, await response.text()]).toEqual([
      400,
      failure(3, 'etcdserver: request is too large'),
    ]);
  });
});

describe('long numbers', () => {
  const range = (body: string) => post(`${served.url}/v3/kv/range`, body);

  it.each(['0.12345678901234567', '1234567890123456.5', '-1234567890123456e-2', '1e-0000000000000001'])(
    'an unknown field with the value %s is ignored',
    async (number) => {
      expect(await range(`{"key":"YQ==","other":${number}}`)).toEqual([200, `{${header(1)}}`]);
    },
  );

  // With a parser that backtracks, these would block the server for half an hour.
  it.each([
    ['a million digits before a point', `{"limit":${'1'.repeat(1_000_000)}.}`],
    ['a truncated string with many quotes', `{"limit":1234567890123456,"key":"${'\\"'.repeat(1_000_000)}`],
  ])('a body with %s is rejected', (_, body) => {
    expect(() => requestOf(RangeRequestSchema, body)).toThrow('invalid_argument');
  });
});
