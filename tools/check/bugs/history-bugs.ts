/** Each removes a rule about histories. Random seeds of `npm run simulate -- --histories` must detect it. */

import type { KnownBug } from './known-bug.ts';

export const historyBugs: readonly KnownBug[] = [
  {
    id: 'stranger-is-admitted',
    name: 'peers are compared only by their initial voters',
    why: 'A member of another history tells healthy members that they have lost their disks.',
    changes: [
      {
        path: 'runtime/node/history/history-keeper.ts',
        from: 'const { history } = this;',
        to: 'const history = null as History | null;',
      },
      {
        path: 'runtime/node/history/history-keeper.ts',
        from: "history === null ? start === 'restored' :",
        to: 'true ? false :',
      },
      { path: 'runtime/node/transport/peer-query.ts', from: 'history === historyId ?', to: 'true ?' },
    ],
  },
  {
    id: 'founds-beside-restored',
    name: 'members with empty directories found a cluster although they have met a restored one',
    why: 'They serve an empty store in the place of the backup.',
    path: 'runtime/node/history/history-keeper.ts',
    from: 'return metSuccessor === null;',
    to: 'return true;',
  },
  {
    id: 'backup-compares-only-indexes',
    name: 'a backup replaces any file with a lower log index',
    why: 'A cluster that lacks the data overwrites the last good backup.',
    path: 'runtime/node/backup/lineage.ts',
    from: 'isSameHistory = id === (now.history?.id ?? NO_ID)',
    to: 'isSameHistory = true',
  },
  {
    id: 'client-goes-back',
    name: 'a client uses any member that has a leader',
    why: 'Its acknowledged writes vanish, and its fencing token falls.',
    path: 'runtime/node/clients/followed-history.ts',
    from: 'const reason = this.#reasonToStay(used, greeting);',
    to: "const reason = greeting.role === 'leaderless' ? '' : null;",
  },
];
