import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { makeDirectory } from '../../../../runtime/node/system/file-system.ts';

it('a directory is created although another server creates its missing parent at the same time', () => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'raftchart-parent-'));
  const { mkdirSync } = fs;
  const spy = vi.spyOn(fs, 'mkdirSync').mockImplementationOnce((path) => {
    try {
      return void mkdirSync(path);
    } finally {
      mkdirSync(join(folder, 'data'));
    }
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
    fs.rmSync(folder, { recursive: true });
  });

  makeDirectory(join(folder, 'data/n1'));

  expect(spy).toHaveBeenCalled();
  expect(fs.readdirSync(join(folder, 'data'))).toEqual(['n1']);
});
