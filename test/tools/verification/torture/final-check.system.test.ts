import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { Clients } from '../../../../tools/verification/torture/clients.ts';
import { awaitProgress, differences } from '../../../../tools/verification/torture/final-check.ts';
import { type MemoryCheck, memoryViolations } from '../../../../tools/verification/torture/memory.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { FakeGateway } from './fake-gateway.ts';

let first: FakeGateway;
let second: FakeGateway;
let clients: Clients;

beforeEach(async () => {
  first = await FakeGateway.open();
  second = await FakeGateway.open();
  const endpoints = [first.endpoint, second.endpoint];
  clients = new Clients({ seed: 1, count: 1, endpoints, timeoutMs: HUNG_MS, maxThinkMs: 1, staleShare: 0 });
  onTestFinished(() => clients.gateway.close());
});

const named = (gateway: FakeGateway, name: string) => ({ name, endpoint: gateway.endpoint });

describe('after all faults have ended', () => {
  it('a server with every acknowledged write has no differences', async () => {
    await clients.putAt(first.endpoint, 'a');

    expect(await differences({ servers: [named(first, 'n1')] }, clients)).toEqual([]);
  });

  it('diverging servers, lost writes and keys that no client has written are reported', async () => {
    await clients.putAt(first.endpoint, 'a');
    await clients.putAt(second.endpoint, 'b');
    await clients.gateway.put(first.endpoint, 'torture/unwritten', 'x');
    await clients.gateway.put(second.endpoint, 'torture/unwritten', 'x');

    const found = await differences({ servers: [named(first, 'n1'), named(second, 'n2')] }, clients);

    expect(found.join('\n')).toMatch(/n1 \(linearizable read\) returns .*, n2 \(linearizable read\)/);
    expect(found.join('\n')).toMatch(/torture\/b is missing: the acknowledged put/);
    expect(found.join('\n')).toMatch(/torture\/unwritten was never written/);
  });

  it('servers with the same keys but different earlier versions are reported', async () => {
    second.hash = 2;

    const found = await differences({ servers: [named(first, 'n1'), named(second, 'n2')] }, clients);

    expect(found.join('\n')).toMatch(/n1 .* and n2 .* have different earlier versions: their hashes differ/);
  });

  it('a compaction that is applied between two reads is not reported as a difference', async () => {
    const compacted = { hash: 2, compactRevision: 1 };
    Object.assign(second, compacted);
    second.onRequest = () => Object.assign(first, compacted);

    expect(await differences({ servers: [named(first, 'n1'), named(second, 'n2')] }, clients)).toEqual([]);
  });

  it('clients whose puts are not acknowledged report it', async () => {
    first.failure = 'timeout';
    second.failure = 'no leader';
    clients.start();

    await expect(clients.awaitPuts(1, 100)).rejects.toThrow('No put was acknowledged for 100 ms.');
    await clients.stop();
  });

  it('a server that accepts no put is reported', async () => {
    second.failure = 'no leader';
    const cluster = { servers: [named(first, 'n1'), named(second, 'n2')] };

    expect(await awaitProgress(cluster, clients, 100)).toMatch(/No put through n2/);
    expect(await awaitProgress({ servers: [named(first, 'n1')] }, clients, 100)).toEqual(expect.any(Number));
  });
});

describe('memory', () => {
  const mebibytes = (heap: number, live: number) => {
    return { heapBytes: heap * 1024 * 1024, liveBytes: live * 1024 * 1024 };
  };
  const steady: MemoryCheck = {
    server: 'n1',
    beforeReads: mebibytes(20, 40),
    afterReads: mebibytes(21, 41),
    afterWrites: mebibytes(25, 50),
    writtenBytes: 1,
    afterRestart: mebibytes(24, 60),
  };

  it.each([
    ['does not grow without cause', steady, []],
    ['grows with reads', { ...steady, afterReads: mebibytes(25, 45) }, [/more memory after a phase/]],
    ['has old objects on the heap', { ...steady, afterWrites: mebibytes(36, 50) }, [/heapBytes of 36.0 MiB/]],
    ['has old buffers', { ...steady, afterWrites: mebibytes(25, 80) }, [/liveBytes of 80.0 MiB/]],
  ])('of a server that %s gives the right violations', (_, memory, expected) => {
    const found = memoryViolations([memory]);

    expect(found).toHaveLength(expected.length);
    for (const [i, message] of expected.entries()) expect(found[i]).toMatch(message);
  });
});
