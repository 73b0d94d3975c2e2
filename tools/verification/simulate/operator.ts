/**
 * Requests membership changes, leadership transfers and compactions, and checks that accepted changes are
 * committed.
 */

import type { Configuration, MemberChange, NodeId } from '../../../generated/vocabulary.ts';
import { changedConfiguration } from '../../../spec/rules/member-changes.ts';
import { isJoint, membersOf, votes } from '../../../spec/rules/membership.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { isExcused } from './excuses.ts';
import type { Fault } from './faults.ts';
import type { Membership } from './membership.ts';
import type { SimulatedServer } from './simulated-server.ts';
import type { World } from './world.ts';

interface Request {
  readonly server: SimulatedServer;
  readonly what: 'reconfigure' | 'transfer';
}

export class Operator {
  readonly #world: World;
  readonly #servers: readonly SimulatedServer[];
  readonly #membership: Membership;
  readonly #random: SeededRandom;
  readonly #open = new Set<Request>();
  /** Learners that the operator will promote when they have caught up. */
  readonly #promised = new Set<NodeId>();
  /** Members that are being removed, and will be added again with an empty disk, mostly under a new id. */
  readonly #leaving = new Set<NodeId>();
  readonly #returning = new Set<NodeId>();

  constructor(world: World, servers: readonly SimulatedServer[], membership: Membership) {
    this.#world = world;
    this.#servers = servers;
    this.#membership = membership;
    this.#random = world.random.fork('operator');
    if (world.plan.schedule.some(({ kind }) => kind === 'reconfigure')) this.#advanceLater();
  }

  /** The number of requests without a response. */
  get openCount(): number {
    return this.#open.size;
  }

  /** True if one of these members is a learner that the operator or the configuration is due to promote. */
  owesVote(members: readonly SimulatedServer[]): boolean {
    const { learners = [], futureVoters = [] } =
      this.#membership.leaderOf(members)?.state.configuration ?? {};
    const owed = learners.filter((id) => this.#promised.has(id) || futureVoters.includes(id));
    return members.some(({ id }) => owed.includes(id));
  }

  /** Called when the server's process dies. Its pending requests will never complete. */
  lose(server: SimulatedServer): void {
    for (const request of this.#open) if (request.server === server) this.#open.delete(request);
  }

  carryOut(fault: Fault, server: SimulatedServer): void {
    const random = this.#world.random.fork(`operator/${fault.number}`);
    switch (fault.kind) {
      case 'reconfigure':
        return this.#change(random, server);
      case 'transfer':
        return this.#transfer(server, random.chance(0.3) ? null : random.pick(this.#servers).id);
      default:
        server.node?.trigger({ type: 'CompactionRequested' });
    }
  }

  #change(random: SeededRandom, server: SimulatedServer): void {
    const { configuration } = server.state;
    if (random.chance(0.2)) return this.#beginReturn(random, server);
    this.#reconfigure(server, this.#drawn(random, configuration));
    if (random.chance(0.3)) this.#reconfigure(server, this.#drawn(random, configuration));
  }

  #drawn(random: SeededRandom, configuration: Configuration): readonly MemberChange[] {
    const whole = this.#servers.filter(({ disk }) => disk.isWhole).map(({ id }) => id);
    return drawChanges(random, configuration, whole).map((change) => {
      if (change.kind !== 'addLearner') return change;
      const choice = random.fraction();
      if (choice < 0.4) return { ...change, kind: 'addFutureVoter' };
      if (choice < 0.85) this.#promised.add(change.id);
      return change;
    });
  }

