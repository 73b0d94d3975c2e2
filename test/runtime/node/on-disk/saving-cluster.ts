/** Three nodes with a state machine on disk, on the simulator's machines. A tick is a millisecond. */

import { expect } from 'vitest';
import { defined } from '../../../../runtime/base/assert.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { type OpenNodeOptions, openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import { onDisk } from '../../../../runtime/raft/disk-machine.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { DATA_DIRECTORY } from '../../../../tools/verification/simulate/hosts/simulated-files.ts';
import { SimulatedMachine } from '../../../../tools/verification/simulate/hosts/simulated-machine.ts';
import { SimulatedWires } from '../../../../tools/verification/simulate/hosts/simulated-wires.ts';
import { World } from '../../../../tools/verification/simulate/world.ts';
import { ADD, SavedCounter } from './saved-counter.ts';

export const MEBIBYTE = 1024 * 1024;
export const FILE_BYTES = 24 * MEBIBYTE;
/** The commands that `maxUnsavedBytes` allows. */
export const MAX_UNSAVED = 80;
export const PEERS = { n1: '127.0.0.1:2380', n2: '127.0.0.2:2380', n3: '127.0.0.3:2380' };

/** No member has started yet. */
export function machines({ bytesPerTick = 100_000, roundTripTicks = 2 }) {
  const plan = drawHostsPlan(1, 0, { slow: true });
  const slow = { ...defined(plan.slow), roundTripTicks, near: [] };
  const world = new World({ ...plan, slow, bytesPerTick }, null);
  world.timeline.settlesAllPromises = true;
  const wires = new SimulatedWires(world);
  const problems: string[] = [];
  const pass = (ticks: number) => world.advance(ticks, plan.eagerTurns);
  const finish = async <Result>(call: Promise<Result>) => {
    let isSettled = false;
    void Promise.allSettled([call]).then(() => (isSettled = true));
    while (!isSettled) await pass(1);
    return await call;
  };
  const memberOf = (number: number) => {
    const member = {
      machine: new SimulatedMachine(number, world, wires),
      counter: new SavedCounter(undefined, FILE_BYTES),
      node: undefined as unknown as RaftNode,
      /** Makes each further save take so long. */
      slowDown(ticks: number) {
        const save = SavedCounter.prototype.save.bind(member.counter);
        member.counter.save = (id) => world.timeline.sleep(ticks).then(() => save(id));
      },
      async start(options: Partial<OpenNodeOptions> = {}) {
        const opening = openNodeIn(member.machine.boot(), {
          id: `n${number + 1}`,
          dataDir: DATA_DIRECTORY,
          clusterToken: 'on disk',
          peers: PEERS,
          priorities: { n1: 1 },
          // Left from the time in memory. It must not shorten the log that a follower needs.
          compactionLimits: { keptEntries: 2 },
          stateMachine: onDisk(member.counter, { maxUnsavedBytes: MAX_UNSAVED * (512 + ADD.length) }),
          onProblem: ({ kind, detail }) =>
            ['snapshotRefused', 'saveDelayed'].includes(kind) && problems.push(detail),
          ...options,
        });
        member.node = await finish(opening);
      },
    };
    return member;
  };
  const [n1, n2, n3] = [memberOf(0), memberOf(1), memberOf(2)];
  const add = async (count: number) => {
    for (let done = 0; done < count; done += 1) await finish(n1.node.propose(ADD));
  };
  return { n1, n2, n3, wires, timeline: world.timeline, problems, pass, finish, add };
}

/** n1 leads. */
export async function cluster(bytesPerTick = 100_000) {
  const created = machines({ bytesPerTick });
  const { n1, n2, n3, pass } = created;
  for (const member of [n1, n2, n3]) await member.start();
  await pass(8000);
  expect(n1.node.status().leaderId).toBe('n1');
  return created;
}

/** n3 is down, and lacks more than the log holds. */
export async function beforeTransfer(bytesPerTick?: number) {
  const started = await cluster(bytesPerTick);
  await started.add(20);
  await started.pass(100);
  started.n3.machine.crash();
  await started.add(5 * MAX_UNSAVED);
  await started.pass(2000);
  started.n1.counter.readBytes = 0;
  return started;
}
