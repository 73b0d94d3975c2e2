/** What a state machine on disk costs: a row, a restart, a joining member, and the pauses of its saves. */

import { join } from 'node:path';
import { defined } from '../../runtime/base/assert.ts';
import { repository } from '../build/repository.ts';
import { buildWithLibrary } from '../verification/torture/released-program.ts';
import { WorkerProcess } from '../verification/torture/worker-process.ts';
import type { BenchSettings } from './command-line.ts';
import type { Report } from './comparison-reports.ts';
import { median } from './load.ts';
import { openNarrowLink } from './narrow-link.ts';
import type { OnDiskCalls, OnDiskMemberOptions } from './on-disk-member.ts';
import { inTurns, progress } from './progress.ts';
import { importSqliteExample, SQLITE_EXAMPLE } from './sqlite-example.ts';
import { freePeers, temporaryFolder, withServers } from './with-servers.ts';

type Member = WorkerProcess<OnDiskMemberOptions, OnDiskCalls>;
type Program = { readonly path: string; readonly example: string; readonly linkMbit: number | null };

const ROWS_PER_MB = 1000;
const SMALL_ROWS = 20 * ROWS_PER_MB;
/** More than the kept log and the unsaved commands together. */
const RECENT_ROWS = 128 * ROWS_PER_MB;
const UNSAVED_ROWS = 8 * ROWS_PER_MB;
const LOAD_ROUNDS = 5;
const JOIN_ROWS_PER_SECOND = 5000;

export async function reportOnDisk(megabytes: number, { isQuick, linkMbit }: BenchSettings): Promise<Report> {
  const example = join(repository, SQLITE_EXAMPLE);
  // On an old Node.js, this says which one is needed before any member starts.
  await importSqliteExample(example);
  const path = await buildWithLibrary(null, temporaryFolder(), 'tools/bench/on-disk-member.ts');
  const figures = await measure({ path, example, linkMbit }, megabytes, isQuick ? 1 : 5);
  return { figures, lines: linesOf(figures) };
}

function measure(program: Program, megabytes: number, restarts: number) {
  return withMember(program, { id: 'n1' }, async (first) => {
    const load = (member: Member) => measureRow(member, megabytes * ROWS_PER_MB);
    const baseline = await withMember(program, { id: 'baseline', isBaseline: true }, load);
    const rowMicroseconds = { baseline, onDisk: await load(first) };
    const restartCpuMs = await withMember(program, { id: 'small' }, (small) =>
      measureRestarts(first, small, restarts),
    );
    return { megabytes, rowMicroseconds, restartCpuMs, ...(await measureCluster(program, first)) };
  });
}

/** Without `peers`, the member is a cluster of its own. */
async function withMember<Result>(
  { path, example, linkMbit }: Program,
  given: Partial<OnDiskMemberOptions> & { readonly id: string },
  use: (member: Member) => Promise<Result>,
): Promise<Result> {
  const { address = '', behindLink = '' } = await freePeers(['address', 'behindLink']);
  const peers = { ...given.peers, [given.id]: address };
  const isDistant = given.id === 'n3' && linkMbit !== null;
  if (isDistant) await openNarrowLink(address, behindLink, linkMbit);
  const create = (folder: string): [Member] => {
    const options = {
      ...given,
      example,
      peers,
      listen: isDistant ? behindLink : address,
      dataDir: join(folder, given.id),
    };
    return [new WorkerProcess(given.id, { path, options })];
  };
  return await withServers(create, ([member]) => use(member));
}

/** In one go: in pauses between turns, the baseline would finish more snapshots than under steady load. */
async function measureRow(member: Member, rows: number): Promise<number> {
  const beforeMs = await member.ask('cpuMs');
  const load = { rows: rows / LOAD_ROUNDS };
  await inTurns(`loading ${member.name}`, LOAD_ROUNDS, [member], () => member.ask('write', load));
  return (1000 * ((await member.ask('cpuMs')) - beforeMs)) / rows;
}

async function measureRestart(member: Member): Promise<number> {
  await member.restart('SIGKILL');
  await member.ask('dataBytes');
  return await member.ask('cpuMs');
}