  #beginReturn(random: SeededRandom, server: SimulatedServer): void {
    const { configuration } = server.state;
    const others = membersOf(configuration).filter((id) => id !== server.id);
    if (others.length === 0) return;
    const id = random.pick(others);
    this.#leaving.add(id);
    this.#reconfigure(server, [{ kind: 'remove', id, address: '' }]);
  }

  #reconfigure(server: SimulatedServer, changes: readonly MemberChange[]): void {
    const next = changedConfiguration(server.state.configuration, changes);
    if (changes.length === 0 || (next !== null && !this.#membership.canDecide(next))) return;
    const { index } = this.#membership.committed;
    this.#submit({ server, what: 'reconfigure' }, changes, () => {
      const later = this.#membership.configurationsAfter(index);
      if (!later.some((configuration) => isCarriedOut(changes, configuration)))
        this.#world.fail(
          'L4',
          server.id,
          `It said that ${textOf(changes)} is done, but no such configuration was committed.`,
        );
    });
  }

  #transfer(server: SimulatedServer, target: NodeId | null): void {
    this.#submit({ server, what: 'transfer' }, target, () => undefined);
  }

  #submit(request: Request, argument: readonly MemberChange[] | NodeId | null, onDone: () => void): void {
    const { server } = request;
    const { node } = server;
    if (node === null || !server.running || server.isPaused) return;
    this.#open.add(request);
    const response =
      argument === null || typeof argument === 'string'
        ? node.transferLeadership(argument)
        : node.reconfigure(argument);
    response
      .then(
        () => this.#complete(request, onDone),
        (cause: unknown) => this.#complete(request, () => this.#checkRejection(request, cause)),
      )
      .catch((cause: unknown) => this.#world.fail('exception', server.id, String(cause)));
  }

  #complete(request: Request, check: () => void): void {
    if (this.#open.delete(request)) check();
  }

  #checkRejection({ server, what }: Request, cause: unknown): void {
    const excuses = {
      NotLeaderError: true,
      ReconfigurationRefusedError: what === 'reconfigure',
      TransferRefusedError: what === 'transfer',
    };
    if (!isExcused(cause, excuses)) this.#world.fail('client error', server.id, String(cause));
    this.#world.note('refusal', { server: server.id, what, cause: String(cause) });
  }

  #advanceLater(): void {
    this.#world.timeline.after(3 * this.#world.plan.heartbeatIntervalMs, null, () => {
      this.#advance();
      this.#advanceLater();
    });
  }

  /** Advances the operations that take several requests: promotions and replacements. */
  #advance(): void {
    const leader = this.#membership.leaderOf(this.#servers);
    if (leader === undefined || this.#open.size > 0) return;
    const { configuration } = leader.state;
    for (const { id } of this.#servers) {
      if (!this.#promised.has(id) || !membersOf(configuration).includes(id)) continue;
      if (votes(configuration, id)) this.#promised.delete(id);
      else this.#reconfigure(leader, [{ kind: 'promote', id, address: '' }]);
    }
    if (this.#world.healed) return;
    for (const id of this.#leaving) this.#replace(id);
    for (const id of this.#returning) {
      if (membersOf(configuration).includes(id)) this.#returning.delete(id);
      else return this.#addBack(leader, id);
    }
  }

  /** Adds a former member again, as a voter or as a learner that is promoted later. */
  #addBack(leader: SimulatedServer, id: NodeId): void {
    const kind = this.#random.chance(0.5) ? 'addVoter' : 'addLearner';
    if (kind === 'addLearner') this.#promised.add(id);
    this.#reconfigure(leader, [{ kind, id, address: '' }]);
  }

  #replace(id: NodeId): void {
    const server = this.#servers.find((one) => one.id === id);
    if (server === undefined || !server.disk.isWhole) {
      this.#leaving.delete(id);
      return;
    }
    if (!this.#membership.mayBeReplaced(server)) return;
    const keepsName = this.#random.chance(0.5) && this.#membership.mayReuseId(server);
    const name = keepsName ? id : server.newName;
    // A server discards its record of a peer's disk when that peer is removed. Some servers may not have
    // learned of the removal yet, so discard their records here.
    for (const { disk } of this.#servers) disk.identity.memory.forget(id);
    server.replaceBy(name);
    this.#leaving.delete(id);
    this.#returning.delete(id);
    this.#returning.add(name);
  }
}

const textOf = (changes: readonly MemberChange[]) =>
  changes.map(({ kind, id }) => `${kind} ${id}`).join(', ');

/** True if the configuration contains the last change that was requested for each server. */
function isCarriedOut(changes: readonly MemberChange[], configuration: Configuration): boolean {
  const last = new Map(changes.map(({ id, kind }) => [id, kind]));
  const members = membersOf(configuration);
  if (isJoint(configuration)) return false;
  return [...last].every(([id, kind]) => {
    if (kind === 'remove') return !members.includes(id);
    return kind === 'addVoter' || kind === 'promote' ? votes(configuration, id) : members.includes(id);
  });
}

const recipes = [
  'learn',
  'learn',
  'add',
  'add',
  'remove',
  'remove',
  'replace',
  'several',
  'update',
  'any',
] as const;

/** Most generated changes are valid. The list is empty if no server suits the chosen kind of change. */
function drawChanges(
  random: SeededRandom,
  configuration: Configuration,
  names: readonly NodeId[],
): readonly MemberChange[] {
  const members = membersOf(configuration);
  const others = names.filter((name) => !members.includes(name));
  const change = (kind: MemberChange['kind'], ids: readonly NodeId[]): readonly MemberChange[] =>
    ids.length === 0 ? [] : [{ kind, id: random.pick(ids), address: `address ${random.below(3)}` }];
  switch (random.pick(recipes)) {
    case 'learn':
      return change('addLearner', others);
    case 'add':
      return change('addVoter', others);
    case 'remove':
      return change('remove', members);
    case 'replace':
      return [...change('addVoter', others), ...change('remove', members)];
    case 'several':
      return drawSeveral(random, members, others);
    case 'update':
      return change('update', members);
    case 'any':
      return change(random.pick(['addLearner', 'addVoter', 'promote', 'remove', 'update']), names);
  }
}

/** Any number of servers can leave and join. The old and the new voters may have no server in common. */
function drawSeveral(
  random: SeededRandom,
  members: readonly NodeId[],
  others: readonly NodeId[],
): readonly MemberChange[] {
  const [going, coming] = [random.fraction(), random.fraction()];
  const gone = members.filter(() => random.chance(going));
  const come = others.filter(() => random.chance(coming));
  return [
    ...come.map((id) => ({ kind: random.pick(['addVoter', 'addLearner'] as const), id, address: '' })),
    ...gone.map((id) => ({ kind: 'remove' as const, id, address: '' })),
  ];
}
