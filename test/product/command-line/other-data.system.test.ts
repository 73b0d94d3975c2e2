/** A server notices data outside its data directory. test/product/server/runbooks has real processes. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { pino } from 'pino';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { checkOtherData } from '../../../runtime/server/command-line/serve/other-data.ts';
import {
  type Environment,
  type Flags,
  gatherSettings,
} from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { newDirectory } from '../../setup/new-directory.ts';

beforeEach(() => {
  const before = process.cwd();
  process.chdir(newDirectory());
  onTestFinished(() => process.chdir(before));
});

function createFile(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, '');
}

/** Returns the log. */
function check(variables: Environment, flags: Flags = {}): string {
  const lines: string[] = [];
  const log = pino({}, { write: (line) => void lines.push(line) });
  checkOtherData(serveSettings(gatherSettings({ name: 'n1', ...flags }, variables)), log);
  return lines.join('');
}

it.each([
  ['one level above the directory of the unit', { ETCD_DATA_DIR: 'lib' }, 'lib/data/term-and-vote'],
  ['one level above that of the image', { ETCD_DATA_DIR: 'data' }, 'data/raftchart/term-and-vote'],
  ['inside the volume of etcd', { RAFTCHART_DEFAULT_DATA_DIR: 'data/raftchart' }, 'data/member/wal/0.wal'],
  [
    'after a restore without --data-dir',
    { RAFTCHART_DEFAULT_DATA_DIR: 'data' },
    'n1.raftchart/term-and-vote',
  ],
])('a server founds no cluster %s', (_, variables, file) => {
  expect(() => check(variables)).not.toThrow();

  createFile(file);

  expect(() => check(variables)).toThrow(/has the data of a server|etcd/);
});

it.each<[string, string, Environment]>([
  ['its parent', 'lib', {}],
  ['RAFTCHART_DATA_DIR', 'own', { RAFTCHART_DATA_DIR: 'own' }],
  ['ETCD_DATA_DIR', 'own', { ETCD_DATA_DIR: 'own' }],
  ['"data-dir" in etcd.yml', 'own', { ETCD_CONFIG_FILE: 'etcd.yml' }],
])('a server with --data-dir founds no cluster beside the data of %s', (source, path, variables) => {
  writeFileSync('etcd.yml', `data-dir: ${path}`);
  createFile(`${path}/term-and-vote`);

  const start = () => check(variables, { 'data-dir': 'lib/data' });

  expect(start).toThrow(new RegExp(`\\(--data-dir\\): \\S*${path} \\(${source}\\) has the data of a server`));
});

it("a server with --data-dir founds no cluster beside etcd's data", () => {
  mkdirSync('etcd/member', { recursive: true });

  const start = () => check({ ETCD_DATA_DIR: 'etcd' }, { 'data-dir': 'lib/data' });

  expect(start).toThrow('snapshot restore FILE --data-dir lib/data');
});

it('data that a server wrote inside a restored directory is never left behind', () => {
  for (const directory of ['lib', 'lib/data']) createFile(`${directory}/term-and-vote`);
  const variables = { RAFTCHART_DATA_DIR: 'lib', RAFTCHART_DEFAULT_DATA_DIR: 'lib/data' };

  expect(() => check(variables)).toThrow('Cannot start in');
  expect(() => check(variables, { 'data-dir': 'lib/data' })).not.toThrow();
});

it('a link to the data directory is not other data', () => {
  createFile('lib/data/term-and-vote');
  symlinkSync('lib/data', 'link');

  expect(check({ RAFTCHART_DATA_DIR: 'link', RAFTCHART_DEFAULT_DATA_DIR: 'lib/data' })).toBe('');
});

it('a server may join a cluster beside other data', () => {
  createFile('lib/data/term-and-vote');
  const flags = { 'data-dir': 'own', 'initial-cluster-state': 'existing' };

  expect(check({ RAFTCHART_DEFAULT_DATA_DIR: 'lib/data' }, flags)).toContain('"event":"otherData"');
});
