import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';

function checkAs(version: string) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}'})`;
  const words = ['--import', pretend, 'tools/build/node-version.mjs'];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: repository, encoding: 'utf8' });
  return { status, stderr };
}

it.each(['20.19.0', '22.12.0', '23.0.0', '26.1.0'])(
  'the commands of a checkout accept Node %s',
  (version) => {
    expect(checkAs(version)).toEqual({ status: 0, stderr: '' });
  },
);

it.each(['18.20.8', '20.18.3', '21.7.3', '22.11.0'])('they refuse Node %s in one line', (version) => {
  expect(checkAs(version)).toEqual({
    status: 1,
    stderr: `raftchart needs Node ^20.19.0 || >=22.12.0, and this is ${version}. Install a newer one.\n`,
  });
});
