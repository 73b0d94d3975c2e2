/** Startup, shutdown and error messages of a single server process. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { COMMAND_LINE } from '../../../tools/build/built-program.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { aloneFlags, RaftchartProcess } from './raftchart-process.ts';

const isListening = { kind: 'listening', clientEndpoints: expect.any(Array) };

async function running(words: readonly string[]): Promise<RaftchartProcess> {
  const server = new RaftchartProcess(words);
  await server.until(() => server.reports.length >= 2);
  return server;
}

/** Runs a command that must exit with this code and without a stack trace. Returns its message. */
async function rejection(
  words: readonly string[],
  environment: NodeJS.ProcessEnv = {},
  exitCode = 1,
): Promise<string> {
  const server = new RaftchartProcess(words, environment);
  const ending = await server.ended;
  expect(ending).toEqual({ code: exitCode, signal: null });
  expect(server.stderr).not.toMatch(/^\s+at /m);
  return server.stderr;
}

async function takenPort(): Promise<number> {
  const holder = createServer();
  await new Promise<void>((resolve) => holder.listen({ host: '127.0.0.1', port: 0 }, resolve));
  onTestFinished(() => void holder.close());
  return (holder.address() as { port: number }).port;
}

/**
 * Arguments for `sh`, which sets the limit and then execs the server. With source maps, it starts from the
 * separate modules even if there is a bundle. They need more open files.
 */
const withFileLimit = (limit: number, words: readonly string[]) => [
  'sh',
  '-c',
  `ulimit -n ${limit} && exec "$0" "$@"`,
  process.execPath,
  '--enable-source-maps',
  COMMAND_LINE,
  ...words,
];

describe('a server', () => {
  it('starts without the word `serve`, as etcd does', async () => {
    const { words, clientPort } = await aloneFlags();

    await running(words.filter((word) => word !== 'serve'));

    expect((await fetch(`http://127.0.0.1:${clientPort}/health`)).status).toBe(200);
  });

  it('reports its addresses and leader to its parent, logs JSON, and exits with 0 on SIGTERM', async () => {
    const { words, clientPort } = await aloneFlags();

    const server = await running(words);
    const health = await fetch(`http://127.0.0.1:${clientPort}/health`);
    await server.prints('"event":"version"');
    const ending = await server.end('SIGTERM');

    expect(server.reports[0]).toEqual({
      ...isListening,
      clientEndpoints: [`http://127.0.0.1:${clientPort}`],
    });
    expect(server.reports[1]).toEqual({ kind: 'leader', leaderId: 'n1' });
    expect(health.status).toBe(200);
    expect(ending).toEqual({ code: 0, signal: null });
    const events = server.stderr
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line).event);
    expect(events).toEqual(['listening', 'leader', 'version', 'stopping', 'stopped']);
  });

  it('stops when its parent process is gone', async () => {
    const { words } = await aloneFlags();
    const server = await running([...words, '--log-level', 'error']);

    server.child.disconnect();
    const ending = await server.ended;

    expect(ending).toEqual({ code: 0, signal: null });
    expect(server.stderr).toBe('');
  });

  it('exits with code 70 and a stack trace after an uncaught exception', async () => {
    const { words } = await aloneFlags();
    const injectedBug = "process.on('SIGUSR2',()=>{throw(new(TypeError)('injected'))})";
    const NODE_OPTIONS = `--import=data:text/javascript,${injectedBug}`;
    const server = new RaftchartProcess(words, { NODE_OPTIONS });
    await server.until(() => server.reports.length >= 2);

    const ending = await server.end('SIGUSR2');

    expect(ending).toEqual({ code: 70, signal: null });
    expect(server.stderr).toMatch(/raftchart: This is a bug in raftchart, .*: TypeError: injected\n +at /);
  });

  it('needs no more than 128 open files to start', async () => {
    const { words } = await aloneFlags();
    const server = new TestProcess(withFileLimit(128, words));

    await server.prints('"event":"leader"');

    expect(server.stderr).toContain('"leaderId":"n1"');
  });

  it('warns of an even cluster size', async () => {
    const { words } = await aloneFlags();
    const server = new RaftchartProcess(
      words.map((word) => word.replace(/^n1=.*/, '$&,n2=http://127.0.0.1:1')),
    );

    const output = await server.until(() => server.stderr.includes('has not met n2') && server.stderr);

    expect(output).toContain('A cluster of 2 servers tolerates no more failures (0)');
  });
});

