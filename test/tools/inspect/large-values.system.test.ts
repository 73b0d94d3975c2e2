/** The inspector follows servers whose clients put large values. */

import { expect, it } from 'vitest';
import { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { commandBytesOf } from '../../../spec/log-record.ts';
import { put } from '../../../tools/inspect/controls/server-requests.ts';
import { connectToTrace } from '../../../tools/inspect/serve/trace-connection.ts';
import { ServerReplay } from '../../../tools/inspect/why/replay.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { revive } from '../../../tools/trace/decode-line.ts';
import { watchedNode } from './watched-server.ts';

it('passes only the beginning of a large value to the page', async () => {
  const { url: endpoint } = await watchedNode();
  const ending = new AbortController();
  const { batches } = await connectToTrace({ endpoint }, ending.signal);

  for (const value of ['large'.repeat(140_000), 'small']) await put({ name: 'n1', endpoint }, 'k', value);

  const values: string[] = [];
  for await (const batch of batches) {
    for (const [, base64 = ''] of JSON.stringify(batch).matchAll(/"base64":"([^"]*)"/g))
      values.push(atob(base64));
    if (values.some((value) => value.includes('small'))) break;
  }
  ending.abort();
  const large = values.filter((value) => value.includes('large'));
  expect(large.map(({ length }) => length)).toEqual([12_000]);
});

it('begins with only as many entries as fit into 4 MiB', async () => {
  const { url: endpoint } = await watchedNode();
  for (const key of ['a', 'b', 'c']) await put({ name: 'n1', endpoint }, key, 'large'.repeat(280_000));
  const ending = new AbortController();

  const { batches } = await connectToTrace({ endpoint }, ending.signal);

  const { value: lines } = await batches[Symbol.asyncIterator]().next();
  ending.abort();
  expect(JSON.stringify(lines).match(/"base64":"[^"]{16000}"/g)).toHaveLength(2);
});

it('replays the true sizes of commands that are omitted or truncated', async () => {
  const { url: endpoint, live } = await watchedNode();
  for (const key of ['a', 'b', 'c']) await put({ name: 'n1', endpoint }, key, 'large'.repeat(280_000));
  const ending = new AbortController();
  const { batches } = await connectToTrace({ endpoint }, ending.signal);
  for (const value of ['large'.repeat(9000), 'small']) await put({ name: 'n1', endpoint }, 'k', value);

  const replay = new ServerReplay();
  const proposals: number[] = [];
  for await (const batch of batches) {
    for (const line of batch) {
      replay.take(line);
      if (line.kind === 'step' && Object(line.event).type === 'ClientProposal') proposals.push(line.step);
    }
    if (proposals.length === 2) break;
  }
  ending.abort();

  const before = replay.before({ life: 0, step: proposals[1] as number });
  expect(before.kind === 'step' ? before.server.log.map(commandBytesOf) : before).toEqual(
    live.commands.slice(0, -1).map(({ length }) => length),
  );
});

it.each([1, 2, 3])('keeps the size of each value, wherever the stream is split, seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const sizeOf = () => random.pick([0, 11_997, 11_997, 30_000]) + random.below(7);
  const sizes = Array.from({ length: 20 }, () => [sizeOf(), sizeOf(), sizeOf()]);
  const encoded = (size: number) => ({ base64: Buffer.alloc(size, 7).toString('base64') });
  const text = sizes.map((line) => `${JSON.stringify(line.map(encoded))}\n`).join('');
  // Many splits are near the end of a value.
  const ends = [...text.matchAll(/...="|"}|\w{5000}/g)].flatMap(({ index }) => [
    index,
    index + random.below(6),
  ]);
  const splits = [0, ...new Set(ends.filter(() => random.chance(0.5)))].sort((one, other) => one - other);
  const chunks = splits.map((start, at) => Buffer.from(text.slice(start, splits[at + 1])));
  const client = new ClusterClient();
  client.request = async () => new Response(ReadableStream.from(chunks));
  const watched = { endpoint: '', client, names: { members: Promise.resolve([]) } };

  const { batches } = await connectToTrace(watched, new AbortController().signal);

  const lines: Uint8Array[][] = [];
  for await (const batch of batches) lines.push(...(revive(batch, []) as Uint8Array[][]));
  expect(lines.map((line) => line.map(({ length }) => length))).toEqual(sizes);
});
