/** A range that exceeds the memory limit of a response is read and sent in pages. */
import { createClient } from '@connectrpc/connect';
import { createConnectTransport, createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it } from 'vitest';
import { KV } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { splitPage } from '../../../../runtime/store/page-query.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import { ask, compact, del, put } from '../../store/kv-driver.ts';
import { FakeNode } from './fake-node.ts';
import { base64, post, serve } from './served.ts';

const KEYS = 1100;
const every = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const everyInJson = { key: base64('k'), range_end: base64('l') };

/** A server with 1,100 keys. It applies `meanwhile` after it has read the first page. */
async function serveKeys(answerBytes: number, ...meanwhile: KvRequest[]) {
  const machine = new KeyValueMachine({ space: { bytes: 2 ** 30, indexBytes: 2 ** 30, answerBytes } });
  for (let at = 0; at < KEYS; at++) ask(machine, put(`k${at}`, `${at}`.repeat(50)));
  ask(machine, del('k7'));
  const read = async (query: Uint8Array) => {
    const work = machine.queryInSlices(query);
    let result = work instanceof Uint8Array ? work : null;
    while (result === null) result = work instanceof Uint8Array ? work : work.next();
    if (splitPage(query) !== undefined) for (const request of meanwhile.splice(0)) ask(machine, request);
    return result;
  };
  const { url, failures } = await serve({ node: Object.assign(new FakeNode(), { read, readLocal: read }) });
  return { url, failures, kv: createClient(KV, createGrpcTransport({ baseUrl: url })) };
}

const [ENOUGH, TOO_LITTLE] = [2 ** 30, 120_000];

it.each([{}, { limit: 1001n }, { limit: 5000n }, { revision: 1050n, serializable: true }])(
  'a paged range equals the whole one, whatever is written meanwhile: %o',
  async (options) => {
    const whole = await serveKeys(ENOUGH);
    const paged = await serveKeys(TOO_LITTLE, put('k999', 'changed'), put('k9999'), del('k998'));

    expect(await paged.kv.range({ ...every, ...options })).toEqual(
      await whole.kv.range({ ...every, ...options }),
    );
  },
);

it('the gateway and the Connect protocol send it, too', async () => {
  const responsesOf = async ({ url }: { readonly url: string }) => [
    await post(`${url}/v3/kv/range`, everyInJson),
    await createClient(KV, createConnectTransport({ baseUrl: url, httpVersion: '1.1' })).range(every),
  ];

  expect(await responsesOf(await serveKeys(TOO_LITTLE))).toEqual(await responsesOf(await serveKeys(ENOUGH)));
});

it('a compaction that overtakes it makes the call fail instead of ending early', async () => {
  const overtaken = () => serveKeys(TOO_LITTLE, put('k0'), compact(KEYS + 3));
  const [grpc, gateway] = [await overtaken(), await overtaken()];

  await expect(grpc.kv.range(every)).rejects.toThrow();
  await expect(post(`${gateway.url}/v3/kv/range`, everyInJson)).rejects.toThrow();

  expect([...grpc.failures, ...gateway.failures]).toEqual([]);
  expect((await grpc.kv.range(every)).kvs).toHaveLength(KEYS - 1);
});

it.each([{ sortOrder: 2 }, { sortTarget: 3 }, { minModRevision: 3n }] as const)(
  'a sorted or filtered range that is too large is rejected: %o',
  async (options) => {
    const { kv } = await serveKeys(TOO_LITTLE);

    await expect(kv.range({ ...every, ...options })).rejects.toThrow('use a limit to read less at a time');
  },
);
