/** No input stops a member. The inputs are mutations of the frames that real clients send. */

import { expect, it } from 'vitest';
import { openMachine, openMap } from '../../../../runtime/entry-points/client.ts';
import { FrameAssembler } from '../../../../runtime/node/base/frame-assembler.ts';
import { encodeHeader, type Frame, HEADER_BYTES } from '../../../../runtime/node/clients/protocol.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { ClientCluster, collect, counter } from './client-cluster.ts';
import { mutated } from './mutated-bytes.ts';

const CONNECTIONS = 60;
const FRAMES_PER_CONNECTION = 100;

/** Uses every feature of a client, and returns the frames that it has sent after `hello`. */
async function recordedFrames(cluster: ClientCluster): Promise<Uint8Array[]> {
  const frames: Uint8Array[] = [];
  const assembler = new FrameAssembler(2 ** 20);
  const record = (bytes: Uint8Array, start: number, end: number) =>
    frames.push(bytes.slice(start - 4, end)) > 0;
  const open: ReturnType<ClientCluster['dial']> = (events) => {
    const connection = cluster.dial('recorded', 'n1')(events);
    const write: typeof connection.write = (bytes, onWritten) => {
      assembler.push(new Uint8Array(bytes), record);
      connection.write(bytes, onWritten);
    };
    return { ...connection, write };
  };
  const client = cluster.connect('recorded', { endpoints: new Map([['n1', open]]) });
  const prices = openMap<number>(client, 'prices');
  const { commands, queries } = openMachine(client, counter);
  const renewed = () => new Promise<void>((resolve) => cluster.clock.startTimer(400, resolve));
  collect(prices.watch());
  await cluster.until(
    Promise.all([
      prices.update('pear', () => 1).then(() => prices.compareAndSet('pear', 1, undefined)),
      prices.set('plum', 2).then(() => prices.entries()),
      commands.add(1).then(() => queries.count()),
      client.locks.request('job', { ttlMs: 1200 }, renewed),
      client.locks.request('other', { mode: 'shared', ifAvailable: true }, () => client.locks.query()),
    ]),
  );
  // The session stays open, so that mutations of its commands reach the store.
  return frames.slice(1);
}

/** Usually keeps the length and the id valid, because the port would otherwise look no further. */
function mutatedFrame(corpus: readonly Uint8Array[], id: number, random: SeededRandom): Uint8Array {
  const original = random.pick(corpus);
  if (random.chance(0.005)) return mutated(original, corpus, random);
  const payload = mutated(withSequence(original.slice(HEADER_BYTES), id), corpus, random);
  const frame: Frame = { kind: 'command', id, shard: random.chance(0.02) ? random.below(9) : 0, payload };
  const header = encodeHeader(frame);
  header[HEADER_BYTES - 1] = (random.chance(0.1) ? random.pick(corpus) : original)[
    HEADER_BYTES - 1
  ] as number;
  return Buffer.concat([header, payload]);
}

/** Gives a command of a session a new sequence number. The session would drop a repeated one unread. */
function withSequence(payload: Uint8Array, sequence: number): Uint8Array {
  const [envelopeAt, call] = [17, 3];
  if (payload[envelopeAt] !== call || payload.length < envelopeAt + 25) return payload;
  new DataView(payload.buffer).setFloat64(envelopeAt + 9, 1000 + sequence, true);
  return payload;
}

it.each([1, 2, 3])('members survive mutated frames, and serve as before (seed %i)', async (seed) => {
  const random = new SeededRandom(seed, 'client port');
  const cluster = await ClientCluster.open();
  const corpus = await recordedFrames(cluster);
  // A member that watches the map parses every value in it.
  const watch = collect(openMap(cluster.node('n2'), 'prices').watch());
  const responses = { result: 0, error: 0 };

  for (let connection = 0; connection < CONNECTIONS; connection += 1) {
    const raw = cluster.raw(
      random.pick(['n1', 'n2']),
      random.chance(0.95) ? { credential: 'recorded' } : null,
    );
    await cluster.wait(0);
    const ids = Array.from(
      { length: FRAMES_PER_CONNECTION },
      (_, at) => connection * FRAMES_PER_CONNECTION + at + 1,
    );
    const bytes = Buffer.concat(ids.map((id) => mutatedFrame(corpus, id, random)));
    for (let at = 0, size = 0; at < bytes.length; at += size) {
      size = random.between(1, 2000);
      raw.write(bytes.subarray(at, at + size));
    }
    await cluster.wait(40);
    for (const { kind } of raw.frames) if (kind === 'result' || kind === 'error') responses[kind] += 1;
    raw.stream.close('');
  }

  const client = cluster.connect();
  await cluster.until(openMap(client, 'prices').set('last', 1));
  expect(await cluster.until(client.locks.request('fresh', () => 'granted'))).toBe('granted');
  await cluster.until(client.locks.query());
  await cluster.until(client.close());
  await cluster.wait(100);
  expect(cluster.failures).toEqual([]);
  expect(watch.items.at(-1)).toEqual({ key: 'last', value: 1 });
  expect(cluster.port('n2').status).toMatchObject({ connections: 0, openCalls: 0, unsentBytes: 0 });
  // Otherwise the mutations would be too weak or too strong to mean anything.
  expect(Math.min(responses.result, responses.error)).toBeGreaterThan(500);
});
