/** The planner reaches the desired state from any other, takes no unsafe step, and then is quiet. */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SHARED_GROUP } from '../../../runtime/groups/raft-host.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import type { ClusterView } from '../../../runtime/tables/planner/cluster-view.ts';
import { Placement } from '../../../runtime/tables/planner/placement.ts';
import { plan, type Step } from '../../../runtime/tables/planner/plan.ts';
import { MAX_MIGRATIONS_PER_HOST } from '../../../runtime/tables/planner/plan-migrations.ts';
import { problemsOf } from '../../../runtime/tables/planner/problems.ts';
import { activeShards, isBusy, type TableRecord } from '../../../runtime/tables/table-record.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { LOST_AFTER_MS, PlannedCluster } from './planned-cluster.ts';

/** Hosts are given by their digits: '125' are h1, h2 and h5. */
const named = (digits: string) => [...digits].map((digit) => `h${digit}`);
const digitsOf = (hosts: readonly string[]) => hosts.map((host) => host.slice(1)).join('');

function clusterOf(hosts: string, shards: readonly string[], fields: Partial<TableRecord> = {}) {
  const cluster = new PlannedCluster(named(hosts));
  cluster.create('orders', shards.map(named), fields);
  return cluster;
}

const layoutOf = ({ record }: PlannedCluster) =>
  record.parts.map(({ members }) => digitsOf(members.toSorted()));
const migrationsIn = (steps: readonly Step[]) => steps.filter((step) => 'places' in step);
const spreadOf = (counts: readonly number[]) => Math.max(...counts) - Math.min(...counts);

describe('from any state, while steps fail and migrations are slow, the planner', () => {
  /** Up to nine hosts and two tables, with replicas anywhere. The first host leads the directory. */
  function drawCluster(random: SeededRandom): PlannedCluster {
    const hosts = named('123456789'.slice(0, random.between(1, 9)));
    const founders = hosts.slice(0, random.between(1, hosts.length));
    const cluster = new PlannedCluster(founders);
    for (const host of hosts.slice(founders.length)) cluster.join(host);
    for (const name of ['orders', 'carts'].slice(0, random.between(1, 2))) {
      const members = () => random.sample(random.pick([hosts, founders]), random.pick([1, 2, 3, 3, 3, 5]));
      const shards = Array.from({ length: random.between(1, 10) }, members);
      cluster.create(name, shards, { copies: random.pick([1, 2, 3, 3, 3, 5]) });
    }
    for (const { id, members } of cluster.record.parts)
      if (random.chance(0.1)) cluster.replicaStates.set(`${id} ${random.pick(members)}`, 'damaged');
    return cluster;
  }

  /** The leader of the directory is not hit, nor is its quorum: without them the planner does not run. */
  function disturb(cluster: PlannedCluster, random: SeededRandom): void {
    const { view } = cluster;
    const host = random.pick(view.hosts);
    const kind = random.pick(['lose', 'remove', 'retire', 'return', 'join'] as const);
    const others = view.voters.filter((voter) => voter !== host && view.isLive(voter));
    const mayFail = host !== cluster.leader && 2 * others.length > view.voters.length;
    if (view.stateOf(host) === 'removed') return;
    if (kind === 'join') cluster.join(`n${view.hosts.length}`);
    if (kind === 'return') cluster.silentMs.delete(host);
    if (kind === 'retire') cluster.setState(host, 'retiring');
    if ((kind === 'lose' || kind === 'remove') && mayFail) cluster.silentMs.set(host, LOST_AFTER_MS);
    if (kind === 'remove' && mayFail) cluster.setState(host, 'removed');
  }

  type Check = (view: ClusterView, steps: readonly Step[]) => void;

  /** Hosts fail, join and retire in the middle of the planner's work. */
  function forAnyHistory(atEnd: (view: ClusterView) => void, eachRound?: Check): void {
    const run = (seed: number) => {
      const random = new SeededRandom(seed, 'planner');
      const cluster = drawCluster(random);
      for (let left = random.below(5); left > 0; left -= 1) {
        for (const step of plan(cluster.view)) if (random.chance(0.7)) cluster.take(step);
        disturb(cluster, random);
      }
      cluster.settle(() => random.chance(0.7), eachRound);
      atEnd(cluster.view);
    };
    fc.assert(fc.property(fc.noShrink(fc.noBias(fc.nat())), run), {
      numRuns: 100,
    });
  }

  const availableIn = (view: ClusterView) => view.hosts.filter((host) => view.isAvailable(host));
  const shardsIn = (view: ClusterView) =>
    [...view.desired.tables.values()].flatMap(({ parts, copies = 0 }) =>
      parts.map((shard) => ({ ...shard, copies })),
    );

  it('gives each shard that has a quorum its copies, and spreads them evenly, or says why not', () => {
    forAnyHistory((view) => {
      const available = availableIn(view);
      const shards = shardsIn(view);
      const repairable = shards.filter((shard) => view.hasQuorum(shard) && shard.copies <= available.length);
      for (const shard of repairable) {
        const healthy = view.liveMembers(shard).filter((host) => available.includes(host));
        expect([shard.members.length, healthy.length]).toEqual([shard.copies, shard.copies]);
      }
      if (repairable.length < shards.length) return expect(problemsOf(view)).not.toEqual([]);
      const led = (host: string) => shards.filter(({ members }) => members[0] === host).length;
      const held = (host: string) => shards.filter(({ members }) => members.includes(host)).length;
      expect(spreadOf(available.map(held))).toBeLessThanOrEqual(1);
      for (const { members } of shards)
        expect(led(members[0] as string) - Math.min(...members.map(led))).toBeLessThanOrEqual(1);
      expect(view.hosts.filter((host) => view.stateOf(host) === 'retiring')).toEqual([]);
    });
  });

  it('leaves the directory with three or five available voters, and all other hosts as learners', () => {
    forAnyHistory((view) => {
      const { length } = availableIn(view);
      const members = view.observed.directory.map(({ name }) => name);
      if (length < 3) return expect(view.canFormQuorum(view.voters)).toBe(true);
      expect(view.voters.map((host) => view.isAvailable(host))).toEqual(Array(length < 5 ? 3 : 5).fill(true));
      expect(members.toSorted()).toEqual(view.hosts.filter((host) => view.stateOf(host) !== 'removed'));
    });
  });

  it('never gives up a quorum, overloads a host, or removes one that is in use', () => {
    const eachRound: Check = (view, steps) => {
      const { tables } = view.desired;
      const started = migrationsIn(steps);
      expect(view.canFormQuorum(view.voters) && view.voters.includes(view.observed.id)).toBe(true);
      expect(new Set(started.map(({ from }) => from)).size).toBe(started.length);
      for (const { table, from, members } of started) {
        expect(isBusy(tables.get(table) as TableRecord, from)).toBe(false);
        expect(view.canFormQuorum(members) && new Set(members).size === members.length).toBe(true);
        for (const host of members) {
          expect(view.stateOf(host)).not.toBe('removed');
          const incoming = started.filter((step) => step.members.includes(host));
          expect(incoming.length).toBeLessThanOrEqual(MAX_MIGRATIONS_PER_HOST);
        }
      }
      const used = [
        ...view.voters,
        ...[...tables.values()].flatMap(activeShards).flatMap(({ members }) => members),
      ];
      for (const step of steps) if (step.kind === 'remove') expect(used).not.toContain(step.host);
    };

    forAnyHistory(() => {}, eachRound);
  });
});

