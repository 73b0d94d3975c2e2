import { expect, onTestFinished, test, vi } from 'vitest';
import { installedEtcd, otherCheckout } from '../../../tools/bench/compared-program.ts';
import { programFigures } from '../../../tools/bench/comparison-bench.ts';
import { linesOfComparison } from '../../../tools/bench/comparison-reports.ts';
import { libraryWorkloads } from '../../../tools/bench/library-workloads.ts';
import { measureLoad } from '../../../tools/bench/load.ts';
import { tableWorkloads } from '../../../tools/bench/table-workloads.ts';
import { workloadNamed } from '../../../tools/bench/workloads.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const round = (perSecond: number, cpuMicroseconds: number, failed = 0) => ({
  perSecond,
  cpuMicroseconds,
  p99Ms: 8,
  failed,
});
const raftchart = [round(3000, 50, 2), round(200, 90), round(5000, 40, 1)];
const etcd = [round(1000, 60), round(100, 90), round(2000, 80)];

test('a ratio compares only figures of the same round', () => {
  const program = programFigures('etcd', etcd, raftchart);

  expect(program).toMatchObject({
    perSecond: 1000,
    cpuMicroseconds: 80,
    throughputRatio: 2.5,
    cpuRatio: 1.2,
  });
});

test('the table has a line for each program, and names failed requests', () => {
  const programs = [
    programFigures('raftchart', raftchart, raftchart),
    programFigures('etcd', etcd, raftchart),
  ];
  const rows = [{ ...workloadNamed('txn:8@200'), programs }];
  const leaderMemoryBytes = { raftchart: 3 * 2 ** 20, etcd: 2 ** 20 };

  const lines = linesOfComparison({ rounds: 3, rows, leaderMemoryBytes });

  const withSingleSpaces = lines.map((line) => line.trim().replace(/ +/g, ' '));
  expect(withSingleSpaces).toContain(
    'Watched transactions of 2 KB, 8 clients, 200/s (txn:8@200), Node.js client',
  );
  expect(withSingleSpaces).toContain('raftchart 3,000 8.0 50 3 failed');
  expect(withSingleSpaces).toContain('etcd 1,000 8.0 80 2.50 1.20');
  expect(withSingleSpaces.at(-1)).toBe('etcd 1 MiB 3.00×');
});

test.each(['txm:64', 'txn:0', 'txn@', 'constructor', ''])('the row "%s" is refused', (name) => {
  expect(() => workloadNamed(name)).toThrow(/has no row.*put, read, txn/);
});

test('CPU time is that of the measured requests, and of those that end later', async () => {
  let [leader, follower] = [0, 0];
  const run = async ({ clients, durationMs }: { clients: number; durationMs: number }) => {
    leader += 40 * (durationMs + clients);
    follower += 10 * (durationMs + clients);
    return { clients, putsPerSecond: 1000, p50Ms: 1, p99Ms: 2, failed: 0 };
  };

  const measured = await measureLoad({ clients: 64, warmupMs: 500, durationMs: 2000 }, run, async () => [
    leader,
    follower,
    3 * follower,
  ]);

  expect(measured).toMatchObject({ leaderMicroseconds: 40, followerMicroseconds: 20 });
});

test('without etcd, the benchmark says what to install', () => {
  vi.stubEnv('PATH', '/nonexistent');
  onTestFinished(() => void vi.unstubAllEnvs());

  expect(installedEtcd).toThrow(/`etcd` was not found.*apt install etcd-server/);
});

test('a checkout that is not built is refused before anything is measured', () => {
  const checkout = newDirectory();

  expect(() => otherCheckout(checkout)).toThrow(/has no dist.*npm run build/);
});

const tableRows = tableWorkloads(['table-load:10', 'table-restart:10', 'table-floor:10']);

test.each([...libraryWorkloads, ...tableRows])('the row $name measures CPU time', async ({ measure }) => {
  const { cpuMicroseconds } = await measure(repository, { warmupMs: 0, durationMs: 0 });

  expect(cpuMicroseconds).toBeGreaterThan(0);
});
