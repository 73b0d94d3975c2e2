/** Random sequences of lock requests on a cluster, compared with the grant algorithm of the Web Locks API. */

import fc from 'fast-check';
import { expect } from 'vitest';
import type { Lock, LockMode } from '../../../../runtime/calls/locks/locks.ts';
import type { NodeCluster } from '../../raft/node-cluster.ts';

interface Step {
  /** `end` ends the job of a request, or withdraws the request if it is waiting. */
  readonly action: 'request' | 'ifAvailable' | 'end';
  readonly id: string;
  readonly name: string;
  readonly mode: LockMode;
  /** Chooses the request to end. */
  readonly position: number;
}

export const anyScript: fc.Arbitrary<Step[]> = fc.array(
  fc.record({
    action: fc.constantFrom('request', 'request', 'ifAvailable', 'end', 'end'),
    id: fc.constantFrom('n1', 'n2', 'n3'),
    name: fc.constantFrom('a', 'a', 'a', 'ä/shared-1.1'),
    mode: fc.constantFrom('shared', 'exclusive', 'shared'),
    position: fc.nat(20),
  }),
  { minLength: 12, maxLength: 24 },
);

interface Request {
  readonly clientId: string;
  readonly name: string;
  readonly mode: LockMode;
  /** Undefined until the job starts. */
  lock?: Lock | null;
  end(): void;
}

const conflict = (one: Request, other: Request) =>
  one.name === other.name && (one.mode === 'exclusive' || other.mode === 'exclusive');

const describe = ({ clientId, name, mode }: Omit<Request, 'end'>) => `${clientId} ${mode} ${name}`;

export async function checkScript(cluster: NodeCluster, script: readonly Step[]): Promise<void> {
  const queue: Request[] = [];
  // Followers learn of a commit with the next heartbeat.
  const pass = async () => {
    for (let round = 0; round < 4; round += 1) await cluster.advance(30);
  };
  for (const step of script) {
    if (step.action === 'end') {
      queue.splice(step.position % queue.length, 1)[0]?.end();
      await pass();
    } else {
      const request = send(cluster, step);
      await pass();
      const isRefused = step.action === 'ifAvailable' && queue.some((older) => conflict(older, request));
      if (isRefused) expect(request.lock).toBeNull();
      else queue.push(request);
    }
    const querying = cluster.node('n1').locks.query();
    await pass();
    const { held, pending } = await querying;

    const holders = queue.filter(
      (one, index) => !queue.slice(0, index).some((older) => conflict(older, one)),
    );
    expect(queue.filter(({ lock }) => lock?.isHeld())).toEqual(holders);
    expect(held.map(describe)).toEqual(holders.map(describe));
    expect(held.map(({ token }) => token)).toEqual(holders.map(({ lock }) => lock?.token));
    expect(pending.map(describe)).toEqual(queue.filter((one) => !holders.includes(one)).map(describe));
  }
}

function send(cluster: NodeCluster, { action, id, name, mode }: Step): Request {
  const withdrawal = new AbortController();
  const request: Request = { clientId: id, name, mode, end: () => withdrawal.abort() };
  const job = (lock: Lock | null) =>
    new Promise<void>((resolve) => {
      request.lock = lock;
      request.end = resolve;
    });
  const options = { signal: withdrawal.signal, ifAvailable: action === 'ifAvailable' };
  const requesting = cluster
    .node(id)
    .locks.request(name, mode === 'shared' ? { ...options, mode } : options, job);
  requesting.catch(() => {});
  return request;
}
