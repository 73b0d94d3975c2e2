/**
 * The events that may happen to a server, other than the arrival of messages. Add a new kind of event or
 * fault here, and its bound in bounds.ts.
 */

import type {
  ClientProposal,
  ClientRead,
  CompactionRequested,
  ElectionRequested,
  FollowerRole,
  LogIndex,
  MemberChange,
  NodeId,
  ServerState,
} from '../../../generated/vocabulary.ts';
import { isLeader, lastIndexOf } from '../../../spec/properties/cluster-view.ts';
import { membersOf } from '../../../spec/rules/membership.ts';
import { otherLocalEvents } from '../../lib/chart/sample-events.ts';
import { type Allowance, type Bounds, type ChangeKind, mostCounted } from './bounds.ts';
import {
  hasSnapshotUnderWay,
  hasWriteUnderWay,
  isApplying,
  type LocalEvent,
  type LocalState,
} from './local-state.ts';

export interface EnabledEvent {
  readonly localEvent: LocalEvent;
  /** The bounded counter that the event increments; null if it is not counted. */
  readonly spends: Allowance | null;
  /**
   * The event is enabled only while its counter has exactly this value; null if it is enabled at any value.
   */
  readonly onlyIfSpent: number | null;
}

const electionRequested: ElectionRequested = { type: 'ElectionRequested' };
const compactionRequested: CompactionRequested = { type: 'CompactionRequested' };

/** Each request has a distinct command. */
const proposals: readonly ClientProposal[] = Array.from({ length: mostCounted }, (_, index) => ({
  type: 'ClientProposal',
  token: index + 1,
  commands: [Uint8Array.of(index + 1)],
}));

/** Each read has a distinct token. */
const reads: readonly ClientRead[] = Array.from({ length: mostCounted }, (_, index) => ({
  type: 'ClientRead',
  token: 100 + index,
  count: 1,
}));

/** `servers` are all servers of the cluster. A leader may add any of them. */
export function enabledEventsOf(
  local: LocalState,
  bounds: Bounds,
  servers: readonly NodeId[],
): readonly EnabledEvent[] {
  return [
    ...enabledRequests(local, bounds),
    ...enabledTimeouts(local, bounds),
    ...(bounds.elections > 0 ? [enabled(electionRequested, 'elections')] : []),
    ...(bounds.compactions > 0 ? [enabled(compactionRequested, 'compactions')] : []),
    ...(hasWriteUnderWay(local) ? [enabled({ type: 'WriteEnded' }, null)] : []),
    ...(isApplying(local) ? enabledApplications(local) : []),
    ...(hasSnapshotUnderWay(local) ? [enabled({ type: 'SnapshotWritten' }, null)] : []),
    ...(bounds.restarts > 0 ? enabledCrashes(local) : []),
    ...enabledOperatorRequests(local, bounds, servers),
    ...reads
      .slice(0, bounds.reads)
      .map((localEvent, spent): EnabledEvent => ({ localEvent, spends: 'reads', onlyIfSpent: spent })),
    ...[...local.server.followers.values()].flatMap((progress) => enabledFollowerEvents(progress, bounds)),
    ...(bounds.newEvents > 0 ? otherLocalEvents({ state: local.server, servers }) : []).map((event) =>
      enabled(event, 'newEvents'),
    ),
  ];
}

const enabled = (localEvent: LocalEvent, spends: Allowance | null): EnabledEvent => ({
  localEvent,
  spends,
  onlyIfSpent: null,
});

function enabledRequests({ server }: LocalState, { requests, log }: Bounds): readonly EnabledEvent[] {
  if (lastIndexOf(server) >= log) return [];
  return proposals
    .slice(0, requests)
    .map((localEvent, spent) => ({ localEvent, spends: 'requests', onlyIfSpent: spent }));
}

/**
 * The events by which the state machine reports that it has applied the next entry, or all pending entries.
 */
function enabledApplications({
  server: { lastApplied, applyingIndex },
}: LocalState): readonly EnabledEvent[] {
  const indexes = new Set([lastApplied + 1, applyingIndex]);
  return [...indexes].map((index) => enabled({ type: 'EntriesApplied', index: index as LogIndex }, null));
}

