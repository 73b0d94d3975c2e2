/**
 * What an operator does to the members of `--connect`: deploys, an upgrade of raftchart, and replacements.
 */

import { join } from 'node:path';
import { quotaBytesRange } from '../../../../runtime/member/store-quota.ts';
import type { RequestedChange } from '../../../../runtime/raft/requests/requested-changes.ts';
import { CONNECT_MEMBER } from '../../../build/built-program.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { WorkerProcess } from '../worker-process.ts';
import { programs } from './ledger.ts';
import type { MemberCalls, MemberOptions } from './member.ts';

/** A member keeps its name and its ports when it gets a new id. */
export type Member = WorkerProcess<MemberOptions, MemberCalls>;
type Members = readonly Member[];

const SIGNALS = ['SIGTERM', 'SIGKILL'] as const;

/** Rolls out a program, sometimes with a quota that is too small, and after `wait` another one without. */
export async function deploy(members: Members, random: SeededRandom, wait: () => Promise<void>) {
  const bytes = await random.pick(members).ask('liveBytes');
  // A rollout that stops half-way leaves different programs in the cluster, until a later deploy.
  const reached = random.chance(0.3) ? members.toSpliced(random.below(members.length), 1) : members;
  const rollOut = async (quotaBytes: number) => {
    const program = random.below(programs.length);
    for (const member of reached) await restart(member, random.pick(SIGNALS), { program, quotaBytes });
  };
  await rollOut(random.chance(0.5) ? Math.max(bytes, quotaBytesRange.least) : Number.MAX_SAFE_INTEGER);
  await wait();
  await rollOut(Number.MAX_SAFE_INTEGER);
}

/** Moves all members from `release` to this build, and then one of them back and forward again. */
export async function upgrade(members: Members, release: string, random: SeededRandom) {
  const switchTo = (member: Member, path: string) => {
    member.program.path = path;
    return restart(member, random.pick(SIGNALS));
  };
  for (const member of members) await switchTo(member, CONNECT_MEMBER);
  const member = random.pick(members);
  for (const path of [release, CONNECT_MEMBER]) await switchTo(member, path);
}

/** Removes the member while it runs. A new one with an empty disk takes its address, first as a learner. */
export async function replace(members: Members, member: Member) {
  const { id: oldId, dataDir, peers } = member.program.options;
  const { [oldId]: address = '', ...otherPeers } = peers;
  const id = `${member.name}-${Date.now()}`;
  await reconfigure(members, { kind: 'remove', id: oldId });
  await member.kill();
  const others = members.filter((other) => other !== member);
  await reconfigure(others, { kind: 'addFutureVoter', id, address });
  for (const each of members)
    each.program.options = { ...each.program.options, peers: { ...otherPeers, [id]: address } };
  await restart(member, 'SIGKILL', { id, dataDir: join(dataDir, '..', id), joinExisting: true });
}

/** Resolves when the member has applied its log again, as a rolling restart requires. */
async function restart(member: Member, ...how: Parameters<Member['restart']>): Promise<void> {
  await member.restart(...how);
  await member.ask('awaitRecovery');
}

/** Asks all members, because any of them may lead. Resolves when one knows that the change is committed. */
async function reconfigure(members: Members, change: RequestedChange): Promise<void> {
  for (;;) for (const member of members) if (await member.ask('reconfigure', change)) return;
}
