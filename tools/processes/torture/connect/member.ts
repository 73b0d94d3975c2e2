/** A member with a client port, for `npm run torture -- --connect` and `npm run bench -- --locks`. */

import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open-node.ts';
import { ledger } from './ledger.ts';

export type MemberOptions = Pick<
  OpenNodeOptions,
  'id' | 'dataDir' | 'peers' | 'clients' | 'compactionLimits'
>;

export type MemberReport =
  | { readonly kind: 'leader'; readonly leaderId: string | null }
  /** The response to any message. */
  | { readonly kind: 'cpu'; readonly microseconds: number };

const options: MemberOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: MemberReport) => process.send?.(message);

/** Exit with the parent process, so that no orphan remains. */
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();
process.on('message', () => {
  const { user, system } = process.cpuUsage();
  report({ kind: 'cpu', microseconds: user + system });
});

const node = await openNode({
  ...options,
  clusterToken: 'clients',
  machines: [ledger],
  onFailure: (error) => {
    console.error(error);
    process.exit(1);
  },
});
for await (const { leaderId } of node.leaders()) report({ kind: 'leader', leaderId });
