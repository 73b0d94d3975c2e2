/** Known bugs of Raft implementations, as source mutations. Each must be caught by a test or a tool. */

import { actorBugs } from './actor-bugs.ts';
import { candidacyBugs } from './candidacy-bugs.ts';
import { clientBugs } from './client-bugs.ts';
import { clusterBugs } from './cluster-bugs.ts';
import { deployBugs } from './deploy-bugs.ts';
import { electionBugs } from './election-bugs.ts';
import { historyBugs } from './history-bugs.ts';
import { hostBugs } from './host-bugs.ts';
import type { KnownBug, Simulation, SimulatorMode } from './known-bug.ts';
import { leaseBugs } from './lease-bugs.ts';
import { lifeBugs } from './life-bugs.ts';
import { membershipBugs } from './membership-bugs.ts';
import { onDiskBugs } from './on-disk-bugs.ts';
import { promiseBugs } from './promise-bugs.ts';
import { replicationBugs } from './replication-bugs.ts';
import { restoreBugs } from './restore-bugs.ts';
import { slowBugs } from './slow-bugs.ts';
import { snapshotBugs } from './snapshot-bugs.ts';
import { storageBugs } from './storage-bugs.ts';

/**
 * Bugs that real implementations of Raft have had.
 * `test/tools/verification/mutate/found-bugs.long.test.ts` checks that each is found.
 */
export const namedBugs: readonly KnownBug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...candidacyBugs,
  ...membershipBugs,
  ...snapshotBugs,
  ...clientBugs,
  ...leaseBugs,
  ...storageBugs,
];

export const allBugs: readonly KnownBug[] = [
  ...namedBugs,
  ...clusterBugs,
  ...hostBugs,
  ...promiseBugs,
  ...deployBugs,
  ...restoreBugs,
  ...historyBugs,
  ...lifeBugs,
  ...slowBugs,
  ...actorBugs,
  ...onDiskBugs,
];

export type SimulatedBug = KnownBug & { readonly simulation: Simulation };

/** The bugs that the simulator must detect. */
export const simulatedBugs = allBugs.filter((bug): bug is SimulatedBug => bug.simulation !== undefined);

export function simulatedBug(id: string): SimulatedBug {
  const found = simulatedBugs.find((bug) => bug.id === id);
  if (found !== undefined) return found;
  throw new Error(`--inject-bug has no bug "${id}". Choose one from the list below.`);
}

/** The bugs that the simulator must detect in one mode, by id. */
export const bugsOfMode = (mode: SimulatorMode): ReadonlyMap<string, SimulatedBug> =>
  new Map(simulatedBugs.filter(({ simulation }) => simulation.mode === mode).map((bug) => [bug.id, bug]));
