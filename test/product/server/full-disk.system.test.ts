/** The disk of a leader fills up: a simulated one, and a mounted one. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, type TestContext } from 'vitest';
import type { TortureServer } from '../../../tools/verification/torture/torture-server.ts';
import { DiskedCluster } from './disked-cluster.ts';
import { eventually } from './eventually.ts';
import { valueAt } from './gateway-client.ts';

const MIB = 1024 * 1024;
/** A server has two segments: the current one, and the next one, which is preallocated. */
const SEGMENT_BYTES = 16 * MIB;
const DISK_BYTES = 5 * SEGMENT_BYTES;
/** Leaves less space than a third segment needs. */
const BALLAST_BYTES = 2.5 * SEGMENT_BYTES;
const VALUE_BYTES = MIB;

/** Valid errors for a put while the leader's disk is full. */
const FULL_DISK_ERRORS = [
  'etcdserver: request timed out, possibly due to previous leader failure',
  'etcdserver: request timed out',
  'etcdserver: no leader',
  'etcdserver: mvcc: database space exceeded',
];

interface SmallDisk {
  readonly fill: () => void;
  readonly freeSpace: () => void;
  /** The number of large values that fill the disk. */
  readonly valueCount: number;
  /** Valid errors for a put to a server that has stopped itself. Empty if the server must not stop. */
  readonly stopErrors: readonly string[];
}

/** Called before the servers start. */
type Prepare = (cluster: DiskedCluster, context: TestContext) => (server: TortureServer) => SmallDisk;

/** On a full simulated disk, overwriting fails, too. So the server stops itself until there is free space. */
const simulated: Prepare = () => (server) => ({
  fill: () => server.setDiskFaults('disk', { roomBytes: MIB }),
  freeSpace: () => server.setDiskFaults('disk', {}),
  valueCount: 3,
  stopErrors: ['etcdserver: server stopped', 'ECONNRESET', 'ECONNREFUSED', 'EPIPE'],
});

/**
 * A full mounted disk allows overwriting. The values need a third segment, and do not fill the second one.
 */
const mounted: Prepare = (cluster, { skip }) => {
  skip(!cluster.mountDisks(DISK_BYTES), 'this machine does not allow mounting a tmpfs');
  return ({ dataDir }) => {
    const ballast = join(dataDir, 'ballast');
    return {
      fill: () => writeFileSync(ballast, Buffer.alloc(BALLAST_BYTES)),
      freeSpace: () => rmSync(ballast),
      valueCount: 24,
      stopErrors: [],
    };
  };
};

/**
 * Puts large values through the server, even if it is no longer the leader, and waits for each response.
 * Returns the acknowledged keys. A put that is rejected during an election takes no space, so the puts
 * continue until another server is the leader.
 */
async function fillUp(cluster: DiskedCluster, server: TortureServer, disk: SmallDisk) {
  const stored: string[] = [];
  for (let number = 0; number < disk.valueCount || !cluster.leaderBesides(server); number += 1) {
    const key = `filling/${number}`;
    const outcome = await cluster.gateway.put(server.endpoint, key, largeValue(key));
    if (outcome.kind === 'ok') stored.push(key);
    else expect([...FULL_DISK_ERRORS, ...disk.stopErrors]).toContain(outcome.reason);
  }
  return stored;
}

const largeValue = (key: string) => key.padEnd(VALUE_BYTES, '.');

describe.each([
  { name: 'simulated', prepare: simulated },
  { name: 'mounted', prepare: mounted },
])('a leader with a full disk ($name)', ({ prepare }) => {
  it('is replaced, loses nothing, and catches up once it has space (thesis §10.2.1)', async (context) => {
    const cluster = await DiskedCluster.prepare();
    const diskOf = prepare(cluster, context);
    await cluster.start();
    cluster.clients.start();
    const leader = await cluster.leader();
    const disk = diskOf(leader);

    disk.fill();
    const stored = await fillUp(cluster, leader, disk);
    const successor = await cluster.successorOf(leader);
    await cluster.progress(40);
    await eventually(`${leader.name} has stepped down`, () => leader.leaderId !== leader.name);
    disk.freeSpace();
    await cluster.expectHealed();

    expect(successor).not.toBe(leader);
    if (disk.stopErrors.length === 0) expect(leader.stops).toBe(0);
    for (const key of stored)
      expect((await valueAt(leader.endpoint, key)) === largeValue(key), key).toBe(true);
  });
});
