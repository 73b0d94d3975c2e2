/** Directories with format version 3 can be opened, and are converted to version 4. */

import { readFileSync } from 'node:fs';
import { inflateSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { FIRST_CLUSTER_VERSION } from '../../../../runtime/node/cluster/cluster-version.ts';
import { formatsOf } from '../../../../runtime/node/storage/format-version.ts';
import { VOTE_FILE } from '../../../../runtime/node/system/file-system.ts';
import { entries, legible, vote, voting } from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { type Files, storageIn } from './storage-directory.ts';

const VOTE_FORMAT = formatsOf(FIRST_CLUSTER_VERSION).vote;

const segmentBytes = 8192;

interface OldDirectory {
  readonly name: string;
  /** The content as text, as a release with format 3 read it. */
  readonly found: { readonly log: readonly string[]; readonly currentTerm: number };
  /** Compressed, in base64. */
  readonly files: Readonly<Record<string, string>>;
}

const directories = JSON.parse(
  readFileSync(new URL('format-3.json', import.meta.url), 'utf8'),
) as readonly OldDirectory[];

function filesOf({ files }: OldDirectory): Files {
  const bytesOf = (text: string) => inflateSync(Buffer.from(text, 'base64'));
  return new Map(Object.entries(files).map(([name, text]) => [name, bytesOf(text)]));
}

/** Returns the content that a server finds, while its commands can still be read. */
async function foundIn(files: Files): Promise<unknown> {
  const storage = storageIn('/data', { files: new MemoryDisk('/data', files), segmentBytes });
  const found = legible(await storage.open());
  await storage.close();
  return found;
}

/** Returns the format version of each copy. */
function voteVersions(files: Files): readonly (number | undefined)[] {
  const bytes = files.get(VOTE_FILE);
  return [bytes?.[3], bytes?.[4096 + 3]];
}

const logOf = (files: Files) => [...files].filter(([name]) => name.endsWith('.segment'));

describe.each(directories)('a directory of version 3 with $name', (directory) => {
  const old = filesOf(directory);
  const { log, currentTerm } = directory.found;
  const added = entries(1 + Number(log.at(-1)?.split('@')[0] ?? 0), 1, { term: currentTerm + 1 });

  it('keeps its content, can be written to, and can be opened again', async () => {
    const memory = new MemoryDisk('/data', old);
    const storage = storageIn('/data', { files: memory, segmentBytes });

    const found = legible(await storage.open());
    await storage.write(voting(vote(currentTerm + 1, 'n3'), added));
    await storage.close();

    expect(found).toEqual(directory.found);
    expect(voteVersions(memory.files())).toEqual([VOTE_FORMAT, VOTE_FORMAT]);
    const more = legible({ ...vote(currentTerm + 1, 'n3'), log: added }) as typeof directory.found;
    expect(await foundIn(memory.files())).toEqual({
      ...directory.found,
      ...more,
      log: [...log, ...more.log],
      snapshot: (directory.found as { snapshot?: unknown }).snapshot,
    });
  });

  it('keeps its content if the conversion is interrupted at any file operation', async () => {
    const memory = new MemoryDisk('/data', old);
    memory.remembersFlushes = true;
    const moments: { readonly place: string; readonly files: Files }[] = [];
    memory.beforeCall = (call, path) => {
      const outcomes = [memory.files(), memory.flushedFiles(), memory.filesWithoutWrittenBlocks()];
      for (const files of outcomes) moments.push({ place: `before ${call} of ${path}`, files });
    };
    const storage = storageIn('/data', { files: memory, segmentBytes });
    await storage.open();
    await storage.close();

    for (const { place, files } of moments) {
      expect(await foundIn(files), place).toEqual(directory.found);
      const isOldLog = logOf(files).every(([name, bytes]) => old.get(name)?.equals(bytes));
      // A release with format 3 rejects the directory only if both copies have the new version.
      if (!isOldLog) expect(voteVersions(files), place).toEqual([VOTE_FORMAT, VOTE_FORMAT]);
    }
    expect(moments.length).toBeGreaterThan(10);
  });
});
