import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { eventually } from '../server/eventually.ts';

/** Transfers the leadership among `nodes` until `next` has it. */
export async function letLead(next: RaftNode, nodes: readonly RaftNode[]): Promise<void> {
  while (next.status().leaderId !== next.id) {
    const leader = await eventually('a server leads', () =>
      nodes.find((node) => node.status().leaderId === node.id),
    );
    // It may have lost its leadership meanwhile.
    await leader.transferLeadership(next.id).catch(() => undefined);
  }
}
