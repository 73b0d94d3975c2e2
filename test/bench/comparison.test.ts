import { expect, onTestFinished, test, vi } from 'vitest';
import { installedEtcd, otherCheckout } from '../../tools/processes/bench/compared-program.ts';
import { programFigures } from '../../tools/processes/bench/comparison-bench.ts';
import { linesOfComparison } from '../../tools/processes/bench/comparison-reports.ts';
import { measureLoad } from '../../tools/processes/bench/load.ts';
import { newDirectory } from '../new-directory.ts';

const figures = (putsPerSecond: number, p99Ms: number, failed = 0) => ({
  clients: 64,
  putsPerSecond,
  p50Ms: 1,
  p99Ms,
  leaderMicroseconds: 40,
  followerMicroseconds: 20,
  failed,
});
const raftchart = [figures(3000, 6, 2), figures(200, 9), figures(5000, 8)];
const etcd = [figures(1000, 5), figures(100, 9), figures(2000, 4)];

test('a ratio compares only figures of the same round', () => {
  const program = programFigures('etcd', etcd, raftchart);

  expect(program).toMatchObject({
    medians: { putsPerSecond: 1000, p99Ms: 5 },
    ratios: { putsPerSecond: 2.5, p99Ms: 1.2 },
    failed: 0,
  });
});

test('the table has a line for each program, and names failed requests', () => {
  const programs = [
    programFigures('raftchart', raftchart, raftchart),
    programFigures('etcd', etcd, raftchart),
  ];
  const rows = [{ operation: 'put', clients: 64, programs }] as const;
  const leaderMemoryBytes = { raftchart: 3 * 2 ** 20, etcd: 2 ** 20 };

  const lines = linesOfComparison({ rounds: 3, rows, leaderMemoryBytes });

  const withSingleSpaces = lines.map((line) => line.trim().replace(/ +/g, ' '));
  expect(withSingleSpaces).toContain('64 raftchart 3,000 1.00 8.0 40.0 20.0 2 failed');
  expect(withSingleSpaces).toContain('etcd 1,000 2.50× 1.00 1.00× 5.0 1.20× 40.0 1.00× 20.0 1.00×');
  expect(withSingleSpaces.at(-1)).toBe('etcd 1 MiB 3.00×');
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
