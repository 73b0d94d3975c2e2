/** Clients of the key-value store. Each makes one call at a time. */

import { RaftError, RequestTooLargeError } from '../../../runtime/base/errors.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { deletion, onlyKey, put, range } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import type { KeyValue, KvResult } from '../../../runtime/store/results.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { type AppliedCommands, textOf, valueBytes } from './applied-commands.ts';
import { isExcused } from './excuses.ts';
import { History, type Operation } from './history.ts';
import { LockClients } from './lock-clients.ts';
import { NoSessionError, SessionClients } from './session-clients.ts';
import type { SimulatedServer } from './simulated-server.ts';
import { LeaseClients } from './store-leases/lease-clients.ts';
import type { World } from './world.ts';

/** An upper bound on the bytes that a put adds to its value, including the session envelope. */
const ENVELOPE_BYTES = 100;

const usualCalls = ['put', 'put', 'put', 'get', 'get', 'delete'] as const;
/**
 * The call mix for seeds with lease reads. Writes are rare, because a server that is cut off from the leader
 * can win an election only while its log is still up to date.
 */
const mostlyReads = ['put', ...Array.from({ length: 11 }, () => 'get' as const)] as const;

export class SimulatedClients {
  readonly history = new History();
  readonly #world: World;
  #targets: () => readonly SimulatedServer[];
  readonly #applied: AppliedCommands;
  /** The pending calls, each with the revision that was known when it began. */
  readonly #open = new Map<Operation, number>();
  readonly #randoms: readonly SeededRandom[];
  /** Null if clients have no sessions. */
  readonly #sessions: SessionClients | null;
  /** Null if no client holds store leases. */
  readonly #leases: LeaseClients | null;
  /** Null if no application uses locks. */
  readonly #locks: LockClients | null;
  #puts = 0;
  /** The latest revision in any response. Later calls must see at least this revision. */
  #knownRevision = 0;
  #isStopped = false;
  /** Clients that have a pending call, or will make the next one. */
  readonly #isBusy = new Set<number>();

