/**
 * A member with a client port, for `npm run torture -- --connect` and `npm run bench -- --locks`. With
 * `--from`, it is also bundled with the library of that commit.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { membersOf } from '../../../../generated/vocabulary.ts';
import type { MapStore } from '../../../../runtime/calls/maps/shared-map.ts';
import { openMachine } from '../../../../runtime/entry-points/raftchart.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import type { RequestedChange } from '../../../../runtime/raft/requests/requested-changes.ts';
import { report, serve, workerOptions } from '../worker-side.ts';
import { ledgerOf } from './ledger.ts';

export interface MemberOptions extends Omit<OpenNodeOptions, 'clusterToken' | 'clients'> {
  readonly clients: NonNullable<OpenNodeOptions['clients']>;
  /** An index into `programs`. */
  readonly program?: number;
}

export type MemberReport =
  | { readonly kind: 'leader'; readonly leaderId: string | null }
  /** The fencing token of a job that has run on the leader. */
  | { readonly kind: 'token'; readonly token: number }
  | { readonly kind: 'stalled'; readonly command: string };

const POLL_MS = 50;

const { program = 0, ...options } = workerOptions<MemberOptions>();

const ledger = ledgerOf(program, (command) => report<MemberReport>({ kind: 'stalled', command }));
const node = await openNode({
  ...options,
  clusterToken: 'clients',
  machines: [ledger],
  onFailure: (error) => {
    console.error(error);
    process.exit(1);
  },
});

/** Reads this member's own store. All maps are read in one turn, so no command comes between them. */
async function replica() {
  const read: MapStore['read'] = async (query) => node.sharedStore.readLocal(query);
  const sharedStore = { read } as MapStore;
  const { entries, totals, queue } = openMachine({ sharedStore }, ledger).state;
  const maps = await Promise.all([entries.entries(), totals.entries(), queue.entries()]);
  return { entries: [...maps[0]], totals: [...maps[1]], queue: [...maps[2]] };
}

const calls = {
  cpuUsage: () => process.cpuUsage(),
  liveBytes: () => node.sharedStore.liveBytes,
  replica: async () => ({ lastApplied: node.status().lastApplied, replica: await replica() }),
  /** Resolves when the member has applied its log again. */
  async awaitRecovery() {
    while (!node.status().hasRecovered) await pause(POLL_MS);
  },
  /** Only the leader accepts a change. Returns true if this member knows that it is committed. */
  async reconfigure(change: RequestedChange) {
    node.reconfigure([change]).catch(() => {});
    await pause(POLL_MS);
    const { hasRecovered, committedConfiguration } = node.status();
    const members: readonly string[] = membersOf(committedConfiguration);
    // A member that is still recovering may not know that the id was ever added.
    return hasRecovered && members.includes(change.id) === (change.kind !== 'remove');
  },
};
export type MemberCalls = typeof calls;
serve(calls);

process.on('SIGTERM', async () => {
  await node.close({ handOver: true });
  process.exit();
});
for await (const { leaderId } of node.leaders()) {
  report<MemberReport>({ kind: 'leader', leaderId });
  if (leaderId === options.id)
    node.whileLeading(({ token }) => report<MemberReport>({ kind: 'token', token })).catch(() => {});
}
