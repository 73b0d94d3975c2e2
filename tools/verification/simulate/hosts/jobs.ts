/** The jobs of one lock or leadership, through any way in. Some end with writes that they do not await. */

import type { Locks } from '../../../../runtime/calls/locks/locks.ts';
import { type NodeWithStore, openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { NamedJobOptions } from '../../../../runtime/calls/named-job.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { Leadership } from '../../../../runtime/raft/leadership/job-run.ts';
import type { LeaderJob } from '../../../../runtime/raft/leadership/leader-jobs.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { LockCheck } from '../lock-clients.ts';
import { ignoreRaftError } from '../restore-check.ts';
import type { ClientProgram } from './client-program.ts';
import { HostProgram } from './host-program.ts';
import type { Workload } from './workload.ts';

/** Two lock TTLs: the minimum and the default. With the default, renewals are seconds apart. */
export const LOCK_TTLS_MS = [1200, 10_000] as const;
/** How often a job checks that it is still the only holder. */
const ACT_TICKS = 100;
/** Some leader jobs end with a computation that outlasts their lease. */
const BLOCK_TICKS = 600;
/** Each `set` and `update` of a key waits for the one before, so together they outlast a release. */
const WRITE_PAIRS = 3;
const JOB_ERROR = new Error('The job has thrown.');

export interface Job<Program = HostProgram | ClientProgram> {
  readonly program: Program;
  readonly ticks: number;
  /** Without it, the job writes nothing. */
  readonly random?: SeededRandom;
}

/** A node, host, group or client. */
interface LockUser {
  readonly locks: Pick<Locks, 'request'>;
  whileLeading(job: LeaderJob<boolean>, options: NamedJobOptions): Promise<boolean | undefined>;
}

/** The writes that a job has left behind. */
interface Left {
  readonly handle: string;
  readonly key: string;
  readonly signal: AbortSignal;
  isPending: boolean;
  /** Resolves with true if they have succeeded, and no fault can have let the next job run ahead of them. */
  readonly areDue: Promise<boolean>;
}

export class Jobs {
  readonly #workload: Workload;
  readonly #fail: (id: string, host: string | null, seen: string) => void;
  readonly #check: LockCheck;
  /** What the latest job has left for the next. */
  #left: Left | undefined;

  constructor(workload: Workload, name: string) {
    this.#workload = workload;
    this.#fail = (id, host, seen) => workload.world.fail(id, host, `${name}: ${seen}`);
    this.#check = new LockCheck({ fail: this.#fail });
  }

  /** Runs the job under a lock, or as a named job. Resolves with true if it has held the lock throughout. */
  async hold(user: LockUser, job: Job, ttlMs: number): Promise<boolean> {
    const { program, random } = job;
    let left: Left | undefined;
    const run = async (held: Leadership) => {
      const isDone = await this.#work(job, held);
      left = isDone && random?.chance(0.5) ? this.#leaveWrites(program, held, random) : undefined;
      return isDone;
    };
    const outcome = await (random?.chance(0.3)
      ? program.call('named job', () => user.whileLeading(run, { name: 'job', ttlMs }))
      : program.call('lock', () => user.locks.request('job', { ttlMs }, run)));
    if (left?.isPending && !left.signal.aborted && program.life.isAlive)
      this.#fail('job writes', program.id, `The lock is released before a write through ${left.handle}.`);
    return typeof outcome !== 'string' && outcome.result === true;
  }

  /**
   * Starts a `whileLeading` job without awaiting it, because on a follower it may wait forever. A group with
   * such a waiting job never quiesces. `isOpen` is false once the application has closed the node.
   */
  lead(node: RaftNode, job: Job<HostProgram>, mayWait: boolean, isOpen = () => true): void {
    const { program, ticks, random } = job;
    const run = async (held: Leadership) => {
      const isDone = await this.#work(job, held);
      if (ticks % 4 === 0 && !program.world.healed) this.#workload.block(program, BLOCK_TICKS);
      if (!(isDone && held.isHeld() && random?.chance(0.3))) return isDone && held.isHeld();
      // Only after an error does the leadership wait for the writes.
      this.#leaveWrites(program, held, random);
      throw JOB_ERROR;
    };
    const checkEnd = (isDone?: boolean) => {
      if (isDone === false && program.life.isAlive && !program.isClosing && isOpen())
        this.#fail('job', program.id, 'A job has lost the leadership, and does not run again.');
    };
    void program.call('whileLeading', async () => {
      if (node.isStopped || node.hasLeaderJobs || !(mayWait || node.status().leaderId === node.id)) return;
      node.whileLeading(run).then(checkEnd, (cause) => cause === JOB_ERROR || ignoreRaftError(cause));
    });
  }

  /** Resolves with true if the job held the lock or the leadership throughout. */
  async #work({ program, ticks }: Job, held: Leadership): Promise<boolean> {
    const { timeline } = program.world;
    const holder = { id: program.id };
    const isHeld = () => program.life.isAlive && held.isHeld();
    const endTick = timeline.tick + ticks;
    this.#check.begin(holder, { token: held.token, isHeld });
    void this.#readLeft(program);
    while (timeline.tick < endTick && !held.signal.aborted && isHeld()) {
      await program.sleep(ACT_TICKS);
      this.#check.act(holder);
    }
    this.#check.end(holder);
    return timeline.tick >= endTick && isHeld();
  }

  #leaveWrites(program: Job['program'], held: Leadership, random: SeededRandom): Left | undefined {
    const handles = [...handlesOf(program)];
    // The application has closed all its groups.
    if (handles.length === 0) return undefined;
    const [handle, node] = random.pick(handles);
    const [map, key] = [openMap<number>(node, 'jobs'), `${program.id} ${program.world.timeline.tick}`];
    const writes: Promise<unknown>[] = [];
    for (let count = 1; count <= WRITE_PAIRS; count += 1)
      writes.push(
        map.update(key, () => 0),
        map.set(key, count),
      );
    // A row would show in the scans of the table's clients.
    if (program instanceof HostProgram && program.table !== null) writes.push(program.table.delete(key));
    const { isUndisturbed } = program;
    const ended = Promise.allSettled(writes).then(() => {
      left.isPending = false;
      return isUndisturbed || held.isHeld();
    });
    const outcome = program.call('the writes of a job', () => ended.then(() => Promise.all(writes)));
    const areDue = outcome.then((each) => typeof each !== 'string' && ended);
    const left = { handle, key, signal: held.signal, isPending: true, areDue };
    this.#left = left;
    return left;
  }

  async #readLeft(program: Job['program']): Promise<void> {
    const left = this.#left;
    this.#left = undefined;
    const node = left && handlesOf(program).get(left.handle);
    if (left === undefined || node === undefined) return;
    const read = await program.call('get', () => openMap(node, 'jobs').get(left.key));
    if (typeof read !== 'string' && read.result !== WRITE_PAIRS && (await left.areDue))
      this.#fail('job writes', program.id, `A job misses what the last one wrote through ${left.handle}.`);
  }
}

/** All that has maps in this process, by the name of its group. */
function handlesOf(program: Job['program']): ReadonlyMap<string, NodeWithStore> {
  const { nodes = [], release } = program instanceof HostProgram ? program : ({} as Partial<HostProgram>);
  const handles = new Map<string, NodeWithStore>(nodes);
  return release?.usesShared === false ? handles : handles.set('the shared group', program.member);
}
