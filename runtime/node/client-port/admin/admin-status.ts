/** The result of `raftchart admin status`. */

import { membersOf } from '../../../../generated/vocabulary.ts';
import { NotLeaderError } from '../../../base/errors.ts';
import { RaftHost } from '../../../groups/raft-host.ts';
import { describeProblem, type HealthProblem } from '../../../member/health.ts';
import type { RaftNode } from '../../../member/raft-node.ts';
import { awaitedFoundersText } from '../../../raft/requests/request-states.ts';
import { tablesOf } from '../../../tables/host-tables.ts';
import { clusterStatus, type TablesStatus } from '../../../tables/tables-status.ts';
import { LATEST_CLUSTER_VERSION } from '../../cluster/cluster-version.ts';
import { growProblem } from '../../cluster/grow.ts';
import type { History } from '../../cluster/history.ts';
import { historyKeeperOf, partsOfNode } from '../../data-directory/member-parts.ts';
import type { PlaintextFallback, TcpTransport } from '../../transport/tcp-transport.ts';
import { actorProblems } from './actor-calls.ts';
import { awaitedFoundersOf, healthOfMembers, versionsOfMembers } from './member-health.ts';

export interface AdminTarget {
  readonly member: RaftNode | RaftHost;
  readonly transport: Pick<TcpTransport, 'clusterVersion' | 'plaintextFallbacks'>;
  /** Why this member has last rejected each peer, or was rejected by it. */
  readonly rejections: ReadonlyMap<string, string>;
}

export interface AdminStatus extends Partial<Pick<TablesStatus, 'hosts' | 'tables' | 'isSettled'>> {
  /** The member that has responded. */
  readonly member: string;
  /** The version of the package that it runs. */
  readonly raftchartVersion: string;
  /** The one that the member uses, and the highest that it supports. */
  readonly clusterVersion: { readonly current: number; readonly supported: number };
  /** Null until the member knows it. */
  readonly history: History | null;
  /** On hosts, the next four fields describe the group of locks, maps and typed machines. */
  readonly leader: string | null;
  readonly term: number;
  readonly storeBytes: number;
  /** Only with a state machine on disk: its saved size on the member that has responded. */
  readonly machineBytes?: number | undefined;
  /** The machine version that is active. Hosts omit it, here and in `members`. */
  readonly machineVersion?: number;
  readonly members: readonly {
    readonly id: string;
    readonly role: 'leader' | 'follower' | 'learner';
    readonly address: string;
    readonly isConnected: boolean;
    /** The leader's entries that the member lacks. Null unless the leader has responded. */
    readonly lag: number | null;
    /** The member's option of that name. Null if it does not respond. */
    readonly machineVersion?: number | null;
  }[];
  readonly problems: readonly string[];
}

type GroupStatus = Omit<AdminStatus, 'clusterVersion' | 'history'>;

export async function adminStatus(target: AdminTarget, atLeader: boolean): Promise<AdminStatus> {
  const { transport } = target;
  const [status, fallbacks] = await Promise.all([
    groupStatus(target, atLeader),
    transport.plaintextFallbacks(),
  ]);
  const admission = historyKeeperOf(target.member)?.admission;
  // A restored server that lacks the first snapshot knows no members, and a foreign peer need not be one.
  const isNamed = (text: string) => status.problems.some((problem) => problem.includes(text));
  const mismatches = [...(admission?.mismatches().values() ?? [])].filter((text) => !isNamed(text));
  return {
    ...status,
    history: admission?.history ?? null,
    clusterVersion: { current: transport.clusterVersion, supported: LATEST_CLUSTER_VERSION },
    problems: [...status.problems, ...mismatches, ...fallbacks.map(fallbackProblem)],
  };
}

const fallbackProblem = ({ from, to }: PlaintextFallback) =>
  `${from} has a TLS secret, but talks to ${to} without TLS: ${to} has another secret, or none. ` +
  'Restart the one that differs with the tls.secret of the others. Keep trustNetwork until then.';

