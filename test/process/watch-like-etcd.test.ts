/** The same calls to raftchart and to a real etcd get the same responses. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, onTestFinished, test } from 'vitest';
import { urlOf } from '../../runtime/node/endpoint.ts';
import { KV } from '../../runtime/server/api/protocol/rpc_pb.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import {
  type Member,
  memberFlags,
  membersFrom,
  wordsOf,
} from '../../runtime/server/command-line/start/members.ts';
import { serve } from '../api/served.ts';
import { type Create, openWatch, shownResponse } from '../api/watch-client.ts';
import { newDirectory } from '../new-directory.ts';
import { requireProgram } from '../programs.ts';
import { pollPause } from './eventually.ts';

/** Starts etcd with an empty store, for one test. Returns its URL. */
async function startEtcd(): Promise<string> {
  const directory = newDirectory();
  const members = membersFrom(await freePortRun(2), ['default']);
  const [member] = members as [Member];
  const client = urlOf(member.client);
  const flags = wordsOf(memberFlags(member, members, directory));
  const child = spawn('/usr/bin/env', ['etcd', ...flags], { stdio: 'ignore' });
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await once(child, 'close');
  });
  while (!(await isHealthy(client))) await pollPause();
  return client;
}

const isHealthy = (url: string) =>
  fetch(`${url}/health`).then(
    ({ ok }) => ok,
    () => false,
  );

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
    await responsesTo(url, [{ ...all, startRevision: 4n, prevKv: true }], 2),
  ];
}

test('watchers get the responses that etcd sends', async (context) => {
  requireProgram(context, 'etcd');
  const etcd = await startEtcd();
  const { url } = await serve();

  expect(await conversation(url)).toEqual(await conversation(etcd));
});
