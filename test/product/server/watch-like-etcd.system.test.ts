/** The same calls to raftchart and to a real etcd get the same responses. */

import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, test } from 'vitest';
import { KV } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { serve } from '../../runtime/server/api/served.ts';
import { type Create, openWatch, shownResponse } from '../../runtime/server/api/watch-client.ts';
import { requireProgram } from '../../setup/programs.ts';
import { EtcdProcess } from './etcd-process.ts';

/** The responses to each watcher, until there are `count`. */
async function responsesTo(url: string, creates: readonly Create[], count: number): Promise<object[]> {
  const stream = openWatch(url, creates);
  const responses: object[] = [];
  while (responses.length < count) responses.push(shownResponse(await stream.next()));
  stream.abort();
  return responses;
}

async function conversation(url: string): Promise<object[][]> {
  const kv = createClient(KV, createGrpcTransport({ baseUrl: url }));
  const put = (key: string, value: string) => kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
  for (const value of ['1', '2', '3']) await put('a', value);
  await kv.deleteRange({ key: Buffer.from('a') });
  await put('a', '5');
  await put('b', '6');
  const all = { key: 'a', rangeEnd: 'c', startRevision: 2n };
  const before = [
    await responsesTo(url, [all], 2),
    await responsesTo(url, [{ ...all, prevKv: true, filters: [1] }], 2),
    await responsesTo(url, [{ ...all, filters: [0] }], 2),
    await responsesTo(url, [{ key: '', rangeEnd: '\0', startRevision: 6n }], 2),
    await responsesTo(url, [{ key: 'b', rangeEnd: 'a' }], 1),
    await responsesTo(
      url,
      [{ key: 'a' }, { key: 'a', watchId: 5n }, { key: 'a', watchId: 5n }, { key: 'b' }],
      4,
    ),
  ];
  await kv.compact({ revision: 4n });
  return [
    ...before,
    await responsesTo(url, [{ ...all, startRevision: 3n }], 2),
    await responsesTo(url, [{ ...all, startRevision: 4n }], 2),
    await responsesTo(url, [{ ...all, startRevision: 5n, prevKv: true }], 2),
  ];
}

test('watchers get the responses that etcd sends', async (context) => {
  requireProgram(context, 'etcd');
  const etcd = await EtcdProcess.start();
  const { url } = await serve();

  expect(await conversation(url)).toEqual(await conversation(etcd.url));
});
