/** One seeded run: a machine applies a log, while all its other work advances one step at a time. */
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { assertionListeners } from '../../../../runtime/base/assert.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { KeyValueStore } from '../../../../runtime/store/key-value-store.ts';
import { LargeRevision } from '../../../../runtime/store/watch/change-reader.ts';
import { Watcher, Watchers } from '../../../../runtime/store/watch/watchers.ts';
import type { Steps } from '../../../../runtime/store/work-meter.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { wholeOf } from '../../contracts/snapshot-pieces.ts';
import { readGetters } from './members.ts';
import { query, readDirectly } from './queries.ts';
import { Replica, type Trace } from './replica.ts';
import { swarmOf } from './requests.ts';
import { assertSameHistory, installSnapshot, saveAndRestore, saveWithoutHistory } from './snapshots.ts';
import { watch } from './watchers.ts';

/** The seeds together must call every method and getter of these. */
export const COVERED_CLASSES = [KeyValueMachine, KeyValueStore, Watchers, Watcher, LargeRevision];

const MAX_TASKS = 8;

type Operation = (replica: Replica) => unknown;
type MethodOf<Class> = {
  [Name in keyof Class]: Class[Name] extends (...parameters: never) => unknown ? Name : never;
}[keyof Class];
type CalledByReplica = 'onVersion' | 'observeLeases' | 'whenFull';

/** A new method of the machine does not compile until it has an operation here. */
const methods: Record<Exclude<MethodOf<KeyValueMachine>, CalledByReplica>, Operation> = {
  apply: (replica) => replica.apply('apply'),
  applyInSlices: (replica) => replica.apply('applyInSlices'),
  query: (replica) => start(replica, query(replica, 'query')),
  queryInSlices: (replica) => start(replica, query(replica, 'queryInSlices')),
  snapshot: (replica) => start(replica, saveAndRestore(replica, 'snapshot')),
  backup: (replica) => start(replica, saveAndRestore(replica, 'backup')),
  withoutHistory: (replica) => start(replica, saveWithoutHistory(replica)),
  restore: (replica) => start(replica, installSnapshot(replica)),
  limitGaps: ({ machine, random }) => machine.limitGaps(random.pick([0, 0.1])),
  hasSpaceFor: ({ machine, random }) => machine.hasSpaceFor(random.below(5000)),
  refusalOfLease: ({ machine, reference, command, random, any }) => {
    if (command?.hasBegun) return;
    const request = [any.caller(), random.pick(['read', 'write'] as const), any.leaseId()] as const;
    assert.equal(machine.refusalOfLease(...request), reference.twin.refusalOfLease(...request));
  },
};

const operations = {
  ...methods,
  readDirectly,
  continueTask,
  runDeferred,
  watch: (replica) => start(replica, watch(replica)),
  readGetters: ({ random, machine, store }) =>
    readGetters(random.pick([machine, store, store.leases, machine.watchers, machine.auth])),
  continueCommand: (replica) => replica.continueCommand(),
  abandonCommand: (replica) => replica.abandonCommand(),
  cancelTask: ({ random, tasks }) => {
    const task = random.pick([...tasks]);
    if (random.chance(0.3) && tasks.delete(task)) task.return();
  },
  passTime: ({ random, clock }) => clock.advance(random.pick([100, 700])),
  fillOrFreeDisk: ({ random, files }) => {
    if (files !== undefined) files.isFull = random.chance(0.2);
  },
} satisfies Record<string, Operation>;

/** The weights of the operations without which a run would make no progress. */
const ESSENTIAL = { applyInSlices: 16, continueTask: 12, continueCommand: 4, runDeferred: 4 };

export async function run(seed: number, trace: Trace): Promise<void> {
  // A `catch` in the store may hide a failed assertion. This bundle has its own set of listeners.
  const failedAssertions: Error[] = [];
  assertionListeners.clear();
  assertionListeners.add((error) => failedAssertions.push(error));
  const random = new SeededRandom(seed);
  const replica = new Replica(random, trace);
  const nextOperation = swarmOf(random, operations, ESSENTIAL);

  for (let left = random.pick([100, 400, 800]); left > 0; left--) {
    const name = nextOperation();
    trace(name);
    await operations[name](replica);
  }
  await drain(replica);

  await assertSameState(replica);
  assert.deepEqual(failedAssertions, []);
}

async function assertSameState(replica: Replica): Promise<void> {
  const { machine, reference, store, files } = replica;
  const { twin } = reference;
  assert.equal(machine.indexBytes, twin.indexBytes, 'Compacted versions are not freed.');
  assert.equal(machine.bytesInUse, twin.bytesInUse, 'Compacted values are not freed.');
  // `dataBytes` counts old values on the disk as live data.
  if (files === undefined) assert.equal(machine.dataBytes, twin.dataBytes);
  assertSameHistory(machine, reference);
  assert.deepEqual(wholeOf(machine.snapshot()), wholeOf(twin.snapshot()));
  // A put may leave a chunk to be evacuated. That waits for the next sweep, which closing a snapshot starts.
  await drain(replica);
  assert(store.isSwept, 'The sweep has stopped.');
}

function start({ tasks }: Replica, task: Steps): void {
  if (tasks.size < MAX_TASKS && !task.next().done) tasks.add(task);
}

function continueTask({ random, tasks }: Replica): void {
  const task = random.pick([...tasks]);
  for (let left = random.pick([1, 1, 5]); left > 0 && tasks.has(task); left--)
    if (task.next().done) tasks.delete(task);
}

async function runDeferred({ deferred, files }: Replica): Promise<void> {
  deferred.shift()?.();
  // The machine continues after a disk write in a promise callback.
  if (files !== undefined) await nextTurn();
}

/** Lets all work in progress end. */
async function drain(replica: Replica): Promise<void> {
  const isBusy = () => replica.command !== undefined || replica.tasks.size + replica.deferred.length > 0;
  replica.isDraining = true;
  let stepsLeft = 100_000;
  do {
    assert(stepsLeft-- > 0, 'Some work does not end.');
    replica.continueCommand();
    continueTask(replica);
    await runDeferred(replica);
    // Releases the history that compactions have retained for watchers.
    if (!isBusy()) replica.clock.advance(3000);
  } while (isBusy());
}