describe('the planner', () => {
  it('waits for an unreachable host, and replaces its replicas and its vote once it is lost', () => {
    const cluster = clusterOf('123', ['123']);
    cluster.join('h4');

    cluster.silentMs.set('h3', LOST_AFTER_MS - 1);
    cluster.settle();
    expect([layoutOf(cluster), digitsOf(cluster.view.voters)]).toEqual([['123'], '123']);
    cluster.silentMs.set('h3', LOST_AFTER_MS);
    cluster.settle();

    expect([layoutOf(cluster), digitsOf(cluster.view.voters)]).toEqual([['124'], '124']);
  });

  it('keeps the replica of a lost host if there is no spare host, and says so', () => {
    const cluster = clusterOf('123', ['123']);
    cluster.silentMs.set('h3', LOST_AFTER_MS);

    cluster.settle();

    expect(layoutOf(cluster)).toEqual(['123']);
    expect(problemsOf(cluster.view)).toEqual([
      expect.stringMatching(/^The host h3 is lost\. .* call removeHost/),
      expect.stringMatching(/^1 shard of the table "orders" has too few replicas .* Add a host/),
    ]);
  });

  it('recommends no call that needs the directory while that has no quorum', () => {
    const cluster = clusterOf('123', ['123']);
    cluster.silentMs.set('h2', LOST_AFTER_MS).set('h3', 1);

    const problems = problemsOf(cluster.view).join();

    expect(problems).toContain('docs/operations/recovery.md');
    expect(problems).not.toMatch(/removeHost|drop the table/);
  });

  it('names the hosts whose stopped replicas cost a shard its quorum', () => {
    const cluster = clusterOf('123', ['123']);
    cluster.replicaStates.set('1 h1', 'stopped').set('1 h2', 'stopped');
    expect(problemsOf(cluster.view).at(-1)).toContain('no quorum. Restart h1, h2. ');

    cluster.silentMs.set('h3', 1);

    expect(problemsOf(cluster.view).at(-1)).toContain('no quorum. Restart h1, h2, h3. ');
  });

  it('does not tell the operator to close the shared group of a retiring host, which no call can', () => {
    const cluster = clusterOf('1234', ['234']);
    cluster.setState('h1', 'retiring');
    cluster.groups.set('h1', [SHARED_GROUP]);

    cluster.settle();

    expect(problemsOf(cluster.view)).toEqual([expect.stringMatching(/^The host h1 .* has taken its vote/)]);
  });

  it('reports an unfinished restore until its table is dropped', () => {
    const problems = (fields: Partial<TableRecord>) =>
      problemsOf(clusterOf('123', ['123'], { restoring: 'crashed', ...fields }).view);

    expect(problems({})).toEqual([expect.stringMatching(/"orders" cannot be opened.* call it again/)]);
    expect(problems({ isDropped: true })).toEqual([]);
  });

  it('repairs the most endangered shard first', () => {
    const cluster = clusterOf('12345', ['12345', '12345', '125'], { copies: 5 });
    cluster.join('h6');
    cluster.silentMs.set('h5', LOST_AFTER_MS);

    expect(migrationsIn(plan(cluster.view)).map(({ from }) => from)).toEqual([3, 1]);
  });

  it('rebuilds a shard with a damaged replica on the same hosts, but only when it has a quorum', () => {
    const cluster = clusterOf('123', ['123', '231']);
    const [, other] = cluster.record.parts;
    cluster.replicaStates.set('1 h1', 'damaged');

    cluster.silentMs.set('h2', 0);
    expect(migrationsIn(plan(cluster.view))).toEqual([]);
    cluster.silentMs.clear();
    cluster.settle();

    expect(cluster.record.parts).toEqual([{ id: 3, start: '', members: named('132') }, other]);
  });

  it('spreads replicas and leaders to a host that was added, but not while it is unreachable', () => {
    const shards = ['123', '231', '312', '123', '231', '312', '123', '231'];
    const cluster = clusterOf('123', shards);
    cluster.join('h4');

    cluster.silentMs.set('h4', 0);
    cluster.settle();
    expect(migrationsIn(cluster.steps)).toEqual([]);
    cluster.silentMs.clear();
    cluster.settle();

    const { parts } = cluster.record;
    const counts = named('1234').map((host) => ({
      copies: parts.filter(({ members }) => members.includes(host)).length,
      leads: parts.filter(({ members }) => members[0] === host).length,
    }));
    expect(counts).toEqual(counts.map(() => ({ copies: 6, leads: 2 })));
  });

  it('puts new shards and their leaders on reachable hosts, if there are enough', () => {
    const cluster = clusterOf('1234', ['2', '4']);

    cluster.silentMs.set('h1', 0);
    expect(new Placement(cluster.view).allocate(3)).toEqual(named('324'));
    cluster.silentMs.set('h3', 0);
    expect(new Placement(cluster.view).allocate(3)).toEqual(named('241'));
  });

  it('does not choose an unreachable host as the leader', () => {
    const cluster = clusterOf('123', ['123', '123', '123']);
    cluster.silentMs.set('h2', 0);

    expect(new Placement(cluster.view).withLeader(named('213'))).toEqual(named('312'));
    expect(migrationsIn(plan(cluster.view))).toEqual([]);
  });

  it('moves shards off a full host, and none onto a host that would get full', () => {
    const cluster = clusterOf('123', ['1', '1', '2', '3'], { copies: 1 });
    cluster.bytes.set(1, 50).set(2, 45).set(3, 40).set(4, 10);
    for (const host of named('123')) cluster.quotas.set(host, 100);

    cluster.settle();

    expect(layoutOf(cluster)).toEqual(['3', '1', '2', '3']);
  });

  it('does not take a host for full because it stores a moving shard twice', () => {
    const cluster = clusterOf('123456', ['213', '325', '546', '526', '265']);
    for (const [at, bytes] of [34, 19, 19, 23, 32].entries()) cluster.bytes.set(at + 1, bytes);
    for (const host of named('123456')) cluster.quotas.set(host, 100);

    cluster.settle();

    expect(problemsOf(cluster.view)).toEqual([]);
  });

  it('leaves a shard where move has just put it, unless a host of it is lost', () => {
    const cluster = clusterOf('12345', ['1245']);
    cluster.pinned.add(1);

    cluster.settle();
    expect(layoutOf(cluster)).toEqual(['1245']);
    cluster.silentMs.set('h5', LOST_AFTER_MS);
    cluster.settle();

    expect(cluster.record.parts[0]?.members).not.toContain('h5');
  });

  it('cancels a migration whose target has no quorum', () => {
    const cluster = clusterOf('12345', ['123']);
    const places = { start: '' as ByteString, end: null };
    cluster.take({ kind: 'balance', table: 'orders', from: 1, members: named('45'), places });
    cluster.silentMs.set('h5', 10_000);

    cluster.settle();

    expect(cluster.record).toMatchObject({ underWay: [], cancelled: [1], parts: [{ id: 1 }] });
  });

  it('keeps the number of replicas of a table that an earlier release has created', () => {
    const cluster = clusterOf('123', ['1', '23']);
    const { copies: _, ...record } = cluster.record;
    cluster.tables.set('orders', record);

    cluster.settle();

    expect(layoutOf(cluster)).toEqual(['1', '23']);
  });

  it('drops a table once each of its shards has a quorum or has lost it for good', () => {
    const cluster = clusterOf('123', ['1', '3'], { copies: 1, isDropped: true });
    const drops = () => plan(cluster.view).filter(({ kind }) => kind === 'drop');

    cluster.silentMs.set('h3', LOST_AFTER_MS);
    expect(drops()).toEqual([]);
    cluster.setState('h3', 'removed');

    expect(drops()).toEqual([{ kind: 'drop', table: 'orders', shards: [1] }]);
  });
});