  constructor(world: World, servers: readonly SimulatedServer[], applied: AppliedCommands) {
    this.#world = world;
    this.#targets = () => servers;
    this.#applied = applied;
    this.#randoms = Array.from({ length: world.plan.clients }, (_, client) =>
      world.random.fork(`client/${client}`),
    );
    const { sessions, storeLeases, usesLocks } = world.plan;
    const choose = (client: number) => this.#choose(client, this.#randoms[client] as SeededRandom);
    this.#sessions = sessions === undefined ? null : new SessionClients(world, sessions, choose);
    const holding = applied.leases && { check: applied.leases, servers: () => this.#targets() };
    this.#leases = storeLeases && holding ? new LeaseClients(world, storeLeases, holding) : null;
    this.#locks = usesLocks === true ? new LockClients(world, servers) : null;
    for (const client of this.#randoms.keys()) this.#think(client);
  }

  get targets(): readonly SimulatedServer[] {
    return this.#targets();
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** The number of store leases that have not ended. */
  get leaseCount(): number {
    return this.#applied.leases?.openCount ?? 0;
  }

  /** The number of pending calls, plus the applications that wait for the lock or hold it. */
  get openCount(): number {
    return this.#open.size + (this.#locks?.openCount(this.#targets()) ?? 0);
  }

  /** Lets pending calls finish, starts no new ones, and lets leases and locks expire. */
  stop(): void {
    this.#isStopped = true;
    this.#leases?.stop();
    this.#locks?.stop();
  }

  /** Sets the servers that clients call. `servers` is evaluated anew for each call. */
  ask(servers: () => readonly SimulatedServer[]): void {
    this.#targets = servers;
    this.#isStopped = false;
    this.#leases?.resume();
    this.#locks?.resume();
    for (const client of this.#randoms.keys()) if (!this.#isBusy.has(client)) this.#think(client);
  }

  /**
   * Called when the server's process dies. Its pending calls end with an unknown outcome, unless a session
   * retries them.
   */
  lose(server: SimulatedServer): void {
    this.#sessions?.lose(server.id);
    this.#locks?.lose(server);
    for (const operation of [...this.#open.keys()])
      if (operation.server === server.id && !this.#isRetried(operation)) this.#end(operation, 'unknown');
  }

  /** True if the client retries the call on other servers. */
  #isRetried({ client, kind }: Operation): boolean {
    return kind !== 'get' && this.#sessions?.has(client) === true;
  }

  #think(client: number): void {
    const { plan, healed, timeline } = this.#world;
    const random = this.#randoms[client] as SeededRandom;
    this.#isBusy.add(client);
    const ticks = random.between(1, healed ? plan.heartbeatIntervalMs : plan.mostThinkTicks);
    const burstTicks = plan.sizes?.burstTicks ?? 1;
    timeline.at(Math.ceil((timeline.tick + ticks) / burstTicks) * burstTicks, null, () => {
      if (this.#isStopped) this.#isBusy.delete(client);
      else this.#call(client, random);
    });
  }

  #call(client: number, random: SeededRandom): void {
    const server = this.#choose(client, random);
    const isCompaction = random.chance(this.#world.plan.compactionChance);
    const kind = isCompaction
      ? 'compact'
      : random.pick(this.#world.plan.leaseReads === null ? usualCalls : mostlyReads);
    const key = `k${random.below(this.#world.plan.keys)}`;
    if (server === undefined || server.node === null || !server.running) return this.#think(client);
    if (kind === 'put') this.#puts += 1;
    const value = kind === 'put' ? `v${this.#puts}`.padEnd(this.#drawLength(random), '.') : null;
    const operation = this.history.call(
      { client, server: server.id, kind, key, value },
      this.#world.timeline.tick,
    );
    this.#open.set(operation, this.#knownRevision);
    const bytes = encodeRequest(requestOf(operation, this.#knownRevision));
    this.#begin(operation, server.node, bytes)
      .then(
        (result) => this.#succeed(operation, result),
        (cause: unknown) => this.#fail(operation, cause),
      )
      .catch((cause: unknown) => this.#world.fail('exception', operation.server, String(cause)));
  }

  /** Half of the large values are just below or above the limit of a request. */
  #drawLength(random: SeededRandom): number {
    const most = this.#world.plan.sizes?.requestLimits.maxRequestBytes;
    if (most === undefined || random.chance(0.6)) return 0;
    return random.chance(0.5) ? random.below(most) : most - random.between(-2, ENVELOPE_BYTES);
  }

  /** The headroom between the value's size and `maxRequestBytes`. */
  #headroom({ value }: Operation): number {
    const most = this.#world.plan.sizes?.requestLimits.maxRequestBytes ?? Number.POSITIVE_INFINITY;
    return most - (value?.length ?? 0);
  }

  #begin({ client, kind }: Operation, node: RaftNode, bytes: Uint8Array): Promise<Uint8Array> {
    if (kind === 'get') return node.read(bytes);
    return this.#sessions === null ? node.propose(bytes) : this.#sessions.propose(client, node, bytes);
  }

  #choose(client: number, random: SeededRandom): SimulatedServer | undefined {
    const targets = this.#targets();
    const keepsServer = this.#world.plan.clientsKeepServer && random.chance(0.8);
    return keepsServer ? targets[client % targets.length] : targets[random.below(targets.length)];
  }

  #succeed(operation: Operation, result: Uint8Array): void {
    if (operation.outcome !== 'open') return;
    const answer = decodeResult(result);
    if (this.#headroom(operation) < 0)
      this.#world.fail('limit', operation.server, 'A put that exceeds maxRequestBytes has succeeded.');
    if (operation.kind === 'compact') return this.#end(operation, 'ok');
    if (answer === undefined || answer.kind === 'refused')
      this.#world.fail(
        'malformed answer',
        operation.server,
        `The answer to a ${operation.kind} cannot be decoded.`,
      );
    else this.#check(operation, answer);
    this.#end(operation, 'ok');
  }

  #fail(operation: Operation, cause: unknown): void {
    if (operation.outcome !== 'open') return;
    const refused = cause instanceof RaftError && cause.outcome === 'refused';
    if (refused && operation.kind === 'put') this.#applied.refuse(operation.server, String(operation.value));
    if (cause instanceof RequestTooLargeError && this.#headroom(operation) >= ENVELOPE_BYTES)
      this.#world.fail(
        'limit',
        operation.server,
        `A ${operation.kind} within the limit is refused: ${cause}`,
      );
    const excuses = {
      RequestTooLargeError: true,
      NoRoomError: this.#world.injected.has(this.#isRetried(operation) ? null : operation.server, 'fullDisk'),
      SessionExpiredError: this.#isRetried(operation),
    };
    if (!isExcused(cause instanceof NoSessionError ? cause.cause : cause, excuses))
      this.#world.fail('client error', operation.server, String(cause));
    this.#end(operation, refused ? 'refused' : 'unknown');
  }

  #end(operation: Operation, outcome: 'ok' | 'refused' | 'unknown'): void {
    this.#open.delete(operation);
    this.history.answer(operation, outcome, this.#world.timeline.tick);
    this.#world.note('answer', { ...operation });
    this.#think(operation.client);
  }

  /**
   * Responses carry the store revision, so linearizability can be checked online. A response must not have an
   * older revision than any response received before the call, and a get must return the value at its
   * revision.
   */
  #check(operation: Operation, answer: Exclude<KvResult, { kind: 'refused' }>): void {
    const floor = this.#open.get(operation) ?? 0;
    const { server, kind, key } = operation;
    const changes = answer.kind === 'put' || (answer.kind === 'deleteRange' && answer.deleted > 0);
    operation.revision = answer.revision;
    if (answer.revision < floor + (changes ? 1 : 0))
      this.#world.fail(
        'I15',
        server,
        `A ${kind} was answered at revision ${answer.revision}, after ${floor}.`,
      );
    this.#knownRevision = Math.max(this.#knownRevision, answer.revision);
    if (answer.kind === 'put' && this.#applied.valueAt(key, answer.revision) !== operation.value)
      this.#world.fail('I15', server, `The put of ${operation.value} got the answer of another call.`);
    if (answer.kind === 'put') operation.previous = valueIn(answer.prevKv);
    if (answer.kind === 'deleteRange') operation.previous = valueIn(answer.prevKvs[0]);
    if (answer.kind !== 'range') return;
    const found = answer.kvs[0];
    operation.value = valueIn(found);
    const expected = this.#applied.valueAt(key, answer.revision);
    if (operation.value !== expected)
      this.#world.fail(
        'I15',
        server,
        `At revision ${answer.revision} ${key} was ${expected}, not ${operation.value}.`,
      );
  }
}

function requestOf({ kind, key, value }: Operation, knownRevision: number): KvRequest {
  if (kind === 'compact') return { kind, revision: knownRevision };
  if (kind === 'delete') return { ...deletion(key as ByteString), prevKv: true };
  if (kind === 'get') return range(onlyKey(key as ByteString));
  return { ...put(key as ByteString, valueBytes(String(value))), prevKv: true };
}

function valueIn(pair: KeyValue | undefined): string | null {
  return pair === undefined ? null : textOf(pair.value);
}
