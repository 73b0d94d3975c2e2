/** The application in one process of a member. */

import { RaftHost, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';

/** How a program opens a group. A node counts as a program whose only group is SHARED_GROUP. */
export interface GroupSetup {
  readonly members?: readonly string[];
  readonly joinExisting?: boolean;
  readonly hasStateMachine: boolean;
}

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

  /** Opens the group at the first call. */
  group(name: string): Promise<RaftNode> {
    const opening = this.#groups.get(name) ?? this.#open(name);
    this.#groups.set(name, opening);
    return opening;
  }

  async #open(name: string): Promise<RaftNode> {
    const setup = this.#setups.get(name);
    if (setup === undefined) throw new Error(`${this.member.id} does not run ${name}.`);
    const { hasStateMachine, ...options } = setup;
    return await this.host.openGroup(name, { ...options, ...stateMachineOption(setup) });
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
