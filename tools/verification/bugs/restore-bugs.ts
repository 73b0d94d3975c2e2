/** Each breaks a promise of backups. `npm run simulate -- --deploys --restore` must detect it. */

import type { KnownBug } from './known-bug.ts';

export const restoreBugs: readonly KnownBug[] = [
  {
    id: 'backup-without-barrier',
    name: 'a backup takes the state that its member happens to have',
    why: 'A follower may lack acknowledged writes.',
    simulation: { mode: 'restore', check: 'backup', firstSeed: 9 },
    path: 'runtime/member/raft-node.ts',
    from: "await this.sharedStore.read({ kind: 'size' });",
    to: '',
  },
  {
    id: 'tokens-continue-from-backup',
    name: 'the tokens of a restored cluster continue from the index of the backup',
    why: 'The old cluster has given out the same tokens after the backup.',
    simulation: { mode: 'restore', check: 'restored token', firstSeed: 13 },
    path: 'runtime/node/backup/start-restored.ts',
    from: '    tokenFloor,',
    to: '    tokenFloor: (item?.header.index ?? 0) + 1,',
  },
];
