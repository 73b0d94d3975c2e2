/** What the view "Health" says about hosts with many groups, from their answers. */

import { describe, expect, it } from 'vitest';
import { HOST_HEALTH, type HostHealth, type ShardKeys } from '../../../runtime/node/metrics/host-health.ts';
import { eventsIn } from '../../../tools/inspect/health/events.ts';
import { otherProblems, verdictOn } from '../../../tools/inspect/health/health-summary.ts';
import { laneOf } from '../../../tools/inspect/health/health-timelines.ts';
import { HostSampler } from '../../../tools/inspect/health/hosts/host-sampler.ts';
import { appended, type HealthSample } from '../../../tools/inspect/health/sample.ts';

/** Hosts are given by their digits: '125' are h1, h2 and h5. */
interface Cluster {
  readonly groups: Readonly<Record<string, string>>;
  readonly parts?: readonly Omit<ShardKeys, 'members'>[];
}

interface Poll {
  readonly down?: string;
  /** They run, but do not answer the inspector. */
  readonly silent?: string;
  /** They run without their groups. */
  readonly closed?: string;
  readonly hasNoLeaders?: boolean;
  readonly removed?: string;
}

const named = (digits = '') => [...digits].map((digit) => `h${digit}`);
const polls = (count: number, poll: Poll = {}) => Array.from({ length: count }, () => poll);

/** The first member that runs leads, if it has a majority. Each poll finds two more entries in each group. */
function answerOf(id: string, { groups, parts = [] }: Cluster, poll: Poll, count: number): HostHealth {
  const gone = [...named(poll.down), ...named(poll.closed)];
  const own = Object.entries(groups).filter(([, digits]) => named(digits).includes(id) && !gone.includes(id));
  return {
    ...HOST_HEALTH,
    id,
    isDiskFull: false,
    metrics: '',
    hosts: named(Object.values(groups).join('')).map((other) => ({
      id: other,
      isReachable: !named(poll.down).includes(other),
    })),
    removed: named(poll.removed),
    groups: own.map(([name, digits]) => {
      const running = named(digits).filter((host) => !gone.includes(host));
      const leaderId =
        2 * running.length > digits.length && !poll.hasNoLeaders ? (running[0] as string) : null;
      return {
        name,
        voters: [named(digits)],
        term: 1,
        leaderId,
        commitIndex: 2 * count + 1,
        openRequests: 1,
      };
    }),
    parts: parts.map((part) => ({ ...part, members: named(groups[part.group]) })),
  };
}

function judge(cluster: Cluster, ...all: readonly Poll[]) {
  const sampler = new HostSampler();
  const hosts = [...new Set(named(Object.values(cluster.groups).join('')))];
  let samples: readonly HealthSample[] = [];
  for (const [at, poll] of all.entries()) {
    const answers = hosts.map((id) => {
      const isSilent = [...named(poll.down), ...named(poll.silent)].includes(id);
      return [
        `http://${id}:9090/health`,
        isSilent ? { reason: 'connection refused' } : answerOf(id, cluster, poll, at),
      ] as const;
    });
    samples = appended(samples, [sampler.take(2000 * (at + 1), new Map(answers))]);
  }
  const last = samples.at(-1) as HealthSample;
  return { ...verdictOn(samples, last.timeMs), samples, last, rows: last.groups?.details?.rows ?? [] };
}

const shop = { groups: { carts: '125', events: '125', users: '123', stock: '345', jobs: '134' } };

