/** Peers with host names: the lookup may be slow, fail, or return several addresses. */

import type { LookupAddress } from 'node:dns';
import { describe, expect, it } from 'vitest';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { HostLookup } from '../../../../runtime/node/transport/host-lookup.ts';
import { sendPeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import { Listener, n1, n2 } from './messages.ts';
import { LOOPBACK, serve, type TestServer } from './tcp-cluster.ts';

const loopback: LookupAddress = { address: LOOPBACK, family: 4 };
/** A lookup that takes longer than this is late. */
const limits = { handshakeMs: 50 };

/** Connects n1 to n2 by a host name. */
async function connectByName(
  port: number,
  lookup: HostLookup,
): Promise<{ first: TestServer; seen: Listener }> {
  const seen = new Listener();
  const peers = new Map([[n2, { host: 'second.example', port }]]);
  return { first: await serve({ id: n1, peers, lookup, limits }, seen), seen };
}

/** Lookups that complete when the test decides. */
class HeldLookup extends HostLookup {
  readonly waiting: ((found: readonly LookupAddress[]) => void)[];

  constructor() {
    const waiting: ((found: readonly LookupAddress[]) => void)[] = [];
    super(() => new Promise((resolve) => waiting.push(resolve)));
    this.waiting = waiting;
  }
}

describe('a peer that is known by name', () => {
  it('is reached after a lookup that outlasts the handshake timeout, and the log says why', async () => {
    const second = await serve({ id: n2 });
    const lookup = new HeldLookup();
    const { first, seen } = await connectByName(second.transport.address.port, lookup);
    const { detail } = await first.problem('lookupFailed');

    lookup.waiting[0]?.([loopback]);

    await seen.sees(n2);
    expect(detail).toMatch(
      /^second\.example:\d+: the lookup of second\.example has not finished after \d+ ms$/,
    );
  });

  it('is looked up once for all connections that wait for it', async () => {
    const lookup = new HeldLookup();
    const options = { all: true };
    const answers = Array.from({ length: 5 }, async () => {
      const find = lookup.forConnection({ timeoutMs: 60_000, failures: 0 });
      return await new Promise((resolve) => find('second.example', options, (_, found) => resolve(found)));
    });

    lookup.waiting[0]?.([loopback]);

    expect(await Promise.all(answers)).toEqual(Array(5).fill([loopback]));
    expect(lookup.waiting).toHaveLength(1);
  });

  it('is reached at the second address if the first one refuses', async () => {
    const second = await serve({ id: n2 });
    const lookup = new HostLookup(async () => [{ address: '::1', family: 6 }, loopback]);

    const { seen } = await connectByName(second.transport.address.port, lookup);

    await expect.poll(() => seen.reachable.get(n2)).toBe(true);
  });

  it('is reached at its previous address while the lookup hangs', async () => {
    const second = await serve({ id: n2 });
    const { port } = second.transport.address;
    const lookup = new HeldLookup();
    const { seen } = await connectByName(port, lookup);
    lookup.waiting[0]?.([loopback]);
    await seen.sees(n2);
    await second.transport.stop();
    await seen.sees(n2, false);

    await serve({ id: n2, port });

    await expect.poll(() => seen.reachable.get(n2)).toBe(true);
  });

  it('is not reached if it has no address, and the log has the reason and the duration', async () => {
    const lookup = new HostLookup(async () => {
      throw new Error('getaddrinfo ENOTFOUND second.example');
    });

    const { first } = await connectByName(1, lookup);

    expect((await first.problem('lookupFailed')).detail).toMatch(
      / failed after \d+ ms: getaddrinfo ENOTFOUND/,
    );
  });
});

it('a failed peer query names the address and the reason', async () => {
  const address = { host: 'localhost', port: 1 };
  const answer = sendPeerQuery(new Uint8Array(1), {
    environment: systemEnvironment,
    address,
    clusterId: 'test',
    timeoutMs: 10_000,
  });
  await expect(answer).rejects.toThrow(/Cannot query the server at localhost:1: connect ECONNREFUSED/);
});
