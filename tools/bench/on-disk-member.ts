/** A member in `npm run bench -- --on-disk`. It runs the manual's SQLite machine, and the writers. */

import { mkdirSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeId } from '../../generated/vocabulary.ts';
import { onDisk, openSession, SessionMachine, type StateMachine } from '../../runtime/entry-points/node.ts';
import { partsOfNode } from '../../runtime/node/data-directory/member-parts.ts';
import { openNode } from '../../runtime/node/open/open-node.ts';
import { serve, workerOptions } from '../verification/torture/worker-side.ts';
import { importSqliteExample } from './sqlite-example.ts';
import type { MemberOptions } from './with-servers.ts';

export interface OnDiskMemberOptions extends MemberOptions {
  /** The folder for `importSqliteExample`. */
  readonly example: string;
  readonly isBaseline?: boolean;
  readonly joinExisting?: boolean;
  readonly listen?: string;
}

interface Load {
  /** Default: until `stopWriting`. */
  readonly rows?: number;
  readonly untilSave?: boolean;
  /** Overwrites this many of the first rows, in a cycle. Default: appends. */
  readonly hotRows?: number;
  readonly rowsPerSecond?: number;
}

const WRITERS = 16;
const ROWS_PER_COMMAND = 20;
const CHUNK_BYTES = 256 * 1024;
const POLL_MS = 50;
const PROBE_INTERVAL_MS = 20;

const { example, isBaseline, ...options } = workerOptions<OnDiskMemberOptions>();
const { SqliteMachine, migrate, read, sql, write: writeRows } = await importSqliteExample(example);

const machine = new SqliteMachine();
const MIGRATIONS = [[sql`CREATE TABLE items (id INTEGER PRIMARY KEY, body TEXT NOT NULL) STRICT`]];
const SIZE = sql`SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size`;

/** The next connection that runs a statement. The machine keeps its own to itself, and refuses a COMMIT. */
function nextConnection(): Promise<{ exec(text: string): void }> {
  const { prototype } = Object(process.getBuiltinModule('node:sqlite')).DatabaseSync;
  const { exec } = prototype;
  return new Promise((resolve) => {
    prototype.exec = function (text: string) {
      prototype.exec = exec;
      resolve(this);
      this.exec(text);
    };
  });
}

/** The same database with the cheapest snapshots: it never syncs, and the node reads its file in place. */
async function baseline(): Promise<StateMachine> {
  const directory = `${options.dataDir}-database`;
  mkdirSync(directory);
  const connection = nextConnection();
  await machine.open(directory);
  const db = await connection;
  const snapshot = () => {
    db.exec('COMMIT; PRAGMA wal_checkpoint(TRUNCATE); BEGIN');
    const buffer = new Uint8Array(CHUNK_BYTES);
    const size = machine.size();
    let offset = 0;
    const next = () => {
      if (offset === size) return null;
      // The node copies each chunk of its own snapshots at once.
      const chunk = buffer.subarray(0, size - offset);
      machine.read(offset, chunk);
      offset += chunk.length;
      return chunk;
    };
    return { next, close: () => undefined };
  };
  return {
    apply: (command) => machine.apply(command),
    query: (request) => machine.query(request),
    restore: () => machine.restore(),
    snapshot,
  };
}

const stateMachine = new SessionMachine(isBaseline ? await baseline() : onDisk(machine));
const node = await openNode({ ...options, clusterToken: 'bench', stateMachine });
let isWriting = false;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function write({ rows = Infinity, rowsPerSecond = Infinity, untilSave, hotRows }: Load) {
  isWriting = true;
  const session = await openSession(node);
  await migrate(session, MIGRATIONS);
  const before = { ...node.status(), nowMs: performance.now() };
  const isSaved = () => untilSave && node.status().snapshotIndex > before.lastApplied;
  let written = 0;
  let acknowledgedMs = before.nowMs;
  let longestPauseMs = 0;
  // The writers share the event loop with this member, so they also wait while its own save blocks that.
  const delays = monitorEventLoopDelay();
  delays.enable();
  const runWriter = async () => {
    while (isWriting && written < rows && !isSaved()) {
      const firstId = hotRows === undefined ? null : 1 + (written % hotRows);
      written += ROWS_PER_COMMAND;
      const earlyMs = before.nowMs + (1000 * written) / rowsPerSecond - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      // SQLite would skip a write that changes nothing.
      const body = String(Math.random()).padEnd(1000, 'x');
      const put = (at: number) => sql`REPLACE INTO items VALUES (${firstId && firstId + at}, ${body})`;
      await writeRows(session, ...Array.from({ length: ROWS_PER_COMMAND }, (_, at) => put(at)));
      longestPauseMs = Math.max(longestPauseMs, performance.now() - acknowledgedMs);
      acknowledgedMs = performance.now();
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, runWriter));
  await session.close();
  delays.disable();
  const seconds = (acknowledgedMs - before.nowMs) / 1000;
  const elections = node.status().currentTerm - before.currentTerm;
  return {
    seconds,
    rowsPerSecond: written / seconds,
    longestPauseMs,
    blockedMs: delays.max / 1e6,
    elections,
  };
}

/** Writes one small row at a time until `stopWriting`. Returns the longest latency. */
async function probe(): Promise<number> {
  isWriting = true;
  const session = await openSession(node);
  let longestMs = 0;
  while (isWriting) {
    const beganMs = performance.now();
    await writeRows(session, sql`REPLACE INTO items VALUES (0, ${String(beganMs)})`);
    longestMs = Math.max(longestMs, performance.now() - beganMs);
    await pause(PROBE_INTERVAL_MS);
  }
  await session.close();
  return longestMs;
}

const calls = {
  write,
  probe,
  cpuMs,
  stopWriting() {
    isWriting = false;
  },
  /** A linearizable read. */
  dataBytes: async () => Number((await read(node, SIZE))[0]?.[0]?.bytes),
  async add(id: string, address: string) {
    await node.reconfigure([{ kind: 'addFutureVoter', id, address }]);
  },
  isLeader: () => node.status().leaderId === node.id,
  /** Waits until this member votes, and has applied its log. */
  async joined() {
    const isVoter = () => {
      const { voters, oldVoters } = node.status().committedConfiguration;
      return voters.includes(node.id) && !oldVoters?.length;
    };
    while (!isVoter() || !node.isReady()) await pause(POLL_MS);
  },
  /** Waits until all that this member has applied so far is saved. That needs further writes. */
  async saved() {
    const { lastApplied } = node.status();
    while (node.status().snapshotIndex < lastApplied) await pause(POLL_MS);
  },
  usage() {
    const received = Object.keys(options.peers).map(
      (id) => partsOfNode(node)?.transport.trafficWith(id as NodeId)?.receivedBytes ?? 0,
    );
    const receivedBytes = received.reduce((sum, bytes) => sum + bytes);
    return { receivedBytes, peakRssBytes: 1024 * process.resourceUsage().maxRSS };
  },
};
export type OnDiskCalls = typeof calls;
serve(calls);
