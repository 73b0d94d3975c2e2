/**
 * The placeholder for a node that was opened without a state machine. It is stateless and rejects commands.
 */

import type { InvalidOptionsError } from '../base/errors.ts';
import { invalidArgument } from '../base/option-checks.ts';
import type { SnapshotSink, SnapshotSource, StateMachine } from './state-machine.ts';

/**
 * The placeholder's only valid snapshot. Any other snapshot was written by a real state machine and must not
 * be overwritten.
 */
const SNAPSHOT = Uint8Array.of(0);

/**
 * The placeholder fails on the commands and snapshots of a real state machine. If it ignored them, the next
 * compaction would discard that state machine's data.
 */
function noMachine(what: string): InvalidOptionsError {
  return invalidArgument(
    `Cannot ${what}: this server was opened without a state machine. Pass \`stateMachine\`, the same on every server.`,
  );
}

function snapshot(): SnapshotSource {
  let rest: Uint8Array | null = SNAPSHOT;
  return {
    next() {
      const chunk = rest;
      rest = null;
      return chunk;
    },
    close() {},
  };
}

function restore(): SnapshotSink {
  let byteCount = 0;
  let isForeign = false;
  return {
    write(chunk) {
      byteCount += chunk.byteLength;
      isForeign ||= chunk.some((byte) => byte !== SNAPSHOT[0]);
    },
    finish() {
      if (isForeign || byteCount !== SNAPSHOT.byteLength) throw noMachine('restore the snapshot');
    },
    abandon() {},
  };
}

export const absentMachine: StateMachine = {
  sharesBuffers: true,
  apply() {
    throw noMachine('apply a command');
  },
  proposalError: () => noMachine('accept the command'),
  query() {
    throw noMachine('run the query');
  },
  snapshot,
  restore,
};
