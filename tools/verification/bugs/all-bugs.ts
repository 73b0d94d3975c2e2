/** Known bugs of Raft implementations, as source mutations. Each must be caught by a test or a tool. */

import { actorBugs } from './actor-bugs.ts';
import { candidacyBugs } from './candidacy-bugs.ts';
import { clientBugs } from './client-bugs.ts';
import { deployBugs } from './deploy-bugs.ts';
import { electionBugs } from './election-bugs.ts';
import { historyBugs } from './history-bugs.ts';
import { hostBugs } from './host-bugs.ts';
import type { KnownBug } from './known-bug.ts';
import { leaseBugs } from './lease-bugs.ts';
import { membershipBugs } from './membership-bugs.ts';
import { promiseBugs } from './promise-bugs.ts';
import { replicationBugs } from './replication-bugs.ts';
import { restoreBugs } from './restore-bugs.ts';
import { slowBugs } from './slow-bugs.ts';
import { snapshotBugs } from './snapshot-bugs.ts';
import { storageBugs } from './storage-bugs.ts';
import { unlistedBugs } from './unlisted-bugs.ts';

/**
 * The bugs with an id such as B01, from the list of bugs of real implementations.
 * `test/tools/verification/mutate/found-bugs.system.test.ts` checks that each is found.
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

/** The bugs that the simulator must detect, keyed by the name that `--inject-bug` takes. */
export const injectableBugs: ReadonlyMap<string, KnownBug> = new Map(
  [...namedBugs, ...unlistedBugs].flatMap((bug) =>
    bug.injectAs === undefined ? [] : [[bug.injectAs, bug] as const],
  ),
);

/** The bugs that the simulator must detect with `--groups` or `--tables`, keyed by id. */
export const injectableHostBugs: ReadonlyMap<string, KnownBug> = new Map(
  [...hostBugs, ...promiseBugs].map((bug) => [bug.id, bug]),
);

/** The bugs that the simulator must detect with `--deploys`, keyed by id. */
export const injectableDeployBugs: ReadonlyMap<string, KnownBug> = new Map(
  deployBugs.map((bug) => [bug.id, bug]),
);

/** The bugs that the simulator must detect with `--restore`, keyed by id. */
export const injectableRestoreBugs = new Map(restoreBugs.map((bug) => [bug.id, bug]));

/** The bugs that the simulator must detect with `--histories`, keyed by id. */
export const injectableHistoryBugs = new Map(historyBugs.map((bug) => [bug.id, bug]));

/** The bugs that the simulator must detect with `--slow`, keyed by id. */
export const injectableSlowBugs = new Map(slowBugs.map((bug) => [bug.id, bug]));

/** The bugs that the simulator must detect with `--actors`, keyed by id. */
export const injectableActorBugs = new Map(actorBugs.map((bug) => [bug.id, bug]));

export const allInjectableBugs = new Map([
  ...injectableBugs,
  ...injectableHostBugs,
  ...injectableDeployBugs,
  ...injectableRestoreBugs,
  ...injectableHistoryBugs,
  ...injectableSlowBugs,
  ...injectableActorBugs,
]);

/** Numbered bugs that cannot be injected into this implementation. */
export const inexpressibleBugs: readonly Pick<KnownBug, 'id' | 'why'>[] = [
  { id: 'B46', why: 'A leader that cannot read its log stops, so no rule runs without the entry.' },
  {
    id: 'B55',
    why: 'A server that has lost its disk must join as a new member; it is refused under its old name.',
  },
  {
    id: 'B83',
    why: 'Sessions are a part of the state machine, not of the protocol; test/runtime/raft/sessions checks their snapshots.',
  },
  { id: 'B92', why: 'Check quorum and leader stickiness cannot be switched off, so every lease has them.' },
  { id: 'B104', why: 'The applied index is not stored, so it cannot be written separately from the data.' },
];
