/** The result of `raftchart admin status`. */

import { membersOf } from '../../../generated/vocabulary.ts';
import { RaftHost } from '../../groups/raft-host.ts';
import { NotLeaderError } from '../../raft/errors.ts';
import type { RaftNode } from '../../shared/raft-node.ts';
import { type TablesStatus, tablesStatus } from '../../tables/tables-status.ts';

export interface AdminTarget {
  readonly member: RaftNode | RaftHost;
  /** Why this member has last rejected each peer, or was rejected by it. */
  readonly rejections: ReadonlyMap<string, string>;
}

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

export async function adminStatus(
  { member, rejections }: AdminTarget,
  atLeader: boolean,
): Promise<AdminStatus> {
  if (!(member instanceof RaftHost)) return statusOf(member, atLeader, rejections);
  const shared = statusOf(await member.sharedNode(), atLeader, rejections);
  const { hosts, tables, isSettled, problems } = await tablesStatus(member);
  return {
    ...shared,
    hosts,
    tables,
    isSettled,
    problems: [...problems, ...shared.problems.filter((each) => each === FULL)],
  };
}

const FULL =
  'Maps and typed machines are at their quota, and refuse new data. Delete keys, or raise quotaBytes.';

function statusOf(node: RaftNode, atLeader: boolean, rejections: AdminTarget['rejections']): AdminStatus {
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
  const waiting = 'It waits for its data: after a restore, from the member whose id sorts first. Start that.';
  const withoutQuorum = 'Start a majority of the voters. If they are gone for good, restore a backup.';
  const rejected = (id: string) =>
    rejections.has(id) && `${id} is not connected, and was rejected: ${rejections.get(id)}`;
  const problems = [
    leaderId === null && `${node.id} knows no leader. ${members.length === 0 ? waiting : withoutQuorum}`,
    node.isStoreFull && FULL,
    diskIsFull && `The disk of ${node.id} is full. Free some space.`,
    ...members.map(
      ({ id, isConnected }) =>
        !isConnected &&
        (rejected(id) || `${id} is not connected. Start it, or remove it if its disk is gone for good.`),
    ),
  ].filter((problem) => problem !== false);
  const storeBytes = node.sharedStore.liveBytes;
  return { member: node.id, leader: leaderId, term: currentTerm, storeBytes, members, problems };
}
