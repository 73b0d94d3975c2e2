/** Each removes a rule about histories. Random seeds of `npm run simulate -- --histories` must detect it. */

import type { KnownBug } from './known-bug.ts';

export const historyBugs: readonly KnownBug[] = [
  {
    id: 'stranger-is-admitted',
    name: 'the ids of histories are not compared',
    why: 'A member of another history tells healthy members that they have lost their disks.',
    simulation: { mode: 'histories', check: 'stopped', firstSeed: 1 },
    changes: [
      {
        path: 'spec/rules/cards.ts',
        from: 'if (one.history !== null && other.history !== null) return one.history.id === other.history.id;',
        to: 'if (one.history !== null && other.history !== null) return true;',
      },
      {
        path: 'runtime/node/transport/greetings.ts',
        from: 'one.history.id === other.history.id ? null : conflict',
        to: 'null',
      },
      { path: 'runtime/node/transport/peer-query.ts', from: 'history === historyId ?', to: 'true ?' },
    ],
  },
  {
    id: 'founds-beside-member',
    name: 'members with empty directories found a cluster although they have met one with data',
    why: 'Two clusters take writes.',
    simulation: { mode: 'histories', check: 'second cluster', firstSeed: 1 },
    path: 'spec/rules/admission.ts',
    from: '(state.isBlank || !isSuccessor(peer))',
    to: 'isSuccessor(peer)',
  },
  {
    id: 'forced-beside-sibling',
    name: 'a server is forced although it has met one that was forced from the same data',
    why: 'With the option in shared settings, each member becomes a cluster.',
    simulation: { mode: 'histories', check: 'second cluster', firstSeed: 74 },
    path: 'spec/rules/admission.ts',
    from: "if (peer.history?.origin !== 'forced') return false;",
    to: 'if (peer.name !== null) return false;',
  },
  {
    id: 'backup-compares-only-indexes',
    name: 'a backup replaces any file with a lower log index',
    why: 'A cluster that lacks the data overwrites the last good backup.',
    simulation: { mode: 'histories', check: 'backup', firstSeed: 3 },
    path: 'runtime/node/backup/lineage.ts',
    from: 'isSameHistory = id === (now.history?.id ?? NO_ID)',
    to: 'isSameHistory = true',
  },
  {
    id: 'client-goes-back',
    name: 'a client uses any member that has a leader',
    why: 'Its acknowledged writes vanish.',
    simulation: { mode: 'histories', check: 'moved', firstSeed: 2 },
    path: 'runtime/node/clients/followed-history.ts',
    from: 'this.#used?.id === offered?.id',
    to: 'offered !== null',
  },
  {
    id: 'force-keeps-tokens',
    name: 'a forced cluster continues the fencing tokens of its survivor',
    why: 'The lost members have given them out already.',
    simulation: { mode: 'histories', check: 'token', firstSeed: 12 },
    path: 'runtime/node/data-directory/forced-cluster/force-cluster.ts',
    from: '[entry, ...tokenEntries(record, entry)]',
    to: '[entry]',
  },
];
