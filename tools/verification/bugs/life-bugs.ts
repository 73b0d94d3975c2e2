/** Each breaks a promise about groups or backups. `npm run simulate -- --life` must detect it. */

import type { KnownBug } from './known-bug.ts';

export const lifeBugs: readonly KnownBug[] = [
  {
    id: 'name-founded-twice',
    name: 'a host ignores what the others know about the name of a new group',
    why: 'Hosts that are no members serve a second, empty copy of the group.',
    simulation: { mode: 'life', check: 'one group', firstSeed: 1 },
    path: 'runtime/groups/local-groups.ts',
    from: 'const { name } = wanted;\nconst stored = this.#storage.initialVotersOf(name);',
    to: 'const { name } = wanted;\nconst stored = this.#storage.initialVotersOf(name);\nif (!stored) return wanted.founders;',
  },
  {
    id: 'backup-knows-only-own-groups',
    name: 'a backup does not look at the records of other hosts',
    why: 'It omits their groups without a word.',
    simulation: { mode: 'life', check: 'backup', firstSeed: 1 },
    path: 'runtime/node/backup/host-data.ts',
    from: '...groups.map(({ name }) => name),',
    to: '',
  },
  {
    id: 'backup-trusts-one-round',
    name: 'a backup reads each shard and group once, while they change',
    why: 'It loses a row that moves between two of them.',
    simulation: { mode: 'life', check: 'cut', firstSeed: 1 },
    path: 'runtime/node/backup/cut.ts',
    from: 'isSingle || (await this.#read()) ? await this.#capture() : await this.#takeDuringPause();',
    to: '(await this.#capture()) || true;',
  },
  {
    id: 'kept-files-go-by-count',
    name: 'the oldest kept file is deleted whatever it has',
    why: 'It may be the last copy of a group whose hosts are down.',
    simulation: { mode: 'life', check: 'last copy', firstSeed: 1 },
    path: 'runtime/node/backup/prune-files.ts',
    from: 'if (lastCopies.length === 0) return;',
    to: 'if (lastCopies.length >= 0) return;',
  },
  {
    id: 'jobs-replace-each-other',
    name: 'a backup replaces a file that another job has written since it looked',
    why: 'What only that file has is lost.',
    simulation: { mode: 'life', check: 'last copy', firstSeed: 1 },
    path: 'runtime/node/backup/rename-in-turn.ts',
    from: 'if (target + digits !== stem) await',
    to: 'if (target === stem) await',
  },
];
