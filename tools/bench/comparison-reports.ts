/** The benchmarks that compare raftchart with etcd, or with another version. */

import type { BenchSettings } from './command-line.ts';
import { type ComparedProgram, installedEtcd, otherVersion, raftchart } from './compared-program.ts';
import {
  benchComparison,
  type Comparison,
  type ComparisonRow,
  type ProgramFigures,
} from './comparison-bench.ts';
import { goClientFor } from './go-client.ts';
import { NETWORK_METHOD, networkWorkloads } from './network-workloads.ts';

export interface Report {
  readonly figures: object;
  /** The figures as text. */
  readonly lines: readonly string[];
}

/** The load of Kubernetes. The fixed rate follows the fastest loads, so that it runs on warm code. */
const KUBERNETES_ROWS = [
  'txn:64',
  'txn:256',
  'txn:1',
  'txn:8@200',
  'list',
  'fanout:10@20',
  'fanout:10',
  'streams:5000',
  'resume:5000',
  'idle',
  'start',
];

const programsWith = async (isWithEtcd: boolean, other: string | null) => [
  raftchart,
  ...(isWithEtcd ? [installedEtcd()] : []),
  ...(other === null ? [] : [await otherVersion(other)]),
];

const rowsOf = (kinds: readonly string[], { clientCounts }: BenchSettings) =>
  kinds.flatMap((kind) => clientCounts.map((clients) => `${kind}:${clients}`));

function defaultRows(programs: readonly ComparedProgram[], settings: BenchSettings): string[] {
  const hasTwoCheckouts = programs.filter(({ checkout }) => checkout !== null).length > 1;
  const small = rowsOf(hasTwoCheckouts ? ['put', 'read', 'propose'] : ['put', 'read'], settings);
  const networks = networkWorkloads(settings.isQuick).map(({ name }) => name);
  return settings.single?.name === 'etcd' ? [...KUBERNETES_ROWS, ...small, ...networks] : small;
}

export async function reportComparison(rounds: number, settings: BenchSettings): Promise<Report> {
  const programs = await programsWith(settings.single?.name === 'etcd', settings.other);
  const rows = settings.rows ?? defaultRows(programs, settings);
  const goClient = await goClientFor(settings);
  const figures = await benchComparison(programs, { rounds, rows, isQuick: settings.isQuick, goClient });
  return { figures, lines: linesOfComparison(figures) };
}

const [NAME_WIDTH, FIGURE_WIDTH] = [20, 11];

const columns: readonly (readonly [
  figure: Exclude<keyof ProgramFigures, 'name'>,
  title: string,
  decimals: number,
])[] = [
  ['timeMs', 'time ms', 0],
  ['perSecond', 'requests/s', 0],
  ['p99Ms', 'p99 ms', 1],
  ['lagMs', 'lag ms', 0],
  ['cpuMicroseconds', 'CPU µs', 0],
  ['throughputRatio', 'rate ×', 2],
  ['cpuRatio', 'CPU ×', 2],
];

function lineOf(program: ProgramFigures, position: number): string {
  const cells = columns.map(([figure, , decimals]) => {
    const value = position === 0 && figure.endsWith('Ratio') ? undefined : program[figure];
    const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
    return (value?.toLocaleString('en-US', digits) ?? '').padStart(FIGURE_WIDTH);
  });
  const { name, failed = 0, elections, memoryKiB } = program;
  const notes =
    (memoryKiB === undefined ? '' : `   ${memoryKiB.toFixed(0)} KiB`) +
    (elections === undefined ? '' : `   ${elections} elections`) +
    (failed === 0 ? '' : `   ${failed} failed`);
  return (`  ${name}`.padEnd(NAME_WIDTH) + cells.join('') + notes).trimEnd();
}

function linesOfRows(rounds: number, rows: readonly ComparisonRow[]): string[] {
  const first = rows[0]?.programs[0]?.name;
  return [
    `Three servers each, medians of ${rounds} rounds. CPU µs: the CPU time of all servers per operation.`,
    `×: how many times better ${first} is than the program of this line, within the same round.`,
    ...(rows.some(({ programs }) => programs[0]?.timeMs !== undefined) ? NETWORK_METHOD : []),
    '',
    ' '.repeat(NAME_WIDTH) + columns.map(([, title]) => title.padStart(FIGURE_WIDTH)).join(''),
    ...rows.flatMap(({ name, title, client, programs }) => [
      `${title} (${name})${client ? `, ${client} client` : ''}`,
      ...programs.map(lineOf),
    ]),
  ];
}

function linesOfMemory(title: string, bytes: Readonly<Record<string, number>>): string[] {
  const [first = 0] = Object.values(bytes);
  const lines = Object.entries(bytes).map(([name, ofProgram], at) => {
    const ratio = at === 0 ? '' : `  ${(first / ofProgram).toFixed(2)}×`;
    return `${name.padEnd(NAME_WIDTH)}${String(Math.round(ofProgram / 2 ** 20)).padStart(6)} MiB${ratio}`;
  });
  return [title, ...lines];
}

export function linesOfComparison({ rounds, rows, leaderMemoryBytes }: Comparison): string[] {
  const memory = linesOfMemory('Memory of the leader after these rows', leaderMemoryBytes);
  return [...linesOfRows(rounds, rows), '', ...memory];
}