async function groupStatus({ member, rejections }: AdminTarget, atLeader: boolean): Promise<GroupStatus> {
  const node = member instanceof RaftHost ? await member.sharedNode() : member;
  if (atLeader && node.status().leaderId !== node.id) throw new NotLeaderError('it is not the leader');
  const ofStore = [...(node.isStoreFull ? [FULL] : []), ...actorProblems(node)];
  if (member instanceof RaftHost) {
    if (member.joinExisting && tablesOf(member) === undefined) {
      const advice =
        'It does so once it uses a table, lock or map. Check that it reaches a host in its peers.';
      return { ...statusOf(node), problems: [`${member.id} has not joined the cluster. ${advice}`] };
    }
    const { hosts, tables, isSettled, problems } = await clusterStatus(member, { withOwnGroups: true });
    return { ...statusOf(node), hosts, tables, isSettled, problems: [...problems, ...ofStore] };
  }
  const [health, versions] = await Promise.all([healthOfMembers(node), versionsOfMembers(node)]);
  // A member that has connected meanwhile was not asked, so nothing shows that it is healthy.
  const status = statusOf(node, (id) => health.has(id));
  const ofMembers = memberProblems(status, health, rejections, awaitedFoundersOf(node));
  const problems = [...ofStore, ...ofMembers, growProblem(node, partsOfNode(node)?.options)];
  return {
    ...status,
    machineVersion: node.status().machineVersion,
    members: status.members.map((each) => ({ ...each, machineVersion: versions.get(each.id) ?? null })),
    problems: problems.filter((problem) => problem !== false),
  };
}

const FULL =
  'Maps and typed machines are at their quota, and refuse new data. Delete keys, or raise quotaBytes.';

function statusOf(node: RaftNode, wasConnected = (_id: string) => true): Omit<GroupStatus, 'problems'> {
  const { leaderId, currentTerm, configuration, followers, lastLogIndex, raftchartVersion, machineBytes } =
    node.status();
  const leads = leaderId === node.id;
  const members = membersOf(configuration).map((id) => {
    const following = configuration.voters.includes(id) ? 'follower' : 'learner';
    const { matchIndex = lastLogIndex } = followers[id] ?? {};
    return {
      id,
      role: id === leaderId ? 'leader' : following,
      address: configuration.addresses.find((each) => each.id === id)?.address ?? '',
      isConnected: id === node.id || (wasConnected(id) && node.isReachable(id)),
      // A new leader knows nothing about a member that is down.
      lag: leads && matchIndex > 0 ? lastLogIndex - matchIndex : null,
    } as const;
  });
  const storeBytes = node.sharedStore.liveBytes;
  return {
    member: node.id,
    raftchartVersion,
    leader: leaderId,
    term: currentTerm,
    storeBytes,
    machineBytes,
    members,
  };
}

function memberProblems(
  { member, leader, members }: Omit<GroupStatus, 'problems'>,
  health: ReadonlyMap<string, HealthProblem | null>,
  rejections: AdminTarget['rejections'],
  awaitedFounders: readonly string[] | undefined,
): readonly string[] {
  const waiting =
    'It waits for its data. If it is new, run add-member. After a restore, start the member whose id sorts first.';
  const withoutQuorum = members.some(({ id, isConnected }) => !isConnected && rejections.has(id))
    ? 'It rejects other members, which may be serving.'
    : 'Start a majority of the voters. If they are gone for good, restore a backup.';
  const rejected = (id: string) =>
    rejections.has(id) && `${id} is not connected, and was rejected: ${rejections.get(id)}`;
  const otherwise = members.length === 0 ? waiting : withoutQuorum;
  const next = awaitedFounders ? awaitedFoundersText(awaitedFounders) : otherwise;
  const orRemove = awaitedFounders ? '' : ', or remove it if its disk is gone for good';
  return [
    leader === null && `${member} knows no leader. ${next}`,
    ...[...health].map(
      ([id, problem]) =>
        problem !== null && (problem !== 'noLeader' || leader !== null) && describeProblem(id, problem),
    ),
    ...members.map(
      ({ id, isConnected }) =>
        !isConnected && (rejected(id) || `${id} is not connected. Start it${orRemove}.`),
    ),
  ].filter((problem) => problem !== false);
}
