/** Servers whose addresses have changed. */

import { describe, expect, it } from 'vitest';
import { Listener, n1, n2, n3 } from './messages.ts';
import { hostAndPort, LOOPBACK, nowhere, serve } from './tcp-cluster.ts';

describe('a server that has moved', () => {
  it('is found at its last known address, if it is not at the one in the configuration', async () => {
    const seen = new Listener();
    const second = await serve({ id: n2 });
    const first = await serve({ id: n1, peers: new Map([[n2, second.transport.address]]) }, seen);

    await seen.sees(n2);
    first.transport.setPeers([{ id: n2, address: hostAndPort(nowhere) }]);
    await seen.sees(n2, false);

    await expect.poll(() => seen.reachable.get(n2)).toBe(true);
  });

  it('is found at a seed, and wrong guesses are not reported as problems', async () => {
    const seen = new Listener();
    const second = await serve({ id: n2 });
    const third = await serve({ id: n3 });
    const seeds = [third.transport.address, second.transport.address];
    const first = await serve({ id: n1, seeds }, seen);

    first.transport.setPeers([n2, n3].map((id) => ({ id, address: hostAndPort(nowhere) })));

    await Promise.all([seen.sees(n2), seen.sees(n3)]);
    const kinds = [first, second, third].flatMap(({ problems }) => problems.map(({ kind }) => kind));
    expect(kinds).not.toContain('wrongPeer');
  });

  it('is found at the address of another server, which responds there under its own name', async () => {
    const seen = new Listener();
    const second = await serve({ id: n2 });
    const third = await serve({ id: n3 });
    const first = await serve({ id: n1 }, seen);

    first.transport.setPeers([
      { id: n2, address: hostAndPort(third.transport.address) },
      { id: n3, address: hostAndPort(second.transport.address) },
    ]);

    await Promise.all([seen.sees(n2), seen.sees(n3)]);
    expect(first.transport.addressOf(n2)).toEqual(second.transport.address);
  });

  it('is found at the address that it announces', async () => {
    const seen = new Listener();
    const first = await serve({ id: n1, limits: { lingerMs: 60_000 } }, seen);
    first.transport.setPeers([{ id: n2, address: hostAndPort(nowhere) }]);
    const { transport: former } = await serve({ id: n3 });
    const { port } = former.address;
    await former.stop();

    const own = { host: LOOPBACK, port };
    const peers = new Map([
      [n1, first.transport.address],
      [n2, own],
    ]);
    await serve({ id: n2, peers, port });

    await expect.poll(() => seen.reachable.get(n2)).toBe(true);
  });

  it('is no longer dialled at its old address, and an invalid address is reported', async () => {
    const seen = new Listener();
    const second = await serve({ id: n2 });
    const first = await serve({ id: n1 }, seen);
    first.transport.setPeers([{ id: n2, address: hostAndPort(second.transport.address) }]);
    await seen.sees(n2);

    first.transport.setPeers([{ id: n2, address: 'somewhere' }]);

    await seen.sees(n2, false);
    expect((await first.problem('unreachablePeer')).detail).toContain('No address of n2 is known');
  });
});

describe('a transport', () => {
  it('closes the connection to a server that is no longer a peer', async () => {
    const second = await serve({ id: n2, peers: new Map([[n1, nowhere]]) });
    const seen = new Listener();
    const first = await serve({ id: n1, peers: new Map([[n2, second.transport.address]]) }, seen);
    await seen.sees(n2);

    first.transport.setPeers([]);

    expect(first.transport.isReachable(n2)).toBe(false);
    await seen.sees(n2, false);
  });

  it('reports a closed connection after the call that closed it', async () => {
    const second = await serve({ id: n2, peers: new Map([[n1, nowhere]]) });
    const seen = new Listener();
    const first = await serve({ id: n1, peers: new Map([[n2, second.transport.address]]) }, seen);
    await seen.sees(n2);

    first.transport.setPeers([]);

    expect(seen.reachable.get(n2)).toBe(true);
    await seen.sees(n2, false);
  });
});
