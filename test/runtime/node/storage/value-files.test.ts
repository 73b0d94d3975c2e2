import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { valueFilesIn } from '../../../../runtime/node/storage/value-files.ts';
import { isWindows } from '../../../../runtime/node/system/windows.ts';

it('value files are unlinked, so that a crash leaves nothing behind', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-values-'));
  try {
    const file = valueFilesIn(directory).create();

    await file.append(Buffer.from('hello '));
    file.appendSync(Buffer.from('world'));

    // Windows may list a removed file until it is closed.
    if (!isWindows()) expect(readdirSync(directory)).toEqual([]);
    expect(`${Buffer.from(file.read(4, 4))}`).toBe('o wo');
    expect(`${Buffer.from(file.read(6, 100))}`).toBe('world');
    file.close();
    expect(readdirSync(directory)).toEqual([]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
