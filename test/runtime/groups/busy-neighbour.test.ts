/** A busy group does not disturb the other groups on its hosts. Time is virtual. */

import { expect, it } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { HostClock } from '../../../runtime/groups/host-clock.ts';
import { RaftNode } from '../../../runtime/member/raft-node.ts';
import type { Clock, RunningTimer } from '../../../runtime/raft/clock/clock.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { MemoryNetwork } from '../../../runtime/raft/transport/memory-transport.ts';

const HOSTS = ['n1', 'n2', 'n3'] as const;
/** 1 Gbit/s, shared by all groups. */
const BYTES_PER_MS = 125_000;
const MIB = 2 ** 20;
const SLOW_MS = 20;

/** A host's event loop, which runs nothing else while a command blocks it. */
class Loop implements Clock {
  readonly #world: VirtualClock;
  #blockedUntilMs = 0;
  readonly #tasks: (() => void)[] = [];

  constructor(world: VirtualClock) {
    this.#world = world;
  }

  nowMs(): number {
    return Math.max(this.#world.nowMs(), this.#blockedUntilMs);
  }

  block(forMs: number): void {
    this.#blockedUntilMs = this.nowMs() + forMs;
  }

  defer(task: () => void): void {
    this.#world.defer(() => this.run(task));
  }

  startTimer(delayMs: number, fire: () => void): RunningTimer {
    let isCancelled = false;
    const cancel = () => {
      isCancelled = true;
    };
    const delay = this.nowMs() + delayMs - this.#world.nowMs();
    this.#world.startTimer(delay, () => this.run(() => isCancelled || fire()));
    return { cancel };
  }

  /** Tasks run one after the other. */
  run(task: () => void): void {
    this.#tasks.push(task);
    if (this.#tasks.length === 1) this.#next();
  }

  #next(): void {
    for (let [task] = this.#tasks; task !== undefined; [task] = this.#tasks) {
      const waitMs = this.nowMs() - this.#world.nowMs();
      if (waitMs > 0) return void this.#world.startTimer(waitMs, () => this.#next());
      task();
      this.#tasks.shift();
    }
  }
}

class World {
  readonly clock = new VirtualClock();
  readonly #loops = new Map<string, Loop>(HOSTS.map((name) => [name, new Loop(this.clock)]));
  readonly #clocks = new Map<string, Clock>(
    [...this.#loops].map(([name, loop]) => [name, new HostClock(loop)]),
  );
  /** For each pair of hosts, the time at which its last message arrives. */
  readonly #arrivals = new Map<string, number>();

  loop(name: string): Loop {
    return this.#loops.get(name) as Loop;
  }

  /** A group that n1 leads. */
  async open(machineOf: (host: string) => StateMachine): Promise<readonly RaftNode[]> {
    const network = new MemoryNetwork({
      defer: (task) => this.clock.defer(task),
      route: ({ from, to, bytes }, deliver) => {
        const line = `${from} ${to}`;
        const now = this.clock.nowMs();
        const arrivesMs = Math.max(now, this.#arrivals.get(line) ?? 0) + bytes.byteLength / BYTES_PER_MS;
        this.#arrivals.set(line, arrivesMs);
        this.clock.startTimer(arrivesMs - now, () => this.loop(to).run(deliver));
      },
    });
    const nodes = HOSTS.map(
      (id) =>
        new RaftNode({
          id,
          voters: HOSTS,
          storage: new MemoryStorage(),
          random: () => 0.5,
          transport: network.join(id as NodeId),
          clock: this.#clocks.get(id) as Clock,
          stateMachine: machineOf(id),
        }),
    );
    await Promise.all(nodes.map((node) => node.start()));
    nodes[0]?.trigger({ type: 'ElectionRequested' });
    await this.advance(100);
    return nodes;
  }

  async advance(byMs: number): Promise<void> {
    for (let ms = 0; ms < byMs; ms += 5) {
      this.clock.advance(5);
      for (let round = 0; round < 10; round += 1) {
        this.clock.runDeferred();
        await Promise.resolve();
      }
    }
  }
}

it('slow commands and 8 MiB writes cause no election in other groups', async () => {
  const world = new World();
  const answer = new Uint8Array(1);
  const quick = { apply: () => answer, query: () => answer };
  const slow = (host: string) => ({
    ...quick,
    apply: () => {
      world.loop(host).block(SLOW_MS);
      return answer;
    },
  });
  const others = [await world.open(() => quick), await world.open(() => quick)];
  const busy = await world.open(slow);
  const states = () =>
    others.map((nodes) => nodes.map((node) => [node.status().leaderId, node.status().currentTerm]));
  const before = states();
  expect(before.flat()).toEqual(Array.from({ length: 6 }, () => ['n1', 1]));

  const commands = [...[4, 3.9].map((mib) => new Uint8Array(mib * MIB)), ...Array(200).fill(answer)];
  const answers = Promise.all(commands.map((command: Uint8Array) => busy[0]?.propose(command)));
  await world.advance(commands.length * SLOW_MS + 1000);

  await answers;
  expect(states()).toEqual(before);
  await Promise.all([...others, busy].flat().map((node) => node.stop()));
});