describe('the verdict on groups', () => {
  it('is good if each has a leader, and counts the writes of all', () => {
    const { headline, more, last } = judge(shop, {}, {});

    expect([headline, more]).toEqual(['The cluster is healthy.', '5 of 5 groups have a leader.']);
    expect(last.doneWrites).toBe(5);
    expect(last.members[0]).toMatchObject({ name: 'h1', address: 'h1:9090', leads: { led: 4, of: 4 } });
  });

  it('ignores elections, and a host that only the inspector cannot reach', () => {
    expect(judge(shop, {}, { hasNoLeaders: true }).severity).toBe('well');
    expect(judge(shop, {}, ...polls(5, { silent: '1' })).more).toBe('5 of 5 groups have a leader.');
  });

  it('warns of a host that is down', () => {
    const { headline, more, samples } = judge(shop, {}, ...polls(4, { down: '2' }));

    expect(headline).toBe('h2 has been down for 6 s.');
    expect(more).toBe('If another host fails, writes to up to 3 of 5 groups fail.');
    expect(laneOf(samples, 'h2').at(-1)).toMatchObject({ role: 'down', fromMs: 4000 });
  });

  it('names the groups without a leader, and each host that helps them all, as one problem', () => {
    const { headline, help, samples, rows } = judge(
      shop,
      {},
      ...polls(6, { down: '2' }),
      ...polls(4, { down: '25' }),
    );

    expect(headline).toBe('2 of 5 groups have had no leader for 6 s: writes to them fail.');
    expect(help?.clientsSee).toContain('time out in the groups carts and events. Everything else works.');
    expect(help?.toDo).toBe('Restart h2 or h5 with its data: one is enough for both groups.');
    expect(otherProblems(samples)).toEqual([]);
    expect(eventsIn(samples).map(({ text, effect }) => `${text}: ${effect}`)).toEqual([
      'h5 stopped: 2 groups without a leader',
      'h2 stopped: the others kept serving',
    ]);
    expect(rows[0]).toMatchObject({ hosts: named('125'), missing: named('25'), names: ['carts', 'events'] });
    expect(samples.filter(({ groups }) => groups?.details !== null)).toHaveLength(1);
  });

  it.each([
    [{ a: '124', b: '134' }, '234', 'Restart h4 with its data: that is enough for both groups.'],
    [{ a: '123', b: '145' }, '2345', 'Restart h2 and h4 with their data: that is enough for both groups.'],
    [{ a: '123', b: '4' }, '123', 'Restart h1 and h2 with their data: that is enough for this group.'],
  ])('names the fewest hosts to start: %j without %s', (groups, down, toDo) => {
    expect(judge({ groups }, {}, ...polls(3, { down })).help?.toDo).toBe(toDo);
  });

  it('does not say that the others kept serving when the last host stops', () => {
    const outage = [...polls(6, { down: '23' }), ...polls(6, { down: '123' })];

    const { samples } = judge({ groups: { a: '123' } }, {}, ...outage);

    expect(eventsIn(samples)[0]).toMatchObject({ text: 'h1 stopped', effect: '' });
  });

  it('does not ask to start hosts that run', () => {
    expect(judge(shop, {}, ...polls(3, { hasNoLeaders: true })).help?.toDo).toContain('Check the network');
    expect(judge(shop, {}, ...polls(3, { closed: '25' })).help?.toDo).toContain(
      'Open both groups on h2 and h5',
    );
    expect(judge(shop, ...polls(16, { closed: '2' })).headline).toBe('3 of 5 groups do not run on h2.');
  });

  it('warns of shards that have long had fewer replicas than copies, although all hosts run', () => {
    const parts = [{ group: 'raftchart/part/1', table: 'orders', keys: 1, copies: 3 }];
    const on = (hosts: string) => ({ groups: { 'raftchart/part/1': hosts }, parts });

    expect(judge(on('12'), ...polls(15)).severity).toBe('well');
    expect(judge(on('12'), ...polls(16)).headline).toBe('1 shard is under-replicated.');
    expect(judge(on('123'), ...polls(16)).severity).toBe('well');
  });

  it('does not ask to start a host that was removed', () => {
    expect(judge(shop, {}, ...polls(4, { down: '2', removed: '2' })).severity).toBe('well');
  });

  it('does not know when a problem began before the first poll', () => {
    const { headline, samples } = judge(shop, ...polls(4, { down: '25' }));

    expect(headline).toContain('no leader for at least 6 s');
    expect(eventsIn(samples)[0]?.text).toBe('h2 was down already');
  });

  it('names the keys of tables, and leaves out parts without keys', () => {
    const keys = [
      { from: '', to: 'c' },
      { from: 'c', to: 'f' },
      { from: 'f', to: 'm' },
      { from: 'm', to: null },
      0.25,
      0.75,
    ];
    const hosts = ['134', '125', '235', '134', '125', '134', '125'];
    const groups = Object.fromEntries(hosts.map((digits, at) => [`raftchart/part/${at}`, digits]));
    const parts = keys.map((each, at) => ({
      group: `raftchart/part/${at}`,
      table: at < 4 ? 'orders' : 'carts',
      keys: each,
    }));

    const { headline, help } = judge({ groups, parts }, {}, ...polls(3, { down: '25' }));

    expect(headline).toMatch(/^3 of 6 groups/);
    expect(help?.clientsSee).toContain(
      'for 25 % of the keys of the table carts, and in the table orders for keys from "c" to before "m".',
    );
  });

  it('has ten rows for any number of groups and hosts, the worst ones first', () => {
    const hostsOf = (at: number) =>
      [0, 1 + (at % 3), 4 + (at % 4)].map((step) => ((at + step) % 9) + 1).join('');
    const groups = Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`group ${at}`, hostsOf(at)]));

    const { rows, last } = judge({ groups }, ...polls(3, { down: '25' }));

    expect(rows).toHaveLength(10);
    expect(rows.reduce((sum, { count }) => sum + count, 0)).toBe(1000);
    expect(rows.reduce((sum, { leaderless }) => sum + leaderless, 0)).toBe(last.groups?.leaderless);
    expect([rows[0]?.spare, rows[0]?.names, rows.at(-1)?.hosts]).toEqual([-1, [], []]);
  });
});
