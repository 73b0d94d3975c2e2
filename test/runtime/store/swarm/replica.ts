/** The machine under test, its log, and the work that is in progress on it. */
import assert from 'node:assert/strict';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { isSlicedWork, type SlicedWork } from '../../../../runtime/raft/state-machine.ts';
import { withCaller } from '../../../../runtime/store/auth/caller.ts';
import { STORE_VERSION, WITH_USERS } from '../../../../runtime/store/command-version.ts';
import type { KeyValueStore } from '../../../../runtime/store/key-value-store.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import type { Steps } from '../../../../runtime/store/work-meter.ts';
import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { MemoryFiles } from '../memory-files.ts';
import { assertSameResponse, type Entry, Machine, Reference } from './reference.ts';
import { LEASE_IDS, randomRequests } from './requests.ts';

export type Trace = (step: string, detail?: unknown) => void;

export class Replica {
  readonly random: SeededRandom;
  readonly trace: Trace;
  readonly any: ReturnType<typeof randomRequests>;
  readonly clock = new VirtualClock();
  /** Queries, snapshots, restores and watchers. Any other operation may run where they yield. */
  readonly tasks = new Set<Steps>();
  /** Sweeps, dispatches and disk writes that wait for their turn. */
  readonly deferred: (() => void)[] = [];
  readonly files: MemoryFiles | undefined;
  reference = new Reference();
  machine: Machine;
  store: KeyValueStore;
  observedLeases = new Set<bigint>();
  /** The sliced command in progress. The reference applies it when it ends. */
  command: { entry: Entry & { kind: 'command' }; work: SlicedWork; hasBegun: boolean } | undefined;
  /** Committed entries that the machine has yet to apply. */
  backlog: Entry[] = [];
  /** Set when no more work starts. Watchers then end as soon as they have caught up. */
  isDraining = false;
  readonly #defersWork: boolean;
  readonly #upgradeShare: number;

  constructor(random: SeededRandom, trace: Trace) {
    this.random = random;
    this.trace = trace;
    this.any = randomRequests(random, () => this.reference);
    // Half of the runs begin at the latest store version. The others reach it on the way, or never.
    this.#upgradeShare = random.pick([0.01, 0.1, 1, 1]);
    this.#defersWork = random.chance(0.85);
    if (this.#defersWork && random.chance(0.4)) {
      this.files = new MemoryFiles(random.pick([0, 50, 500]));
      this.files.maxFileBytes = random.pick([100, 1e9]);
      this.files.beforeAppend = () => new Promise((resolve) => this.deferred.push(resolve));
    }
    this.machine = this.newMachine();
    this.store = this.machine.currentStore();
    this.restartOn(this.machine, this.reference);
  }

  /** All committed entries, applied or not. */
  get log(): Entry[] {
    return [...this.reference.log, ...(this.command ? [this.command.entry] : []), ...this.backlog];
  }

  newMachine(): Machine {
    const { random, files } = this;
    return new Machine({
      limits: {
        keysAtOnce: random.pick([0, 3, 500]),
        bytesAtOnce: random.pick([0, 100, 1e6]),
        unitsPerSlice: random.pick([1, 4, 30]),
      },
      space: { bytes: 5000, indexBytes: 5000 },
      ...(this.#defersWork && { later: (work) => void this.deferred.push(work) }),
      ...(files && { files }),
    });
  }

  /** Ends all work of the previous machine. */
  restartOn(machine: Machine, reference: Reference): void {
    for (const task of this.tasks) task.return();
    this.tasks.clear();
    this.machine = machine;
    this.rewindTo(reference);
    if (this.random.chance(0.7)) machine.watchers.clock = this.clock;
    const onRestored = () => {
      this.store = machine.currentStore();
      this.observedLeases = new Set(LEASE_IDS.filter((id) => machine.leases.get(id)));
    };
    onRestored();
    machine.observeLeases({
      onGranted: ({ id }) => this.observedLeases.add(id),
      onRevoked: ({ id }) => this.observedLeases.delete(id),
      onRestored,
    });
    machine.whenFull(() => undefined);
  }

  /** The machine has restored the state of `reference`, and will apply the entries after it. */
  rewindTo(reference: Reference): void {
    this.backlog = this.log.slice(reference.log.length);
    this.command = undefined;
    this.reference = reference;
  }

  /** A few requests lack the caller that they need, or have one that they do not need. */
  encode(request: KvRequest): Uint8Array {
    const { version, twin } = this.reference;
    const hasCaller = version >= WITH_USERS && this.random.chance(twin.auth.isEnabled ? 0.97 : 0.02);
    return hasCaller ? withCaller(encodeRequest(request), this.any.caller()) : encodeRequest(request);
  }

  newCommand(): Entry {
    const request = this.any.command();
    return { kind: 'command', request, bytes: this.encode(request) };
  }

  /** Applies the next entry, or continues the one in progress. */
  apply(method: 'apply' | 'applyInSlices'): void {
    if (this.command !== undefined) return this.continueCommand();
    const entry = this.backlog.shift() ?? this.#newEntry();
    this.trace(method, entry.kind === 'command' ? entry.request : entry);
    if (entry.kind !== 'command') {
      this.machine.applyEntry(entry);
      return this.reference.applyEntry(entry);
    }
    // The log reuses the buffer after the call, so the machine must not keep it.
    const lent = entry.bytes.slice();
    const response = this.machine[method](lent);
    lent.fill(0xee);
    if (isSlicedWork(response)) this.command = { entry, work: response, hasBegun: false };
    else assertSameResponse(response, this.reference.apply(entry), 'a command');
  }

  continueCommand(): void {
    if (this.command === undefined) return;
    this.command.hasBegun = true;
    const response = this.command.work.next();
    if (response === null) return;
    assertSameResponse(response, this.reference.apply(this.command.entry), 'a sliced command');
    this.command = undefined;
  }

  /** An abandoned command still takes effect, as soon as someone reads the store. */
  abandonCommand(): void {
    if (this.command === undefined) return;
    this.command.work.abandon();
    assert(this.machine.readable, 'An abandoned command blocks readers.');
    this.reference.apply(this.command.entry);
    this.command = undefined;
  }

  #newEntry(): Entry {
    const { random, reference } = this;
    if (reference.version < STORE_VERSION && random.chance(this.#upgradeShare))
      return { kind: 'version', version: reference.version + 1 };
    if (!random.chance(0.005)) return this.newCommand();
    return { kind: random.pick(['raiseRevision', 'skipRevisions']), count: random.between(1, 9) };
  }
}
