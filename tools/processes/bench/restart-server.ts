/**
 * The server process of the restart benchmark. It opens its data directory, reports how long that took, and
 * optionally appends entries.
 */

import { openNode } from '../../../runtime/node/open-node.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';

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

const [dataDir = '', entries = '0'] = process.argv.slice(2);
const stateMachine = new CountingMachine();
let onElected = () => {};
const elected = new Promise<void>((resolve) => {
  onElected = resolve;
});
const node = await openNode({
  id: 'n1',
  dataDir,
  clusterToken: 'bench',
  peers: { n1: '127.0.0.1:0' },
  stateMachine,
  onLeader: (leaderId) => leaderId !== null && onElected(),
});
const openSeconds = process.uptime();
await elected;
await node.read(new Uint8Array());
const { user, system } = process.cpuUsage();
process.send?.({
  applied: stateMachine.applied,
  openSeconds,
  seconds: process.uptime(),
  processorSeconds: (user + system) / 1e6,
  memoryBytes: process.memoryUsage.rss(),
} satisfies RestartReport);

const command = new Uint8Array(COMMAND_BYTES).fill(120);
for (let left = Number(entries); left > 0; left -= BATCH_COMMANDS)
  await Promise.all(Array.from({ length: Math.min(left, BATCH_COMMANDS) }, () => node.propose(command)));
await node.stop();
process.disconnect?.();
