/** Applications that compete for one lock of `node.locks`, one in each server process. */

import type { Lock, LockMode } from '../../../runtime/entry-points/raftchart.ts';
import { CHECK_INTERVAL_MS } from '../../../runtime/member/member-locks.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { isExcused } from './excuses.ts';
import type { Life } from './life.ts';
import type { SimulatedServer } from './simulated-server.ts';
import type { World } from './world.ts';

/** The range of lock TTLs, in election timeouts. The lower bound is the minimum that the library allows. */
const TTL_RANGE = [3, 8] as const;

/** Some jobs block their process for so long that another process gets the lock. */
const BLOCK_CHANCE = 0.1;

const SHARED_CHANCE = 0.4;

/** One incarnation of a server, with the application in its process. */
interface Application {
  readonly server: SimulatedServer;
  readonly node: RaftNode;
  readonly life: Life;
  readonly random: SeededRandom;
}

export class LockClients {
  readonly #world: World;
  readonly #check: LockCheck;
  /** The servers that wait for the lock or hold it, each with a callback for when its process dies. */
  readonly #open = new Map<SimulatedServer, () => void>();
  readonly #stopped = new Map<SimulatedServer, SeededRandom>();
  #isStopped = false;

  constructor(world: World, servers: readonly SimulatedServer[]) {
    this.#world = world;
    this.#check = new LockCheck(world);
    for (const server of servers) void this.#run(server, world.random.fork(`lock/${server.number}`));
  }

  /** How many of these servers wait for the lock or hold it. */
  openCount(servers: readonly SimulatedServer[]): number {
    return servers.filter((server) => this.#open.has(server)).length;
  }

  /** Makes running jobs finish soon. Waiters still acquire the lock. */
  stop(): void {
    this.#isStopped = true;
  }

  resume(): void {
    this.#isStopped = false;
    const resting = [...this.#stopped];
    this.#stopped.clear();
    for (const [server, random] of resting) void this.#run(server, random);
  }

  /** Called when a process has ended. */
  lose(server: SimulatedServer): void {
    this.#check.end(server);
    this.#open.get(server)?.();
  }

  async #run(server: SimulatedServer, random: SeededRandom): Promise<void> {
    while (!this.#isStopped) {
      await this.#world.timeline.sleep(random.between(1, this.#world.plan.electionTimeoutMs));
      const { node, life, running } = server;
      if (!this.#isStopped && node !== null && life !== null && running)
        await this.#useLock({ server, node, life, random });
    }
    this.#stopped.set(server, random);
  }

  /** Resolves when the lock request settles or the process dies. */
  #useLock(application: Application): Promise<void> {
    const { server, node, life, random } = application;
    const { timeline, plan } = this.#world;
    const ttlMs = plan.electionTimeoutMs * random.between(...TTL_RANGE);
    const mode: LockMode = random.chance(SHARED_CHANCE) ? 'shared' : 'exclusive';
    return new Promise((resolve) => {
      const end = () => {
        this.#open.delete(server);
        resolve();
      };
      this.#open.set(server, end);
      timeline.after(1, life, () => {
        timeline.settleLonger();
        const request = node.locks.request('job', { mode, ttlMs }, (lock) =>
          this.#work(application, lock, ttlMs),
        );
        request.catch((cause: unknown) => this.#checkError(server, cause)).then(() => life.isAlive && end());
      });
    });
  }

  async #work({ server, life, random }: Application, lock: Lock, ttlMs: number): Promise<void> {
    this.#check.begin(server, lock);
    for (
      let actions = random.below(6);
      actions > 0 && !lock.signal.aborted && !this.#isStopped;
      actions -= 1
    ) {
      if (!this.#world.healed && random.chance(BLOCK_CHANCE)) server.pause(CHECK_INTERVAL_MS + 2 * ttlMs);
      await this.#world.timeline.sleep(random.between(1, ttlMs / 3), life);
      this.#check.act(server);
    }
    this.#check.end(server);
  }

  #checkError(server: SimulatedServer, cause: unknown): void {
    const excuses = { LockLostError: true, NoRoomError: this.#world.injected.has(server.id, 'fullDisk') };
    if (!isExcused(cause, excuses)) this.#world.fail('client error', server.id, String(cause));
  }
}

/** A process, or a job in it. */
interface Holder {
  readonly id: string;
}

/** A leader's job has no mode, and is exclusive. */
type Held = Pick<Lock, 'token' | 'isHeld'> & Partial<Pick<Lock, 'mode'>>;

/** Checks that no two processes rely on the same lock at the same time, unless both share it. */
export class LockCheck {
  readonly #world: Pick<World, 'fail'>;
  /** The locks of running jobs. */
  readonly #locks = new Map<Holder, Held>();
  /** The highest fencing token that a job of each mode has had. */
  readonly #highestTokens = { exclusive: 0, shared: 0 };

  constructor(world: Pick<World, 'fail'>) {
    this.#world = world;
  }

  begin(server: Holder, lock: Held): void {
    this.#locks.set(server, lock);
    const { token, mode = 'exclusive' } = lock;
    const { exclusive, shared } = this.#highestTokens;
    const earlier = mode === 'shared' ? exclusive : Math.max(exclusive, shared);
    if (token <= earlier)
      this.#fail(server, `A job began with token ${token}, after one with token ${earlier}.`);
    this.#highestTokens[mode] = Math.max(this.#highestTokens[mode], token);
    this.act(server);
  }

  /** Called when a job accesses the protected resource, which it does only if `isHeld()` is true. */
  act(server: Holder): void {
    if (!this.#holdsLock(server)) return;
    const other = [...this.#locks.keys()].find(
      (one) => one !== server && this.#holdsLock(one) && !(this.#isShared(server) && this.#isShared(one)),
    );
    if (other !== undefined) this.#fail(server, `${server.id} and ${other.id} have the same lock.`);
  }

  /** Called when a job or its process has ended. */
  end(server: Holder): void {
    this.#locks.delete(server);
  }

  #isShared(server: Holder): boolean {
    return this.#locks.get(server)?.mode === 'shared';
  }

  #holdsLock(server: Holder): boolean {
    return this.#locks.get(server)?.isHeld() === true;
  }

  #fail(server: Holder, seen: string): void {
    this.#world.fail('lock', server.id, seen);
  }
}