describe('a server that replaces etcd', () => {
  it('starts with etcd’s variables and those of a Kubernetes Service, and warns of the latter', async () => {
    const { words } = await aloneFlags();
    const [, , name, ...others] = words;
    const environment = { ETCD_NAME: name, ETCD_LOGGER: 'zap', RAFTCHART_PORT: 'tcp://10.0.0.7:2379' };
    const server = new RaftchartProcess(['serve', ...others], environment);

    await server.until(() => server.reports.length >= 2);

    expect(server.reports[1]).toEqual({ kind: 'leader', leaderId: 'n1' });
    expect(server.stderr).toContain('No effect here: ETCD_LOGGER.');
    expect(server.stderr).toContain('RAFTCHART_PORT: no effect.');
  });

  it('rejects puts when its store is larger than the quota', async () => {
    const { words, clientPort } = await aloneFlags();
    const server = await running([...words, '--quota-backend-bytes', '20000']);
    const put = async (key: string) => {
      const body = JSON.stringify({ key: btoa(key), value: btoa('x'.repeat(15_000)) });
      const response = await fetch(`http://127.0.0.1:${clientPort}/v3/kv/put`, { method: 'POST', body });
      return response.status;
    };

    const statuses = [await put('a'), await put('b')];

    expect(statuses).toEqual([200, 429]);
    await server.until(() => server.stderr.includes('"event":"noSpace"'));
  });

  it('compacts its history regularly', async () => {
    const { words, clientPort } = await aloneFlags();
    const server = await running([...words, '--auto-compaction-retention', '100ms']);

    for (const value of ['MQ==', 'Mg==']) {
      const body = JSON.stringify({ key: 'YQ==', value });
      await fetch(`http://127.0.0.1:${clientPort}/v3/kv/put`, { method: 'POST', body });
    }

    await server.until(() => server.stderr.includes('"event":"compacted","revision":3'));
    const body = JSON.stringify({ key: 'YQ==', revision: 2 });
    const range = await fetch(`http://127.0.0.1:${clientPort}/v3/kv/range`, { method: 'POST', body });
    expect(await range.text()).toContain('required revision has been compacted');
  });

  it('serves only metrics and health on a separate port', async () => {
    const { words, clientPort } = await aloneFlags();
    const port = await freePortRun(1);
    const url = `http://127.0.0.1:${port}`;
    const server = new RaftchartProcess([...words, '--listen-metrics-urls', url]);
    await server.until(() => server.reports.length >= 2);

    const pages = ['/metrics', '/health', '/version', '/v3/kv/range'].map((path) => fetch(`${url}${path}`));
    const statuses = (await Promise.all(pages)).map(({ status }) => status);

    expect(statuses).toEqual([200, 200, 404, 404]);
    expect(clientPort).not.toBe(port);
  });
});

describe('a server refuses', () => {
  it('unknown flags: exit code 2, and a suggestion', async () => {
    expect(await rejection(['serve', '--nmae', 'n1'], {}, 2)).toContain(
      "unknown option '--nmae'\n(Did you mean --name?)",
    );
  });

  it('invalid settings: exit code 1, one line', async () => {
    const output = await rejection(['serve'], { RAFTCHART_LOG_LEVEL: 'loud' });

    expect(output).toBe(
      'raftchart: Cannot use RAFTCHART_LOG_LEVEL: "loud" is not one of debug, info, warn, error, fatal.\n',
    );
  });

  it('to start with `ulimit -n 28`, and names that limit', async () => {
    const { words } = await aloneFlags();

    const server = new TestProcess(withFileLimit(28, words));
    const { code } = await server.ended;

    expect(server.stderr).toMatch(/^raftchart: Cannot .*\bulimit -n\b.*\n$/);
    expect(code).toBe(1);
  });

  it('a client port that is in use', async () => {
    const { words } = await aloneFlags();
    const port = await takenPort();

    const output = await rejection([...words, '--listen-client-urls', `http://127.0.0.1:${port}`]);

    expect(output).toBe(
      `raftchart: Cannot listen for clients on 127.0.0.1:${port}: another process listens there. ` +
        'Stop that process, or change --listen-client-urls.\n',
    );
  });

  it('a peer port that is in use', async () => {
    const { words } = await aloneFlags();
    const port = await takenPort();

    const output = await rejection([...words, '--listen-peer-urls', `http://127.0.0.1:${port}`]);

    expect(output).toBe(
      `raftchart: Cannot listen for the other servers on 127.0.0.1:${port}: another process listens there. ` +
        'Stop that process, or change --listen-peer-urls, and the --initial-cluster entry for n1 ' +
        'on every server.\n',
    );
  });

  it('a data directory that cannot be created', async () => {
    const { words } = await aloneFlags();
    const file = join(newDirectory(), 'file');
    writeFileSync(file, '');

    const output = await rejection([...words, '--data-dir', join(file, 'n1')]);

    expect(output).toContain(`raftchart: Cannot use the data directory ${join(file, 'n1')}: ENOTDIR`);
    expect(output).toContain('A component of this path is a file: change --data-dir.');
  });

  it('a data directory inside one that is not writable', async () => {
    const { words } = await aloneFlags();

    const output = await rejection([...words, '--data-dir', '/proc/raftchart/n1']);

    expect(output).toContain('raftchart: Cannot use the data directory /proc/raftchart/n1: ');
  });

  it('data that another process uses', async () => {
    const { words, dataDir } = await aloneFlags();
    const { words: others } = await aloneFlags();
    const server = await running(words);

    const locked = await rejection([...others, '--data-dir', dataDir]);

    expect(locked).toContain(`Cannot open ${dataDir}: process ${server.child.pid} is using it and is alive.`);
  });

  it('a corrupt log, and reports the path, offset, expected and actual values, and what to do', async () => {
    const { words, dataDir } = await aloneFlags();
    const server = await running(words);
    await server.end('SIGTERM');
    const segment = join(dataDir, readdirSync(dataDir).find((name) => name.endsWith('.segment')) as string);
    const bytes = readFileSync(segment);
    writeFileSync(segment, bytes.fill(0xff, 0, 64));

    const output = await rejection(words);

    expect(output).toContain(`raftchart: Cannot open ${segment}: at byte 0 it should hold `);
    expect(output).toContain(', but it holds ');
    expect(output).toContain('leave the directory as it is, and do not start this server');
  });
});
