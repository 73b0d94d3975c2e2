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
import type { DirectoryMember } from './planner/cluster-view.ts';

const CHECK_INTERVAL_MS = 1000;

/** Runs until the node stops. Only the leader acts, and a step that fails is tried again. */
export async function followDirectoryMembers(host: RaftHost, node: RaftNode): Promise<void> {
  while (node.isRunning) {
    await takeStep(host, node).catch(() => undefined);
    await new Promise<void>((resolve) => host.backgroundClock.startTimer(CHECK_INTERVAL_MS, resolve));
  }
}

async function takeStep(host: RaftHost, node: RaftNode): Promise<void> {
  const { directory } = await HostTables.of(host);
  if (nextChange(node.status(), directory.members) === null) return;
  // After a restart, the local replica of the directory may still have a membership of long ago.
  await directory.refresh();
  const change = nextChange(node.status(), directory.members);
  if (change === null) return;
  // A leader that removes itself leaves the group without a leader for an election timeout.
  await (change.id === node.id ? node.transferLeadership(null) : node.reconfigure([change]));
}

/** Voters are removed only after all their replacements vote, so the group never has too few. */
function nextChange(status: NodeStatus, wanted: readonly DirectoryMember[]): RequestedChange | null {
  const { id, leaderId, configuration, followers } = status;
  if (leaderId !== id) return null;
  const members: readonly string[] = membersOf(configuration);
  const voters: readonly string[] = configuration.voters;
  const missing = wanted.find(({ name }) => !members.includes(name));
  if (missing !== undefined) return { kind: 'addLearner', id: missing.name, address: missing.address };
  const candidates = wanted.filter(({ name, isVoter }) => isVoter && !voters.includes(name));
  const ready = candidates.find(({ name }) => followers[name]?.isCaughtUp);
  if (ready !== undefined) return { kind: 'promote', id: ready.name };
  const isSurplus = (member: string) => {
    const inDirectory = wanted.find(({ name }) => name === member);
    if (!voters.includes(member)) return inDirectory === undefined;
    // Raft cannot demote a voter. If it is a learner of the directory, the next step adds it as one.
    return inDirectory?.isVoter !== true && candidates.length === 0;
  };
  const surplus = members.find(isSurplus);
  return surplus === undefined ? null : { kind: 'remove', id: surplus };
}
