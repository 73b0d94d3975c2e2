/**
 * The group behind a host's `sharedStore` follows the membership of the directory, which the planner keeps up
 * to date as hosts join, retire or are lost.
 */

import { membersOf } from '../../generated/vocabulary.ts';
import type { RaftHost } from '../groups/raft-host.ts';
import type { NodeStatus } from '../raft/node-status.ts';
import type { RequestedChange } from '../raft/requests/requested-changes.ts';
import type { RaftNode } from '../shared/raft-node.ts';
import { HostTables } from './host-tables.ts';
import type { ClusterView } from './planner/cluster-view.ts';

const CHECK_INTERVAL_MS = 1000;

/** Runs until the node stops. Only the leader acts, and a step that fails is tried again. */
export async function followDirectoryMembers(host: RaftHost, node: RaftNode): Promise<void> {
  while (node.isRunning) {
    await takeStep(host, node).catch(() => undefined);
    await new Promise<void>((resolve) => host.backgroundClock.startTimer(CHECK_INTERVAL_MS, resolve));
  }
}

async function takeStep(host: RaftHost, node: RaftNode): Promise<void> {
  const tables = await HostTables.of(host);
  if (nextChange(node.status(), tables.view()) === null) return;
  // After a restart, the local replica of the directory may still have a membership of long ago.
  await tables.directory.refresh();
  const change = nextChange(node.status(), tables.view());
  if (change === null) return;
  // A leader that removes itself leaves the group without a leader for an election timeout.
  await (change.id === node.id ? node.transferLeadership(null) : node.reconfigure([change]));
}

/** Voters are removed only after all their replacements vote, so the group never has too few. */
function nextChange(status: NodeStatus, view: ClusterView): RequestedChange | null {
  const { id, leaderId, configuration, followers } = status;
  if (leaderId !== id) return null;
  const wanted = view.observed.directory;
  const members: readonly string[] = membersOf(configuration);
  const voters: readonly string[] = configuration.voters;
  const missing = wanted.find(({ name }) => !members.includes(name));
  if (missing !== undefined) return { kind: 'addLearner', id: missing.name, address: missing.address };
  const candidates = view.voters.filter((name) => !voters.includes(name) && view.healthOf(name) !== 'lost');
  const ready = candidates.find((name) => view.isLive(name) && followers[name]?.isCaughtUp);
  if (ready !== undefined) return { kind: 'promote', id: ready };
  const isSurplus = (member: string) => {
    const inDirectory = wanted.find(({ name }) => name === member);
    if (!voters.includes(member)) return inDirectory === undefined;
    // Raft cannot demote a voter. If it is a learner of the directory, the next step adds it as one.
    return inDirectory?.isVoter !== true && candidates.length === 0;
  };
  const surplus = members.filter(isSurplus);
  // Silent members go first: while they count, the quorum may depend on a live one that is leaving.
  const first = surplus.find((member) => !view.isLive(member)) ?? surplus[0];
  return first === undefined ? null : { kind: 'remove', id: first };
}
