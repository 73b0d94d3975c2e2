/** A checkout on Windows, where git by default writes other line ends, has the same bytes as any other. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

const root = join(import.meta.dirname, '../..');

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftchart-line-ends-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const git = (...given: readonly string[]) => execFileSync('git', given, { cwd: folder, stdio: 'pipe' });

/** What a clone with `core.autocrlf` has of a file that is committed with these bytes. */
function cloned(path: string, bytes: Uint8Array): Buffer {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  git('init', '--quiet', 'origin');
  cpSync(join(root, '.gitattributes'), join(folder, 'origin/.gitattributes'));
  mkdirSync(dirname(join(folder, 'origin', path)), { recursive: true });
  writeFileSync(join(folder, 'origin', path), bytes);
  git('-C', 'origin', 'add', '.');
  git('-C', 'origin', ...author, 'commit', '--quiet', '--message', 'files');
  git('clone', '--quiet', '-c', 'core.autocrlf=true', 'origin', 'clone');
  return readFileSync(join(folder, 'clone', path));
}

it.each([
  'generated/server/step.ts',
  'generated/transitions.md',
  'test/spec/scenarios/one.scenario.txt',
  '.ci/run',
])('%s keeps its line ends', (path) => {
  const bytes = Buffer.from('one\ntwo\n');

  expect(cloned(path, bytes)).toEqual(bytes);
});

it.each(['test/tools/judge/fixtures/windows.edn', 'test/runtime/node/storage/log.tgz'])(
  '%s keeps every byte',
  (path) => {
    const bytes = Buffer.from('caf\xe9\r\ntwo\n', 'latin1');

    expect(cloned(path, bytes)).toEqual(bytes);
  },
);
