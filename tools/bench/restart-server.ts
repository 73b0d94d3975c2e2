/**
 * The server process of the restart benchmark. It opens its data directory, reports how long that took, and
 * optionally writes. Then it kills itself.
 */

import { defineMachine, map } from '../../runtime/member/machines/define-machine.ts';
import { openMachine } from '../../runtime/member/machines/open-machine.ts';
import { openMap } from '../../runtime/member/maps/shared-map.ts';
import { openNode } from '../../runtime/node/open/open-node.ts';
import { nodeFileSystem } from '../../runtime/node/system/file-system.ts';
import type { StateMachine } from '../../runtime/raft/state-machine.ts';

export interface RestartOptions {
  readonly dataDir: string;
  /** Commands of a byte-level state machine, or records in a typed machine or in a map. */
  readonly workload: 'commands' | 'machine' | 'map';
  /** The number of commands, or of different records. */
  readonly count: number;
  /** How often all of them are written. */
  readonly passes: number;
  /** Goes on writing until a snapshot is about to replace the log, which is then at its longest. */
  readonly diesAtWorst?: boolean;
}

export interface RestartReport {
  /** The number of commands that its state machine applied. */
  readonly applied: number;
  /** From the start of the process until the log was checked and the server took part in the cluster. */
  readonly openSeconds: number;
  /**
   * From process start until a linearizable read returned, which includes the election and the log replay.
   */
  readonly seconds: number;
  readonly processorSeconds: number;
  /** The resident memory of the process. */
  readonly memoryBytes: number;
}

const COMMAND_BYTES = 256;
const RECORD_BYTES = 1000;
const BATCH_COMMANDS = 1000;

const emptyResponse = new Uint8Array();

/** Only counts commands, so that the time of a state machine is not measured. It takes no snapshots. */
class CountingMachine implements StateMachine {
  applied = 0;

  apply(): Uint8Array {
    this.applied += 1;
    return emptyResponse;
  }

  query(): Uint8Array {
    return emptyResponse;
  }
}

type Row = { id: string; text: string };

const archive = defineMachine({
  name: 'archive',
  state: { records: map<Row>() },
  commands: { set: ({ records }, record: Row) => void records.set(record.id, record) },
  queries: { get: ({ records }, id: string) => records.get(id) },
});

const { dataDir, workload, count, passes, diesAtWorst }: RestartOptions = JSON.parse(process.argv[2] ?? '');
const die = () => process.kill(process.pid, 'SIGKILL');
let written = 0;
const { rename } = nodeFileSystem;
nodeFileSystem.rename = (from, to) => {
  if (diesAtWorst && to.endsWith('.snapshot') && written >= passes * count) die();
  rename(from, to);
};

const stateMachine = new CountingMachine();
const node = await openNode({
  id: 'n1',
  dataDir,
  clusterToken: 'bench',
  peers: { n1: '127.0.0.1:0' },
  ...(workload === 'commands' && { stateMachine }),
  ...(workload === 'machine' && { machines: [archive] }),
  // On a busy machine, the replay can take longer than the default.
  requestLimits: { requestTimeoutMs: 120_000 },
});
const openSeconds = process.uptime();
const command = new Uint8Array(COMMAND_BYTES).fill(120);
const { read, write } = {
  commands: () => ({ read: () => node.read(emptyResponse), write: () => node.propose(command) }),
  machine: ({ commands, queries } = openMachine(node, archive)) => ({
    read: queries.get,
    write: commands.set,
  }),
  map: (records = openMap<Row>(node, 'archive')) => ({
    read: (id: string) => records.get(id),
    write: (record: Row) => records.set(record.id, record),
  }),
}[workload]();

await read('0');
const { user, system } = process.cpuUsage();
const report: RestartReport = {
  applied: stateMachine.applied,
  openSeconds,
  seconds: process.uptime(),
  processorSeconds: (user + system) / 1e6,
  memoryBytes: process.memoryUsage.rss(),
};
await new Promise((sent) => process.send?.({ kind: 'read', ...report }, sent));

const text = 'x'.repeat(RECORD_BYTES);
const writeNext = () => write({ id: String(written++ % count), text });
while (written < passes * count || diesAtWorst)
  await Promise.all(Array.from({ length: Math.min(count, BATCH_COMMANDS) }, writeNext));
die();
