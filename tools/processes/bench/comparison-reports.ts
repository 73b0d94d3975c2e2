/** The benchmarks that compare raftchart with etcd, with another version, or with more keys. */

import type { BenchSettings } from './command-line.ts';
import { installedEtcd, otherCheckout, raftchart } from './compared-program.ts';
import {
  benchComparison,
  type Comparison,
  type ComparisonOptions,
  type ComparisonRow,
  type Figures,
  type ProgramFigures,
} from './comparison-bench.ts';
import { benchKeys, benchMemory } from './growth-bench.ts';

export interface Report {
  readonly figures: object;
  /** The figures as text. */
  readonly lines: readonly string[];
}

const ROUNDS_OF_KEYS = 5;

const programsWith = (isWithEtcd: boolean, other: string | null) => [
  raftchart,
  ...(isWithEtcd ? [installedEtcd()] : []),
  ...(other === null ? [] : [otherCheckout(other)]),
];

const optionsOf = (rounds: number, { clientCounts, isQuick }: BenchSettings): ComparisonOptions => ({
  rounds,
  clientCounts,
  isQuick,
});

export async function reportComparison(rounds: number, settings: BenchSettings): Promise<Report> {
  const programs = programsWith(settings.single?.name === 'etcd', settings.other);
  const figures = await benchComparison(programs, optionsOf(rounds, settings));
  return { figures, lines: linesOfComparison(figures) };
}

export async function reportMemory(puts: number, { other }: BenchSettings): Promise<Report> {
  const figures = await benchMemory(programsWith(true, other), puts);
  const title = `Memory of the leader after ${puts.toLocaleString('en-US')} puts`;
  return { figures, lines: linesOfMemory(title, figures.leaderMemoryBytes) };
}

export async function reportKeys(keys: number, settings: BenchSettings): Promise<Report> {
  const figures = await benchKeys(keys, optionsOf(ROUNDS_OF_KEYS, settings));
  return { figures, lines: linesOfRows(ROUNDS_OF_KEYS, figures) };
}

const number = new Intl.NumberFormat('en-US');
const titles = {
  put: 'Durable puts of 256 bytes over gRPC',
  read: 'Linearizable reads of 256 bytes over gRPC',
  propose: 'Durable puts of 256 bytes, propose in the process of the leader',
} as const;

const columns: readonly (readonly [figure: keyof Figures, title: string, decimals: number])[] = [
  ['putsPerSecond', 'requests/s', 0],
  ['p50Ms', 'p50 ms', 2],
  ['p99Ms', 'p99 ms', 1],
  ['leaderMicroseconds', 'leader µs', 1],
  ['followerMicroseconds', 'follower µs', 1],
];
const [NAME_WIDTH, FIGURE_WIDTH, RATIO_WIDTH] = [18, 12, 7];

function lineOf(
  { name, medians, ratios, failed }: ProgramFigures,
  clients: string,
  isFirst: boolean,
): string {
  const cells = columns.map(([figure, , decimals]) => {
    const text = decimals === 0 ? number.format(medians[figure]) : medians[figure].toFixed(decimals);
    const ratio = isFirst ? '' : `${ratios[figure].toFixed(2)}×`;
    return text.padStart(FIGURE_WIDTH) + ratio.padStart(RATIO_WIDTH);
  });
  const failures = failed === 0 ? '' : `   ${failed} failed`;
  return (clients.padStart(7) + `  ${name}`.padEnd(NAME_WIDTH) + cells.join('') + failures).trimEnd();
}

const linesOfRow = ({ clients, programs }: ComparisonRow) =>
  programs.map((program, at) => lineOf(program, at === 0 ? String(clients) : '', at === 0));

function linesOfRows(rounds: number, rows: readonly ComparisonRow[]): string[] {
  const heading = columns.map(([, title]) => title.padStart(FIGURE_WIDTH).padEnd(FIGURE_WIDTH + RATIO_WIDTH));
  const tables = (['put', 'read', 'propose'] as const).flatMap((operation) => {
    const ofOperation = rows.filter((row) => row.operation === operation);
    if (ofOperation.length === 0) return [];
    const head = ('clients'.padEnd(7 + NAME_WIDTH) + heading.join('')).trimEnd();
    return ['', titles[operation], head, ...ofOperation.flatMap(linesOfRow)];
  });
  const first = rows[0]?.programs[0]?.name;
  return [
    `Three servers each, medians of ${rounds} rounds. µs: CPU time of a server per request.`,
    `×: the result of ${first} divided by that of this row, within the same round.`,
    ...tables,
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
  const memory = linesOfMemory('Memory of the leader after the requests over gRPC', leaderMemoryBytes);
  return [...linesOfRows(rounds, rows), '', ...memory];
}
