/** Clients that hold store leases: they attach keys, renew, and stop renewing at some time. */

import { put } from '../../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { valueBytes } from '../applied-commands.ts';
import type { SimulatedServer } from '../simulated-server.ts';
import type { World } from '../world.ts';
import type { StoreLeaseCheck } from './lease-check.ts';
import type { StoreLeasePlan } from './lease-plan.ts';

/** The maximum TTL, in seconds. TTLs start at 1, the minimum that the server allows. */
const LONGEST_TTL = 12;

interface Holder {
  readonly random: SeededRandom;
  readonly leaseId: bigint;
  readonly ttlTicks: number;
}

export class LeaseClients {
  readonly #world: World;
  readonly #plan: StoreLeasePlan;
  readonly #check: StoreLeaseCheck;
  readonly #servers: () => readonly SimulatedServer[];
  /** The clients that wait for `resume` before their next lease, each represented by its random stream. */
  readonly #stopped = new Set<SeededRandom>();
  #leaseCount = 0;
  #isStopped = false;

  constructor(
    world: World,
    plan: StoreLeasePlan,
    { check, servers }: { check: StoreLeaseCheck; servers: () => readonly SimulatedServer[] },
  ) {
    this.#world = world;
    this.#plan = plan;
    this.#check = check;
    this.#servers = servers;
    for (let holder = 0; holder < plan.holders; holder += 1)
      void this.#run(world.random.fork(`holder/${holder}`));
  }

  /** Stops granting and renewing, so that all leases expire or are revoked. */
  stop(): void {
    this.#isStopped = true;
  }

  resume(): void {
    this.#isStopped = false;
    const stopped = [...this.#stopped];
    this.#stopped.clear();
    for (const random of stopped) void this.#run(random);
  }

  async #run(random: SeededRandom): Promise<void> {
    while (!this.#isStopped) {
      await this.#world.timeline.sleep(random.between(1, this.#ticks(1)));
      if (!this.#isStopped) await this.#hold(random);
    }
    this.#stopped.add(random);
  }

  /** Holds one lease until the client revokes it, abandons it, or learns that it has expired. */
  async #hold(random: SeededRandom): Promise<void> {
    this.#leaseCount += 1;
    const leaseId = BigInt(this.#leaseCount);
    const ttl = random.between(1, LONGEST_TTL);
    const holder: Holder = { random, leaseId, ttlTicks: this.#ticks(ttl) };
    this.#check.expect(leaseId, holder.ttlTicks);
    if (!(await this.#propose(holder, { kind: 'grantLease', id: leaseId, ttl }))) return;
    await this.#propose(holder, putOf(leaseId));
    while (!this.#isStopped && random.chance(0.9)) {
      await this.#world.timeline.sleep(random.between(1, holder.ttlTicks));
      const ttl = await this.#renew(holder);
      if (ttl === 0) return this.#check.miss(leaseId);
    }
    if (random.chance(0.7)) return;
    this.#check.giveUp(leaseId);
    await this.#propose(holder, { kind: 'revokeLease', id: leaseId, expiryToken: 0 });
  }

  /** Returns true if the command has taken effect. */
  async #propose({ random }: Holder, command: KvCommand): Promise<boolean> {
    const server = this.#choose(random);
    const bytes = encodeRequest(command);
    const answer = await this.#send(server, async () => server.node?.propose(bytes));
    return answer !== undefined;
  }

  /** Returns the TTL; 0 if the lease was not found; undefined if the outcome is unknown. */
  async #renew({ random, leaseId }: Holder): Promise<number | undefined> {
    const { tick: askedTick } = this.#world.timeline;
    const server = this.#choose(random);
    const ttls = await this.#send(server, async () => server.expiry?.renew([leaseId]));
    const ttl = ttls?.[0];
    if (ttl !== undefined && ttl > 0) this.#check.confirm(leaseId, askedTick);
    return ttl;
  }

  /** Usually picks a leader. Several servers may act as leaders, but only one has a quorum. */
  #choose(random: SeededRandom): SimulatedServer {
    const servers = this.#servers();
    const leaders = servers.filter(({ role }) => role.startsWith('leader'));
    return random.pick(leaders.length > 0 && random.chance(0.9) ? leaders : servers);
  }

  /**
   * Sends a request, which a paused server handles once it resumes. Returns undefined if the server has
   * crashed, rejects the request, or times out.
   */
  #send<Answer>(
    server: SimulatedServer,
    request: () => Promise<Answer | undefined>,
  ): Promise<Answer | undefined> {
    const { timeline, plan } = this.#world;
    return new Promise((resolve) => {
      const giveUp = () => resolve(undefined);
      timeline.after(plan.requestTimeoutMs, null, giveUp);
      timeline.after(plan.faultRates.mostDelayTicks, server.life, () => {
        timeline.settleLonger();
        request().then(resolve, giveUp);
      });
    });
  }

  #ticks(seconds: number): number {
    return Math.ceil((seconds * 1000) / this.#plan.msPerTick);
  }
}

function putOf(leaseId: bigint): KvCommand {
  return { ...put(`lease/${leaseId}` as ByteString, valueBytes(`of ${leaseId}`)), lease: leaseId };
}
