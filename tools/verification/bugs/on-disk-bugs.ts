/** Each damages the files of a machine on disk. Seeds of `npm run simulate -- --on-disk` must detect it. */

import type { KnownBug } from './known-bug.ts';

export const onDiskBugs: readonly KnownBug[] = [
  {
    id: 'thin-snapshot-excess-bytes',
    name: 'a start reads past the end of a thin snapshot, and keeps the files only if it gets no bytes',
    why: 'Beside a built-in store of several chunks, the first bytes of the database replace all of it.',
    simulation: { mode: 'on-disk', check: 'restore', firstSeed: 9 },
    changes: [
      {
        path: 'runtime/raft/effects/guarded-snapshots.ts',
        from: 'Math.min(bytes - offset, CHUNK_BYTES)',
        to: 'Math.min(bytes, CHUNK_BYTES)',
      },
      {
        path: 'runtime/raft/disk-machine.ts',
        from: 'return { write, finish: ignore, abandon: ignore };',
        to: `let late: SnapshotSink | undefined;
          return {
            write: (chunk) => void (chunk.length > 0 && (late ??= this.restore()).write(chunk)),
            finish: () => late?.finish(),
            abandon: () => late?.abandon(),
          };`,
      },
    ],
  },
  {
    id: 'chunks-of-two-leaders',
    name: "a follower continues one leader's chunks with another's",
    why: 'The files of equal states differ, so it gets a database that no server has saved.',
    simulation: { mode: 'on-disk', check: 'damaged', firstSeed: 19 },
    path: 'spec/rules/install-snapshot.ts',
    from: '(incoming.from === from || isWhole(incoming))',
    to: 'from !== null',
  },
];
