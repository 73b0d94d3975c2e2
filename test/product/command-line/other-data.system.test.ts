import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { checkOtherData } from '../../../runtime/server/command-line/serve/other-data.ts';
import { gatherSettings } from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { newDirectory } from '../../setup/new-directory.ts';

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
  const [before, folder] = [process.cwd(), newDirectory()];
  process.chdir(folder);
  onTestFinished(() => process.chdir(before));
  const check = () => checkOtherData(serveSettings(gatherSettings({ name: 'n1' }, variables)), pino());
  expect(check).not.toThrow();

  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), '');

  expect(check).toThrow(/has the data of a server|etcd/);
});
