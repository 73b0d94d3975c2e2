/** Logs the problems that the node reports. */

import type { Logger } from 'pino';
import type { TransportProblem } from '../../../node/transport/transport-problem.ts';

type Kind = TransportProblem['kind'];

const events: Partial<Readonly<Record<Kind, string>>> = {
  slowStateMachine: 'machineProblem',
  commandSkipped: 'machineProblem',
  snapshotRefused: 'machineProblem',
  diskFull: 'diskProblem',
  diskHasRoom: 'diskProblem',
  slowDisk: 'diskProblem',
  storeNearlyFull: 'machineProblem',
  storeFull: 'machineProblem',
};
const levels: Partial<Readonly<Record<Kind, 'debug' | 'info'>>> = {
  slowStateMachine: 'debug',
  diskHasRoom: 'info',
};

/**
 * A slow state machine is logged only at debug level. The built-in store works in time slices, so a slow
 * slice means that the host is overloaded, and the message's advice for state machine authors does not apply.
 */
export function logProblem(
  { kind, peer, detail }: TransportProblem,
  log: Pick<Logger, 'debug' | 'info' | 'warn'>,
): void {
  log[levels[kind] ?? 'warn']({ event: events[kind] ?? 'peerProblem', kind, peer }, detail);
}
