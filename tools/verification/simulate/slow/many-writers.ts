/** Many processes import at once. Their writes must succeed, and must not cross the links again and again. */

import { type NodeWithStore, openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { SharedStore } from '../../../../runtime/calls/shared-store.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { HostProgram } from '../hosts/host-program.ts';
import type { HostDependencies, SimulatedHost } from '../hosts/simulated-host.ts';
import type { WatchedGroup } from '../hosts/watched-groups.ts';
import { IMPORT, type SlowPlan } from './slow-plan.ts';

const PAYLOAD_BYTES = IMPORT.values * IMPORT.valueBytes;

export class ManyWriters {
  readonly #dependencies: HostDependencies;
  readonly #group: WatchedGroup;
  pendingCount = IMPORT.values;

  constructor(dependencies: HostDependencies, group: WatchedGroup) {
    this.#dependencies = dependencies;
    this.#group = group;
  }

  start(plan: SlowPlan, hosts: readonly SimulatedHost[]): void {
    const random = this.#dependencies.world.random.fork('writers');
    const distant = hosts.filter(({ number }) => !plan.near.includes(number));
    const used =
      plan.writersAt === 'allMembers' ? hosts : random.sample(distant.length > 0 ? distant : hosts, 1);
    for (const replica of this.#group.replicas) replica.sentBytes.clear();
    for (let writer = 0; writer < plan.writerCount; writer += 1)
      this.#write(random.pick(used).program as HostProgram, plan);
  }

  /** Null once all writes have ended. */
  missing(): string | null {
    for (const { id, sentBytes } of this.#group.replicas)
      for (const [to, bytes] of sentBytes) {
        const seen = `It has sent ${bytes} bytes of commands to ${to}, for a payload of ${PAYLOAD_BYTES}.`;
        if (bytes > 2 * PAYLOAD_BYTES) this.#dependencies.world.fail('resent', id, seen);
      }
    return this.pendingCount > 0 ? `${this.pendingCount} writes of the import have not ended.` : null;
  }

  /** The writer has a session and a window of its own, like a client with a fast link to this member. */
  #write(program: HostProgram, { writerCount }: SlowPlan): void {
    const member = this.#nodeOf(program).sharedStore;
    const store = new SharedStore({
      clock: program.environment.clock,
      propose: (command) => member.relay('command', command),
      read: (query) => member.relay('query', query),
    });
    const sharedStore = Object.assign(store, { follow: member.follow.bind(member) });
    const value = 'x'.repeat(IMPORT.valueBytes);
    for (let left = IMPORT.values / writerCount; left > 0; left -= 1)
      void program.call('import', async () => {
        await unmergedMap({ sharedStore }, 'import')
          .set('key', value)
          .catch((error) => program.world.fail('import', program.id, `A write has failed: ${error}`));
        this.pendingCount -= 1;
      });
  }

  #nodeOf({ openNodes }: HostProgram): RaftNode {
    return openNodes.get(this.#group.name) as RaftNode;
  }
}

/**
 * A map that has the windows of its process, but its own queue for each key. Writes through many of them load
 * the links like those of different keys, and need the memory of one.
 */
export function unmergedMap({ sharedStore: store }: NodeWithStore, name: string, skipsWindows = false) {
  const [read, change, follow] = [store.read.bind(store), store.change.bind(store), store.follow.bind(store)];
  return openMap({ sharedStore: { ...(skipsWindows ? {} : store), read, change, follow } }, name);
}
