/** Each breaks a promise about groups or backups. `npm run simulate -- --life` must detect it. */

import type { KnownBug } from './known-bug.ts';

const PRUNING = 'runtime/node/backup/prune-files.ts';

export const lifeBugs: readonly KnownBug[] = [
  {
    id: 'name-founded-twice',
    name: 'a host ignores what the directory has about the name of a new group',
    why: 'Hosts that are no members serve a second, empty copy of the group.',
    simulation: { mode: 'life', check: 'one group', firstSeed: 1 },
    path: 'runtime/groups/claims.ts',
    from: 'const { name } = wanted;\nconst stored = this.#storage.initialVotersOf(name);',
    to: 'const { name } = wanted;\nconst stored = this.#storage.initialVotersOf(name);\nif (!stored) return wanted.founders;',
  },
  {
    id: 'name-decided-from-stale-records',
    name: 'a host decides about a name from the records that it has, if the directory does not confirm them',
    why: 'A host that was away founds a name that others have taken meanwhile.',
    simulation: { mode: 'life', check: 'one group', firstSeed: 1 },
    path: 'runtime/groups/name-sync.ts',
    from: 'const isAgreed = result?.isDone === true && result.removed.length === removed.length;',
    to: 'const isAgreed = true;',
  },
  {
    id: 'backup-knows-only-own-groups',
    name: 'a backup does not look at the records of other hosts',
    why: 'It omits their groups without a word.',
    simulation: { mode: 'life', check: 'backup', firstSeed: 8 },
    path: 'runtime/node/backup/host-data.ts',
    from: '(mayHaveBegun(group) ? group.name : [])',
    to: '(knownGroups.records.own(group.name).length > 0 ? group.name : [])',
  },
  {
    id: 'backup-reads-each-in-turn',
    name: 'a backup takes each shard and group as it is when its turn comes',
    why: 'It loses a row that moves between two of them.',
    simulation: { mode: 'life', check: 'cut', firstSeed: 4 },
    changes: [
      {
        path: 'runtime/node/backup/held-shards.ts',
        from: 'while (this.#ahead.length > 0 ||',
        to: 'await this.scan.moveOn();\nwhile (this.#ahead.length > 0 ||',
      },
      {
        path: 'runtime/node/backup/back-up.ts',
        from: 'await copyGroup(group, captured,',
        to: 'captured.source.close();\nawait copyGroup(group, await source.nodeOf(group).captureState(),',
      },
    ],
  },
  {
    id: 'kept-files-go-by-count',
    name: 'the oldest kept file is deleted whatever it has',
    why: 'It may be the last copy of a group whose hosts are down.',
    simulation: { mode: 'life', check: 'last copy', firstSeed: 29 },
    changes: [
      {
        path: PRUNING,
        from: 'if (lastCopies.length === 0) return;',
        to: 'if (lastCopies.length >= 0) return;',
      },
      { path: PRUNING, from: '(isComplete(outline) ? completeCount++ : laterCount)', to: 'laterCount' },
    ],
  },
];