/**
 * Operator requests. Any server may receive them, because in an edited spec a follower may do more than
 * reject them.
 */
function enabledOperatorRequests(
  local: LocalState,
  bounds: Bounds,
  servers: readonly NodeId[],
): readonly EnabledEvent[] {
  const changes = bounds.changes === 0 ? [] : changesOf(local.server, bounds.kinds, servers);
  const others = bounds.transfers === 0 ? [] : servers.filter((id) => id !== local.server.id);
  return [
    ...changes.map((change) =>
      enabled({ type: 'ReconfigurationRequested', token: 0, changes: change }, 'changes'),
    ),
    // Always name a target. Otherwise the leader would choose among equally suitable followers by id, which
    // would make symmetry reduction unsound.
    ...others.map((target) => enabled({ type: 'TransferRequested', token: 0, target }, 'transfers')),
  ];
}

/**
 * Events for the chart of one follower: its timers expire, or the connection is lost. While the leader
 * probes, a lost connection would only add states without new behavior, so that event is omitted.
 */
function enabledFollowerEvents(
  { id, role }: { id: NodeId; role: FollowerRole },
  bounds: Bounds,
): readonly EnabledEvent[] {
  if (bounds.retries === 0) return [];
  const retry: LocalEvent = { type: 'FollowerTimeout', id, timer: 'probeRetry' };
  const patience: LocalEvent = { type: 'FollowerTimeout', id, timer: 'snapshotPatience' };
  const lost: LocalEvent = { type: 'PeerUnreachable', peer: id };
  return [
    ...(role.startsWith('probe.free') ? [] : [enabled(retry, 'retries')]),
    ...(role.startsWith('snapshot.taking.waiting') ? [enabled(patience, 'retries')] : []),
    ...(role.startsWith('probe') ? [] : [enabled(lost, 'retries')]),
  ];
}

function enabledTimeouts({ timers, server }: LocalState, bounds: Bounds): readonly EnabledEvent[] {
  const leads = isLeader({ running: true, role: server.role });
  return timers.flatMap((timer) => {
    const spends = timer === 'heartbeatInterval' ? 'heartbeats' : 'timeouts';
    if (bounds[spends] === 0) return [];
    // On a follower this timer only ends leader stickiness and sends nothing, so it is not counted.
    const isFree = timer === 'minimumElectionTimeout' && !leads;
    return [enabled({ type: 'Timeout', timer }, isFree ? null : spends)];
  });
}

/**
 * A crash may leave any prefix of the current write on the disk, with or without the current snapshot. The
 * server restarts at once.
 */
function enabledCrashes(local: LocalState): readonly EnabledEvent[] {
  const snapshots = hasSnapshotUnderWay(local) ? [false, true] : [false];
  return Array.from({ length: local.disk.underWay + 1 }, (_, keptCount) =>
    snapshots.map((hasSnapshot) => enabled({ type: 'Crashed', keptCount, hasSnapshot }, 'restarts')),
  ).flat();
}

type Changes = readonly MemberChange[];

/** The membership changes that can be requested in this configuration, even if another is in progress. */
function changesOf(
  { configuration }: Pick<ServerState, 'configuration'>,
  kinds: readonly ChangeKind[],
  servers: readonly NodeId[],
): readonly Changes[] {
  const { voters, learners } = configuration;
  const members = membersOf(configuration);
  const outside = servers.filter((id) => !members.includes(id));
  const byKind: Readonly<Record<ChangeKind, () => readonly Changes[]>> = {
    addLearner: () => outside.map((id) => [change('addLearner', id)]),
    addFutureVoter: () => outside.map((id) => [change('addFutureVoter', id)]),
    addVoter: () => outside.map((id) => [change('addVoter', id)]),
    promote: () => learners.map((id) => [change('promote', id)]),
    remove: () => [...voters, ...learners].map((id) => [change('remove', id)]),
    replace: () =>
      outside.flatMap((id) => voters.map((voter) => [change('addVoter', id), change('remove', voter)])),
  };
  return kinds.flatMap((kind) => byKind[kind]());
}

const change = (kind: MemberChange['kind'], id: NodeId): MemberChange => ({ kind, id, address: '' });
