/** An exhausted quota. A preloaded library returns the error number, so that Node builds the errors. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { DiskFullError, isFullDisk } from '../../../../runtime/raft/storage/storage-errors.ts';
import { dataDirError } from '../../../../runtime/server/command-line/serve/start-failure.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const LIBRARY = `
#include <errno.h>
long pwrite() { errno = EDQUOT; return -1; }
long pwrite64() { return pwrite(); }
`;
const PROGRAM = `
const print = (error) => console.log(JSON.stringify({ ...error, message: error.message }));
const write = [fs.openSync('file', 'w'), Buffer.of(1), 0, 1, 0];
try { fs.writeSync(...write); } catch (error) { print(error); }
fs.write(...write, print);
`;
const canPreload = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

it.skipIf(!canPreload)('an exhausted quota is a full disk, and messages name it', () => {
  const cwd = newDirectory();
  execFileSync('cc', ['-shared', '-fPIC', '-o', 'quota.so', '-xc', '-'], { cwd, input: LIBRARY });
  const env = { LD_PRELOAD: join(cwd, 'quota.so'), UV_USE_IO_URING: '0' };

  const lines = execFileSync(process.execPath, ['-e', PROGRAM], { cwd, env, encoding: 'utf8' }).trim();
  const errors = lines.split('\n').map((line) => Object.assign(new Error(), JSON.parse(line)));

  expect(errors.map(isFullDisk)).toEqual([true, true]);
  for (const error of errors) {
    expect(new DiskFullError('data', 'entries', error).message).toContain('EDQUOT: disk quota exceeded');
    expect(dataDirError(error, 'data').message).toContain('quota exceeded, write. Raise the disk quota');
  }
});
