/** Builds and drives go-client.go, which sends the load of a comparison with etcd's own client library. */

import { delimiter, join } from 'node:path';
import { repository } from '../build/repository.ts';
import { Subprocess } from '../lib/subprocess.ts';
import type { BenchSettings } from './command-line.ts';
import { type LoadOptions, measureLoad } from './load.ts';
import { progress } from './progress.ts';

const LIBRARY = 'go.etcd.io/etcd/clientv3';
const DEBIAN_SOURCES = '/usr/share/gocode';
const MISSING = `Go or its library ${LIBRARY} is missing (on Debian 12: \`apt install golang-go golang-etcd-server-dev\`).`;

/** Returns the path of the built Go client, or undefined if the Node.js client is to be used. */
export async function goClientFor({ loadClient, single }: BenchSettings): Promise<string | undefined> {
  if (loadClient === 'node' || (loadClient === null && single?.name !== 'etcd')) return undefined;
  const folder = join(repository, '.cache/go');
  const env = {
    ...process.env,
    // Without modules, Go uses the installed sources and downloads nothing.
    GO111MODULE: 'off',
    GOPATH: [process.env.GOPATH, DEBIAN_SOURCES].filter(Boolean).join(delimiter),
    GOCACHE: join(folder, 'cache'),
    CGO_ENABLED: '0',
  };
  const go = (...words: string[]) => new Subprocess(['go', ...words], { env });
  if ((await go('list', LIBRARY).ended).code !== 0) {
    if (loadClient === 'go') throw new Error(`Cannot use the Go client: ${MISSING}`);
    process.stderr.write(`Using the Node.js client, because ${MISSING}\n`);
    return undefined;
  }
  progress('building the Go client, unless it is up to date');
  const program = join(folder, 'go-client');
  await go('build', '-o', program, join(repository, 'tools/bench/go-client.go')).succeeded();
  return program;
}

/** What the Go client prints after a period. `inTime` counts the responses that arrived before its end. */
type Period = Readonly<Record<'requests' | 'inTime' | 'p50Ms' | 'p99Ms' | 'lagMs', number>>;

/**
 * Like `measureLoad`, with one process for the warm-up and the measured period. It sends nothing between
 * periods, so the CPU time belongs to exactly the requests that it counts. go-client.go describes `setup`.
 */
export async function measureGoClient(
  command: readonly string[],
  setup: object,
  options: LoadOptions,
  cpuMicroseconds: () => Promise<readonly number[]>,
) {
  const client = new Subprocess(command);
  const send = (message: unknown) => client.child.stdin?.write(`${JSON.stringify(message)}\n`);
  let [periods, lagMs] = [0, 0];
  const run = async ({ clients, durationMs }: LoadOptions) => {
    send(durationMs);
    const line = await client.until(() => client.stdout.split('\n').slice(0, -1)[periods]);
    periods += 1;
    const { inTime, ...period } = JSON.parse(line) as Period;
    lagMs = period.lagMs;
    return { ...period, clients, putsPerSecond: Math.round((inTime * 1000) / durationMs), failed: 0 };
  };
  try {
    send({ ...setup, clients: options.clients, perSecond: options.perSecond });
    const load = await measureLoad(options, run, cpuMicroseconds);
    client.child.stdin?.end();
    await client.succeeded();
    // The library retries some failed requests by itself, and only logs that.
    if (client.stderr !== '') throw new Error(`The Go client has logged a failure:\n${client.stderr}`);
    return { ...load, lagMs };
  } finally {
    await client.end();
  }
}
