/**
 * What an operator does to the members of `--connect`: deploys, an upgrade of raftchart, and replacements.
 */

import { join } from 'node:path';
import type { RequestedChange } from '../../../../runtime/raft/requests/requested-changes.ts';
import { quotaBytesRange } from '../../../../runtime/shared/store-quota.ts';
import { CONNECT_MEMBER } from '../../../build/built-program.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { programs } from './ledger.ts';
import type { MemberProcess } from './member-process.ts';

type Members = readonly MemberProcess[];

const SIGNALS = ['SIGTERM', 'SIGKILL'] as const;

/** Rolls out a program, sometimes with a quota that is too small, and after `wait` another one without. */
export async function deploy(members: Members, random: SeededRandom, wait: () => Promise<void>) {
  const { bytes } = await random.pick(members).ask({ kind: 'status' });
  // A rollout that stops half-way leaves different programs in the cluster, until a later deploy.
  const reached = random.chance(0.3) ? members.toSpliced(random.below(members.length), 1) : members;
  const rollOut = async (quotaBytes: number) => {
    const program = random.below(programs.length);
    for (const member of reached) await member.restart(random.pick(SIGNALS), { program, quotaBytes });
  };
  await rollOut(random.chance(0.5) ? Math.max(bytes, quotaBytesRange.least) : Number.MAX_SAFE_INTEGER);
  await wait();
  await rollOut(Number.MAX_SAFE_INTEGER);
}

/** Moves all members from `release` to this build, and then one of them back and forward again. */
export async function upgrade(members: Members, release: string, random: SeededRandom) {
  for (const member of members) await member.restart(random.pick(SIGNALS), {}, CONNECT_MEMBER);
  const member = random.pick(members);
  for (const path of [release, CONNECT_MEMBER]) await member.restart(random.pick(SIGNALS), {}, path);
}

/** Removes the member while it runs. A new one with an empty disk takes its address, first as a learner. */
export async function replace(members: Members, member: MemberProcess) {
  const { id: oldId, dataDir, peers } = member.program.options;
  const { [oldId]: address = '', ...otherPeers } = peers;
  const id = `${member.name}-${Date.now()}`;
  await reconfigure(members, { kind: 'remove', id: oldId });
  await member.kill();
  const others = members.filter((other) => other !== member);
  await reconfigure(others, { kind: 'addFutureVoter', id, address });
  for (const { program } of members)
    program.options = { ...program.options, peers: { ...otherPeers, [id]: address } };
  await member.restart('SIGKILL', { id, dataDir: join(dataDir, '..', id), joinExisting: true });
}

/** Asks all members, because any of them may lead. Resolves when one knows that the change is committed. */
async function reconfigure(members: Members, change: RequestedChange): Promise<void> {
  for (;;)
    for (const member of members) {
      const status = await member.ask({ kind: 'reconfigure', change });
      // A member that is still recovering may not know that the id was ever added.
      if (status.hasRecovered && status.members.includes(change.id) === (change.kind !== 'remove')) return;
    }
}
