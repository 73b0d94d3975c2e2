/**
 * A member with a client port, for `npm run torture -- --connect` and `npm run bench -- --locks`. With
 * `--from`, it is also bundled with the library of that commit.
 */

import { membersOf } from '../../../../generated/vocabulary.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open-node.ts';
import type { RequestedChange } from '../../../../runtime/raft/requests/requested-changes.ts';
import { openMachine } from '../../../../runtime/shared/machines/open-machine.ts';
import type { MapStore } from '../../../../runtime/shared/maps/shared-map.ts';
import { ledgerOf } from './ledger.ts';

/** `program` is an index into `programs`. */
export type MemberOptions = Omit<OpenNodeOptions, 'clusterToken'> & { readonly program?: number };

export type MemberRequest =
  | { readonly kind: 'cpu' | 'status' | 'replica' }
  | { readonly kind: 'reconfigure'; readonly change: RequestedChange };

export type MemberStatus = ReturnType<typeof status> & { readonly replica?: Replica };
type Replica = Awaited<ReturnType<typeof replica>>;

export type MemberReport =
  | { readonly kind: 'leader'; readonly leaderId: string | null }
  | { readonly kind: 'cpu'; readonly microseconds: number }
  /** The fencing token of a job that has run on the leader. */
  | { readonly kind: 'token'; readonly token: number }
  | { readonly kind: 'stalled'; readonly command: string }
  /** The response to any request but 'cpu'. */
  | { readonly kind: 'status'; readonly status: MemberStatus };

const { program = 0, ...options }: MemberOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: MemberReport): void => void process.send?.(message);

/** Exit with the parent process, so that no orphan remains. */
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();

const ledger = ledgerOf(program, (command) => report({ kind: 'stalled', command }));
const node = await openNode({
  ...options,
  clusterToken: 'clients',
  machines: [ledger],
  onFailure: (error) => {
    console.error(error);
    process.exit(1);
  },
});

function status() {
  const { lastApplied, hasRecovered, replaysCommands, committedConfiguration } = node.status();
  const members: readonly string[] = membersOf(committedConfiguration);
  return { lastApplied, hasRecovered, replaysCommands, members, bytes: node.sharedStore.liveBytes };
}

/** Reads this member's own store. All maps are read in one turn, so no command comes between them. */
async function replica() {
  const read: MapStore['read'] = async (query) => node.sharedStore.readLocal(query);
  const sharedStore = { read } as MapStore;
  const { entries, totals, queue } = openMachine({ sharedStore }, ledger).state;
  const maps = await Promise.all([entries.entries(), totals.entries(), queue.entries()]);
  return { entries: [...maps[0]], totals: [...maps[1]], queue: [...maps[2]] };
}

process.on('message', async (request: MemberRequest) => {
  const { user, system } = process.cpuUsage();
  if (request.kind === 'cpu') return report({ kind: 'cpu', microseconds: user + system });
  if (request.kind === 'replica')
    return report({ kind: 'status', status: { ...status(), replica: await replica() } });
  // Only the leader accepts a change. The parent repeats it until it is committed.
  if (request.kind === 'reconfigure') node.reconfigure([request.change]).catch(() => {});
  report({ kind: 'status', status: status() });
});
process.on('SIGTERM', async () => {
  await node.close({ handOver: true });
  process.exit();
});
for await (const { leaderId } of node.leaders()) {
  report({ kind: 'leader', leaderId });
  if (leaderId === options.id)
    node.whileLeading(({ token }) => report({ kind: 'token', token })).catch(() => {});
}
