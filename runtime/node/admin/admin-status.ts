/** The result of `raftchart admin status`. */

import { membersOf } from '../../../generated/vocabulary.ts';
import { RaftHost } from '../../groups/raft-host.ts';
import { NotLeaderError } from '../../raft/errors.ts';
import type { RaftNode } from '../../shared/raft-node.ts';
import { type TablesStatus, tablesStatus } from '../../tables/tables-status.ts';

export interface AdminStatus extends Partial<Pick<TablesStatus, 'hosts' | 'tables' | 'isSettled'>> {
  /** The member that has responded. */
  readonly member: string;
  /** On hosts, the next four fields describe the group of locks, maps and typed machines. */
  readonly leader: string | null;
  readonly term: number;
  readonly storeBytes: number;
  readonly members: readonly {
    readonly id: string;
    readonly role: 'leader' | 'follower' | 'learner';
    readonly address: string;
    readonly isConnected: boolean;
    /** The leader's entries that the member lacks. Null unless the leader has responded. */
    readonly lag: number | null;
  }[];
  readonly problems: readonly string[];
}

export async function adminStatus(member: RaftNode | RaftHost, atLeader: boolean): Promise<AdminStatus> {
  if (!(member instanceof RaftHost)) return statusOf(member, atLeader);
  const shared = statusOf(await member.sharedNode(), atLeader);
  const { hosts, tables, isSettled, problems } = await tablesStatus(member);
  return { ...shared, hosts, tables, isSettled, problems };
}

function statusOf(node: RaftNode, atLeader: boolean): AdminStatus {
  const { leaderId, currentTerm, configuration, followers, lastLogIndex, diskIsFull } = node.status();
  const leads = leaderId === node.id;
  if (atLeader && !leads) throw new NotLeaderError('it is not the leader');
  const members = membersOf(configuration).map((id) => {
    const following = configuration.voters.includes(id) ? 'follower' : 'learner';
    const { matchIndex = lastLogIndex } = followers[id] ?? {};
    return {
      id,
      role: id === leaderId ? 'leader' : following,
      address: configuration.addresses.find((each) => each.id === id)?.address ?? '',
      isConnected: id === node.id || node.isReachable(id),
      // A new leader knows nothing about a member that is down.
      lag: leads && matchIndex > 0 ? lastLogIndex - matchIndex : null,
    } as const;
  });
  const problems = [
    leaderId === null &&
      `${node.id} knows no leader. Start a majority of the voters. If they are gone for good, restore a backup.`,
    diskIsFull && `The disk of ${node.id} is full. Free some space.`,
    ...members.map(
      ({ id, isConnected }) =>
        !isConnected && `${id} is not connected. Start it, or remove it if its disk is gone for good.`,
    ),
  ].filter((problem) => problem !== false);
  const storeBytes = node.sharedStore.liveBytes;
  return { member: node.id, leader: leaderId, term: currentTerm, storeBytes, members, problems };
}
