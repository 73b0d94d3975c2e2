/** An operator's access to durable actors. The member knows only the name of their typed machine. */

import { invalidArgument } from '../../../base/option-checks.ts';
import { openMachine } from '../../../calls/machines/open-machine.ts';
import { keysWith, statePrefix } from '../../../calls/store-keys.ts';
import { RaftHost } from '../../../groups/raft-host.ts';
import type { RaftNode } from '../../../member/raft-node.ts';
import { range } from '../../../store/build-requests.ts';
import type { ActorStoreCall } from '../../clients/admin-protocol.ts';

const MACHINE = 'raftchart-actors';

export async function callActorStore(member: RaftNode | RaftHost, { kind, name, argument }: ActorStoreCall) {
  const node = member instanceof RaftHost ? await member.sharedNode() : member;
  if (node.sharedStore.mapsOf(MACHINE)?.length === 0)
    throw invalidArgument(
      `Cannot reach actors through ${node.id}: it has no actorStore in its option machines.`,
    );
  const calls: Record<string, (argument: unknown) => Promise<unknown>> = openMachine(node, MACHINE)[
    kind === 'commands' ? kind : 'queries'
  ] as never;
  return { result: await calls[name]?.(argument) };
}

/** For the status. It reads the local replica, so it also works without a leader. */
export function actorProblems({ sharedStore }: RaftNode): readonly string[] {
  const found = sharedStore.readLocal(range(keysWith(statePrefix(MACHINE, 'problems')), { countOnly: true }));
  const count = found.kind === 'range' ? found.count : 0;
  if (count === 0) return [];
  return [
    `Durable actors have ${count} ${count === 1 ? 'problem' : 'problems'}. raftchart admin actors lists them.`,
  ];
}
