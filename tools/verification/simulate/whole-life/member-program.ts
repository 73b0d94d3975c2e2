/** The application in one process of a member. */

import { defined } from '../../../../runtime/base/assert.ts';
import type { OpenGroupOptions } from '../../../../runtime/groups/group-options.ts';
import { RaftHost, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';

/** How a program opens a group. A node counts as a program whose only group is SHARED_GROUP. */
export interface GroupSetup {
  readonly members?: readonly string[];
  readonly joinExisting?: boolean;
  readonly hasStateMachine: boolean;
}

/** The names of the groups of hosts that have a state machine begin with this. */
export const MACHINE_PREFIX = 'm';

export class MemberProgram {
  readonly member: RaftHost | RaftNode;
  readonly #setups: ReadonlyMap<string, GroupSetup>;
  readonly #groups = new Map<string, Promise<RaftNode>>();

  constructor(member: RaftHost | RaftNode, setups: ReadonlyMap<string, GroupSetup>) {
    this.member = member;
    this.#setups = setups;
    if (!(member instanceof RaftHost)) this.#groups.set(SHARED_GROUP, Promise.resolve(member));
  }

  get host(): RaftHost {
    if (this.member instanceof RaftHost) return this.member;
    throw new Error('This step needs hosts.');
  }

  /** Rejects unless the program has opened the group, at its start or with `open`. */
  async group(name: string): Promise<RaftNode> {
    const opening = this.#groups.get(name);
    if (opening === undefined) throw new Error(`${this.member.id} has not listed and opened ${name}.`);
    return await opening;
  }

  /** Opens the group as the operator has set it up, unless it is open. */
  open(name: string): Promise<RaftNode> {
    const { hasStateMachine, ...options } = defined(this.#setups.get(name));
    return this.#openOnce(name, { ...options, ...stateMachineOption({ hasStateMachine }) });
  }

  /** Opens what `groupNames` lists. Such a program knows the state machine by the name, and no members. */
  async openListed(): Promise<void> {
    for (const name of this.host.groupNames) {
      const options = stateMachineOption({ hasStateMachine: name.startsWith(MACHINE_PREFIX) });
      if (this.#setups.has(name)) await this.#openOnce(name, options);
      // A crash has left this replica, which the operator is about to delete. Its name may be taken.
      else await this.#openOnce(name, { ...options, onFailure: () => undefined }).catch(() => undefined);
    }
  }

  #openOnce(name: string, options: OpenGroupOptions): Promise<RaftNode> {
    const opening = this.#groups.get(name) ?? this.host.openGroup(name, options);
    this.#groups.set(name, opening);
    opening.catch(() => this.#groups.delete(name));
    return opening;
  }
}

export function stateMachineOption(setup: GroupSetup | undefined): { stateMachine?: StateMachine } {
  return setup?.hasStateMachine ? { stateMachine: keyList() } : {};
}

/** Each command is a key. A query returns all of them as JSON. */
function keyList(): StateMachine {
  let keys: string[] = [];
  const serialize = () => Buffer.from(JSON.stringify(keys));
  return {
    apply(command) {
      keys.push(Buffer.from(command).toString());
      return new Uint8Array(0);
    },
    query: serialize,
    snapshot() {
      const chunks = [serialize()];
      return { next: () => chunks.pop() ?? null, close: () => undefined };
    },
    restore() {
      const chunks: Buffer[] = [];
      return {
        write: (chunk) => void chunks.push(Buffer.from(chunk)),
        finish() {
          keys = JSON.parse(Buffer.concat(chunks).toString());
        },
        abandon: () => undefined,
      };
    },
  };
}