async function measureRestarts(large: Member, small: Member, rounds: number) {
  await small.ask('write', { rows: SMALL_ROWS });
  const [justLoaded = []] = await inTurns('restart after loading 20 MB', rounds, [small], measureRestart);
  const members = [small, large];
  for (const member of members) await member.ask('write', { rows: RECENT_ROWS, hotRows: SMALL_ROWS });
  const [smallMs = [], largeMs = []] = await inTurns(
    'restart after writes',
    rounds,
    members,
    async (member) => {
      // Both replay equally much. Otherwise the time since the last save would decide the ratio.
      await member.ask('write', { untilSave: true, hotRows: SMALL_ROWS });
      await member.ask('write', { rows: UNSAVED_ROWS, hotRows: SMALL_ROWS });
      return await measureRestart(member);
    },
  );
  return { justLoaded, small: smallMs, large: largeMs };
}

function measureCluster(program: Program, first: Member) {
  const joining = (id: string, known: Member) => ({
    id,
    joinExisting: true,
    peers: known.program.options.peers,
  });
  return withMember(program, joining('n2', first), async (second) => {
    const joins = [await measureJoin(first, second)];
    return await withMember(program, joining('n3', second), async (third) => {
      const [leader, other] = (await first.ask('isLeader')) ? [first, second] : [second, first];
      joins.push(await measureJoin(leader, third, other));
      progress('three members under full load');
      return { joins, steady: await leader.ask('write', { rows: RECENT_ROWS }) };
    });
  });
}

/** A join ends with the save that it has delayed on the leader. `other` is a member that only looks on. */
async function measureJoin(leader: Member, joiner: Member, other?: Member) {
  const { id, peers } = joiner.program.options;
  progress(`${id} joins`);
  const add = async () => {
    await leader.ask('add', id, defined(peers[id]));
    await joiner.ask('joined');
    await leader.ask('saved');
    await Promise.all([leader.ask('stopWriting'), other?.ask('stopWriting')]);
  };
  const load = { rowsPerSecond: JOIN_ROWS_PER_SECOND };
  const [writes, otherMs] = await Promise.all([leader.ask('write', load), other?.ask('probe'), add()]);
  const dataBytes = await joiner.ask('dataBytes');
  const leaderRssBytes = (await leader.ask('usage')).peakRssBytes;
  return { id, writes, otherMs, dataBytes, leaderRssBytes, ...(await joiner.ask('usage')) };
}

function linesOf(figures: Awaited<ReturnType<typeof measure>>): string[] {
  const { megabytes, rowMicroseconds: row, restartCpuMs: restarts, joins, steady } = figures;
  const { round } = Math;
  const times = (one: number, other: number) => `${(one / other).toFixed(2)} times`;
  const samples = (all: number[]) => `${round(median(all))} ms (${all.map(round).join(', ')})`;
  const compared = (all: number[]) =>
    `${samples(all)}; ${megabytes} MB takes ${times(median(restarts.large), median(all))} that`;
  const pauses = ({ rowsPerSecond, longestPauseMs, blockedMs, elections }: typeof steady) =>
    `${round(rowsPerSecond)} rows/s, longest pause ${round(longestPauseMs)} ms, the writers' process blocked ` +
    `for up to ${round(blockedMs)} ms, ${elections} elections`;
  return [
    `CPU time of a row: ${row.onDisk.toFixed(1)} µs, ${times(row.onDisk, row.baseline)} the ` +
      `${row.baseline.toFixed(1)} µs behind snapshot() and restore()`,
    `CPU time of a restart with ${megabytes} MB: ${samples(restarts.large)}`,
    `  20 MB, same recent writes: ${compared(restarts.small)}`,
    `  20 MB, just loaded: ${compared(restarts.justLoaded)}`,
    ...joins.flatMap(({ id, writes, otherMs, peakRssBytes, receivedBytes, dataBytes, leaderRssBytes }) => [
      `${id} joins in ${writes.seconds.toFixed(1)} s: peak RSS ${round(peakRssBytes / 1e6)} MB, ` +
        `is sent ${times(receivedBytes, dataBytes)} the data`,
      `  meanwhile: ${pauses(writes)}; the leader's peak RSS so far is ${round(leaderRssBytes / 1e6)} MB`,
      ...(otherMs === undefined ? [] : [`  the slowest write of the other member took ${round(otherMs)} ms`]),
    ]),
    `Three members, full load: ${pauses(steady)}`,
  ];
}
