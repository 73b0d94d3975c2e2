/** These tests need no Go: scripts stand in for `go` and for the client. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { readCommandLine } from '../../../tools/bench/command-line.ts';
import { goClientFor, measureGoClient } from '../../../tools/bench/go-client.ts';
import { workloadNamed } from '../../../tools/bench/workloads.ts';
import { newDirectory } from '../../setup/new-directory.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Leaves only a `go` with this shell script on the PATH, or none. Returns the spy on stderr. */
function installGo(script: string | null) {
  const folder = newDirectory();
  if (script !== null) writeFileSync(join(folder, 'go'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  return vi.spyOn(process.stderr, 'write').mockReturnValue(true);
}

const clientFor = (...words: string[]) => goClientFor(readCommandLine(words));

test.each([
  ['Go', null],
  ['its library', 'exit 1'],
])('without %s, one line says what to install, and the Node.js client is used', async (_, script) => {
  const stderr = installGo(script);

  expect(await clientFor('--etcd')).toBeUndefined();
  expect(stderr.mock.calls).toEqual([
    [expect.stringMatching(/^Using the Node.js client.*apt install golang-go golang-etcd-server-dev.*\n$/)],
  ]);
  await expect(clientFor('--etcd', '--load-client', 'go')).rejects.toThrow(
    /Cannot use the Go client.*apt install/,
  );
});

test('with Go, its client is the default of --etcd, and an option of --compare', async () => {
  installGo('exit 0');

  expect(await clientFor('--etcd')).toContain('.cache');
  expect(await clientFor('--etcd', '--load-client', 'node')).toBeUndefined();
  expect(await clientFor('--compare', '../other')).toBeUndefined();
  expect(await clientFor('--compare', '../other', '--load-client', 'go')).toContain('.cache');
});

test('a client that does not compile is an error, and no reason to use the other one', async () => {
  installGo('[ "$1" = list ] || { echo syntax error >&2; exit 1; }');

  await expect(clientFor('--etcd')).rejects.toThrow(/syntax error/);
});

test('each row names the client that it really uses', () => {
  const rows = ['put', 'read', 'txn', 'fresh', 'list', 'fanout', 'starved', 'idle', 'start'];

  const clients = rows.map((row) => workloadNamed(row, 'go-client').client);

  expect(clients).toEqual([...Array(6).fill('Go'), 'Node.js', undefined, undefined]);
});

/** Measures a client that answers each period with one request per millisecond, and then runs `after`. */
function measureScript(after: string, cpuMicroseconds = async () => [0, 0, 0]) {
  const script = `require('node:readline').createInterface(process.stdin).on('line', (line) => {
    const ms = JSON.parse(line);
    if (typeof ms !== 'number') return;
    console.log(JSON.stringify({ requests: ms, inTime: ms - 10, p50Ms: 1, p99Ms: ms / 100, lagMs: ms / 50 }));
    ${after}
  })`;
  const options = { clients: 64, warmupMs: 500, durationMs: 2000 };
  return measureGoClient([process.execPath, '-e', script], {}, options, cpuMicroseconds);
}

test('the figures omit the warm-up, and CPU time is divided by all requests of the period', async () => {
  const cpuMicroseconds = vi
    .fn()
    .mockResolvedValueOnce([7000, 7000, 7000])
    .mockResolvedValueOnce([87_000, 27_000, 67_000]);

  const load = await measureScript('', cpuMicroseconds);

  expect(load).toMatchObject({ putsPerSecond: 995, p99Ms: 20, lagMs: 40 });
  expect(load).toMatchObject({ leaderMicroseconds: 40, followerMicroseconds: 20 });
});

test.each([
  ['exits after the warm-up', 'console.error("no leader"); process.exit(1)', /ended with 1:.*no leader/s],
  ['fails after its last figures', 'process.exitCode = 1', /ended with 1/],
  ['logs a retry', 'console.error("retrying")', /logged a failure:\nretrying/],
])('a client that %s fails the run', async (_, after, reason) => {
  await expect(measureScript(after)).rejects.toThrow(reason);
});
