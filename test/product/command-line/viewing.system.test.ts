/** The commands that show the state of a cluster, run as separate processes. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { Cleanups } from '../server/cleanups.ts';
import { RaftchartProcess, run } from './raftchart-process.ts';

/** Long enough for a busy machine. */
const longTimeout = ['--timeout', '60'];

/**
 * Starts a cluster, and returns an endpoint. Its timeouts are long, so that it keeps its leader on a busy
 * machine.
 */
async function startCluster(atEnd: AtEnd): Promise<string> {
  const dataDir = join(newDirectory(atEnd), 'data');
  const timers = ['--election-timeout', '3000', '--heartbeat-interval', '100'];
  const words = ['start', '--base-port', '0', '--data-dir', dataDir, '--json', ...timers];
  const cluster = new RaftchartProcess(words, {}, atEnd);
  await cluster.until(() => cluster.events.some(({ event }) => event === 'ready'));
  pids = new Map(
    cluster.events.flatMap(({ name, pid }) => (name === undefined ? [] : [[name, Number(pid)]])),
  );
  return String(cluster.events.find(({ event }) => event === 'node')?.endpoint);
}

/** The pids of the servers, by name. */
let pids: ReadonlyMap<unknown, number> = new Map();

interface PrintedMember {
  readonly name: string;
  readonly endpoint: string | null;
  readonly silence: { readonly reason: string; readonly hasAnswered: boolean } | null;
}

const membersIn = (status: Readonly<Record<string, unknown>> | undefined) =>
  (status?.members ?? []) as readonly PrintedMember[];

describe('raftchart top', () => {
  let endpoint = '';
  const cleanups = new Cleanups();
  beforeAll(async () => {
    endpoint = await startCluster(cleanups.add);
  });
  afterAll(() => cleanups.run());

  it('--once shows a whole cluster, given the address of one server', async () => {
    const { code, stdout } = await run(
      'top',
      '--once',
      '--endpoints',
      endpoint.replace('http://', ''),
      ...longTimeout,
    );

    const rows = stdout.trimEnd().split('\n');
    const [, leader] = /^cluster [0-9a-f]+: term \d+, (n\d) leads, 3 members$/.exec(rows[0] ?? '') ?? [];
    expect(leader).toBeDefined();
    expect(rows[2]).toMatch(
      /^MEMBER +ROLE +TERM +LOG +COMMIT +APPLIED +LAG +PROGRESS +NEXT +MATCH +IN FLIGHT +END/,
    );
    expect(rows.slice(3).map((row) => row.slice(0, 2))).toEqual(['n1', 'n2', 'n3']);
    for (const row of rows.slice(3)) {
      const leads = row.startsWith(`${leader} `);
      const rest = leads ? 'http' : '\\d+ +(replicate|probe)\\.\\w+ +\\d+ +\\d+ +\\d+.* http';
      expect(row).toMatch(
        new RegExp(`^n. +${leads ? 'leader' : 'follower'} +\\d+ +1\\.\\.\\d+ +\\d+ +\\d+ +${rest}`),
      );
    }
    expect(stdout).not.toContain('\x1b');
    expect(code).toBe(0);
  });

  it('--json prints each status, and shows that a paused server does not respond', async () => {
    const words = ['top', '--json', '--interval', '0.25', '--timeout', '3', '--endpoints', endpoint];
    const live = new RaftchartProcess(words);
    const last = () => membersIn(live.events.at(-1));
    const isComplete = () => last().length === 3 && last().every(({ silence }) => silence === null);
    await live.until(isComplete);
    const paused = last().find((member) => member.endpoint !== endpoint) as PrintedMember;
    const pid = pids.get(paused.name) as number;
    process.kill(pid, 'SIGSTOP');
    onTestFinished(() => void process.kill(pid, 'SIGCONT'));

    const findSilent = () => last().find(({ name, silence }) => name === paused.name && silence !== null);
    const silent = await live.until(findSilent);
    const { code } = await live.end('SIGINT');

    expect(silent).toMatchObject({
      endpoint: paused.endpoint,
      own: null,
      silence: { reason: 'no answer within 3 s', hasAnswered: true },
    });
    expect(code).toBe(0);
  });

  it('reports that no server responds, with the addresses and what to do', async () => {
    const { code, stdout, stderr } = await run('top', '--once', '--endpoints', '127.0.0.1:1', ...longTimeout);

    expect(stderr).toMatch(
      /^raftchart: Cannot show the cluster: no server answers at http:\/\/127\.0\.0\.1:1 \(.+\)\. Start the servers, or correct --endpoints: it takes their client URLs\.\n$/,
    );
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
  });

  it('rejects invalid endpoints and intervals', async () => {
    const [address, interval] = await Promise.all([
      run('top', '--endpoints', 'localhost'),
      run('top', '--interval', 'often'),
    ]);

    expect(address.stderr).toContain('"http://localhost" is not a URL of the form http://host:port');
    expect(interval.stderr).toContain('"often" is not a number from 0.05 to 86400.');
    expect([address.code, interval.code]).toEqual([2, 2]);
  });
});

describe('raftchart trace', () => {
  const [life, boot = ''] = readFileSync(
    join(repository, 'test/tools/trace/released/n1.ndjson'),
    'utf8',
  ).split('\n');
  const step = (number: number) =>
    JSON.stringify({
      ...JSON.parse(boot),
      step: number,
      event: { type: 'HeartbeatRequested' },
      orders: [],
      after: {},
    });
  const start = `${life}\n${boot}\n`;

  it('draws a file within the given bounds, and rejects one that is not a trace', async () => {
    const directory = newDirectory();
    const [good, bad] = [join(directory, 'good'), join(directory, 'bad')] as const;
    writeFileSync(good, start);
    writeFileSync(bad, `${start}and so on\n`);

    const [drawing, rejection, width] = await Promise.all([
      run('trace', good, '--width', '40'),
      run('trace', bad),
      run('trace', good, '--width', 'all'),
    ]);

    expect(drawing.stdout.split('\n').slice(1)).toEqual([
      '',
      '   step    seconds  n1',
      '      1      0.000  □  starts  ⇒ follow…',
      '',
    ]);
    expect(rejection.stderr).toContain(`raftchart: Cannot draw ${bad}:3: this is not JSON: `);
    expect(width.stderr).toContain('"all" is not a whole number of at least 20.');
    expect([drawing.code, rejection.code, width.code]).toEqual([0, 1, 2]);
  });

  it('ends silently when its output is no longer read', async () => {
    const path = join(newDirectory(), 'long');
    writeFileSync(path, start + Array.from({ length: 20_000 }, (_, at) => `${step(at + 1)}\n`).join(''));

    const command = new RaftchartProcess(['trace', path]);
    await command.until(() => command.stdout !== '');
    command.child.stdout?.destroy();
    const { code } = await command.ended;

    expect({ code, stderr: command.stderr }).toEqual({ code: 0, stderr: '' });
  });
});
