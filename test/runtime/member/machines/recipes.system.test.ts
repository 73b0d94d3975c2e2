/** The recipes of docs/library/recipes.md, as they stand there, against simple models and under faults. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { SharedMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { statePrefix } from '../../../../runtime/calls/store-keys.ts';
import * as raftchart from '../../../../runtime/entry-points/raftchart.ts';
import { type TestCluster, testCluster } from '../../../../runtime/entry-points/testing.ts';
import { repository } from '../../../../tools/build/repository.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { typeScriptBlocks } from '../../../tidy/documents.ts';

const { openMachine, CommandRefusedError } = raftchart;
const DAY_MS = 24 * 3_600_000;

/** The test of the documented code checks the recipes' types. Here, only their names are known. */
type Calls<Name extends string> = Record<
  Name,
  (state: object, argument: unknown, context?: object) => unknown
>;
type Recipe<Commands extends string, Queries extends string, Maps extends string> = {
  readonly name: string;
  readonly state: Record<Maps, Map<string, unknown>>;
  readonly commands: Calls<Commands>;
  readonly queries: Calls<Queries>;
};

function load<Exports>(name: string): Exports {
  const page = readFileSync(join(repository, 'docs/library/recipes.md'), 'utf8');
  const source = typeScriptBlocks(page).find(({ file }) => file === name)?.code ?? '';
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
  const module = { exports: {} as Exports };
  const require = (path: string) => (path === 'raftchart' ? raftchart : createRequire(import.meta.url)(path));
  new Function('module', 'require', code)(module, require);
  return module.exports;
}

async function clusterOf(machine: raftchart.MachineDefinition): Promise<TestCluster> {
  const cluster = await testCluster({ machines: [machine] });
  onTestFinished(() => cluster.close());
  return cluster;
}

/** Kills and restarts the leader while the calls are in flight. */
async function withFailover<Result>(cluster: TestCluster, calls: () => Promise<Result>[]): Promise<Result[]> {
  const leader = await cluster.leader();
  const results = Promise.all(calls());
  await cluster.restart(leader);
  return await results;
}

describe('entries that expire', () => {
  type Expiring = Recipe<'set' | 'add' | 'delete' | 'sweep', 'get', 'entries' | 'due'>;
  const { expiring } = load<{ expiring: Expiring }>('expiring.ts');
  const emptyState = () => ({ entries: new Map(), due: new Map() });
  const random = new SeededRandom(1);
  const keys = ['a', 'a b', ' ', '0', '😀', 'k'.repeat(1007)];
  type Model = Map<string, { value: string; untilMs: number }>;

  /** Runs a random command on the state, and does the same to the model, which has only live entries. */
  function changeBoth(state: ReturnType<typeof emptyState>, model: Model, nowMs: number): void {
    const [key, value, ttlMs] = [random.pick(keys), `${random.next()}`, random.between(1, 40) / 2];
    const name = random.pick(['set', 'add', 'add', 'delete', 'sweep'] as const);
    const result = expiring.commands[name](state, name === 'delete' ? key : { key, value, ttlMs }, { nowMs });

    const isStored = name === 'set' || (name === 'add' && !model.has(key));
    if (isStored) model.set(key, { value, untilMs: nowMs + ttlMs });
    if (name === 'delete') model.delete(key);
    if (name === 'add') expect(result).toBe(model.get(key)?.value);
    if (name === 'sweep') expect([state.entries.size, state.due.size]).toEqual([model.size, model.size]);
  }

  it('behave like a map with deadlines, and a sweep leaves only the live ones', () => {
    const state = emptyState();
    const model: Model = new Map();

    // The time gains a digit during the run.
    for (let nowMs = 9_750; nowMs < 10_250; nowMs += random.below(3)) {
      for (const [key, { untilMs }] of model) if (untilMs <= nowMs) model.delete(key);
      changeBoth(state, model, nowMs);

      const values = keys.map((key) => expiring.queries.get(state, key, { nowMs }));
      expect(values).toEqual(keys.map((key) => model.get(key)?.value));
    }
  });

  it('do not pile up without sweeps', () => {
    const state = emptyState();

    for (let nowMs = 0; nowMs < 100; nowMs += 1)
      expiring.commands.set(state, { key: `${nowMs}`, value: '', ttlMs: 5 }, { nowMs });

    expect([state.entries.size, state.due.size]).toEqual([5, 5]);
  });

  it.each([0, -1, 1e21, undefined, '5'])('refuse the ttlMs %j', (ttlMs) => {
    const set = () => expiring.commands.set(emptyState(), { key: 'a', value: '', ttlMs }, { nowMs: 1.8e12 });

    expect(set).toThrow('is not a valid ttlMs');
  });

  it('give a key to one of many callers despite failovers and retries, and to another once it expires', async () => {
    const cluster = await clusterOf(expiring);
    const { commands, queries } = openMachine(cluster, expiring);
    const addAll = (values: readonly string[]) =>
      withFailover(cluster, () => values.map((value) => commands.add({ key: '7A', value, ttlMs: DAY_MS })));

    const owners = [...(await addAll(['a', 'b', 'c'])), ...(await addAll(['c', 'b', 'a']))];
    await cluster.advance(DAY_MS + 5000);
    const expired = await queries.get('7A');
    const laterOwners = await addAll(['d', 'e']);

    expect([...new Set(owners)]).toEqual([expect.stringMatching(/[abc]/)]);
    expect(expired).toBeUndefined();
    expect([...new Set(laterOwners)]).toEqual([expect.stringMatching(/[de]/)]);
  });
});

describe('the nightly job', () => {
  type Schedule = { name: string; hour: number; timeZone: string; pollMs?: number };
  type Work = (night: string, job: raftchart.Leadership) => Promise<void>;
  const { nights, latestNight, everyNight } = load<{
    nights: Recipe<'begin' | 'finish', 'status', 'done'>;
    latestNight: (nowMs: number, schedule: Omit<Schedule, 'name'>) => string;
    everyNight: (node: raftchart.RaftNode, schedule: Schedule, work: Work) => Promise<void>;
  }>('nightly.ts');

  it.each([
    ['in winter', { timeZone: 'Europe/Berlin', hour: 2 }, '2027-01-05', '2027-01-05T01:00Z'],
    ['when the hour is skipped', { timeZone: 'Europe/Berlin', hour: 2 }, '2027-03-28', '2027-03-28T01:00Z'],
    ['when the hour occurs twice', { timeZone: 'Europe/Berlin', hour: 2 }, '2027-10-31', '2027-10-31T00:00Z'],
    [
      'when midnight is skipped',
      { timeZone: 'America/Santiago', hour: 0 },
      '2023-09-03',
      '2023-09-03T04:00Z',
    ],
    [
      'with an offset of 45 minutes',
      { timeZone: 'Asia/Kathmandu', hour: 0 },
      '2027-01-01',
      '2026-12-31T18:15Z',
    ],
    ['late in the evening', { timeZone: 'America/Los_Angeles', hour: 23 }, '2028-02-29', '2028-03-01T07:00Z'],
  ])('becomes due once %s', (_, schedule, night, due) => {
    const nightAfter = (ms: number) => latestNight(Date.parse(due) + ms, schedule);

    const later = Array.from({ length: 8 }, (_, halfHours) => nightAfter(halfHours * 1_800_000));

    expect(Date.parse(nightAfter(-1))).toBe(Date.parse(night) - DAY_MS);
    expect(new Set(later)).toEqual(new Set([night]));
  });

  it('ignores a late begin or finish', () => {
    const state = { done: new Map([['bills', '2027-01-05']]) };

    nights.commands.finish(state, { name: 'bills', night: '2027-01-04' });
    nights.commands.begin(state, { name: 'bills', night: '2027-01-09' });

    expect(state.done.get('bills')).toBe('2027-01-05');
  });

  it('rejects a wrong hour or time zone at once', async () => {
    const node = await (await clusterOf(nights)).leader();
    const run = (hour: number, timeZone: string) => everyNight(node, { name: 'a', hour, timeZone }, vi.fn());

    await expect(run(24, 'UTC')).rejects.toThrow(RangeError);
    await expect(run(2, 'Berlin')).rejects.toThrow(RangeError);
  });

  it('runs each night in order through an outage, and repeats only those that throw or are killed', async () => {
    const errors = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => errors.mockRestore());
    const cluster = await clusterOf(nights);
    // Half a day away, so that no night begins by itself during the test.
    const schedule = {
      name: 'bills',
      hour: (new Date().getUTCHours() + 12) % 24,
      timeZone: 'UTC',
      pollMs: 5,
    };
    const firstMs = Date.parse(latestNight(Date.now(), schedule));
    const numberOf = (night: unknown) => (Date.parse(String(night)) - firstMs) / DAY_MS;
    const runs: number[] = [];
    const serve = (node: raftchart.RaftNode): Promise<void> =>
      everyNight(node, schedule, async (night) => {
        const isFirstRun = !runs.includes(numberOf(night));
        runs.push(numberOf(night));
        if (isFirstRun && numberOf(night) === 2) throw new Error('The mail server is down.');
        if (isFirstRun && numberOf(night) === 3) await cluster.kill(node);
      });
    const { done } = openMachine(cluster, nights).state;
    const isDone = (number: number) =>
      eventually(`night ${number} is done`, async () => numberOf(await done.get('bills')) === number);

    const jobs = cluster.nodes.map(serve);
    await isDone(0);
    await cluster.advance(DAY_MS);
    await isDone(1);
    for (const id of cluster.ids) await cluster.kill(id);
    await cluster.advance(3 * DAY_MS);
    for (const id of cluster.ids) jobs.push(serve(await cluster.restart(id)));
    await isDone(4);
    await cluster.close();
    await Promise.all(jobs);

    expect(runs).toEqual([1, 2, 2, 3, 3, 4]);
  });

  it('runs a night again if a restore has undone it while the process kept running', async () => {
    const cluster = await clusterOf(nights);
    const node = await cluster.leader();
    // Writing the machine's key directly stands in for the restore.
    const done = new SharedMap<string>(node.sharedStore, 'done', statePrefix('nights', 'done'));
    const schedule = {
      name: 'bills',
      hour: (new Date().getUTCHours() + 12) % 24,
      timeZone: 'UTC',
      pollMs: 5,
    };
    const latest = latestNight(Date.now(), schedule);
    const work = vi.fn(async () => {});
    const job = everyNight(node, schedule, work);

    for (const _ of [1, 2]) {
      await done.set('bills', new Date(Date.parse(latest) - DAY_MS).toISOString().slice(0, 10));
      await eventually('the night is done', async () => (await done.get('bills')) === latest);
    }
    await cluster.close();
    await job;

    expect(work).toHaveBeenCalledTimes(2);
  });
});

describe('the secondary index', () => {
  type User = { id: string; email: string; city: string };
  type Users = Recipe<'save' | 'delete', 'withEmail' | 'inCity', 'byId' | 'byEmail' | 'byCity'>;
  const { users } = load<{ users: Users }>('users.ts');
  const cities = ['', 'York', 'Yorktown', 'York"', 'York/1', 'York\0', '😀'];
  const ids = ['1', '10', '"1', 'town1', '😀'];
  const emails = ['a@x', 'a@xy', 'b@x', 'c@x'];
  const byId = (left: User, right: User) => Buffer.compare(Buffer.from(left.id), Buffer.from(right.id));
  const randomUser = (random: SeededRandom): User => ({
    id: random.pick(ids),
    email: random.pick(emails),
    city: random.pick(cities),
  });
  /** What the queries must return, found by a search of all users. */
  const searched = (all: readonly User[]) => [
    ...emails.map((email) => all.find((user) => user.email === email)),
    ...cities.map((city) => all.filter((user) => user.city === city).sort(byId)),
  ];

  it('finds what a search of all users finds, and refuses an email address that is taken', () => {
    const random = new SeededRandom(2);
    const state = { byId: new Map(), byEmail: new Map(), byCity: new Map() };
    let model: readonly User[] = [];

    for (let step = 0; step < 300; step += 1) {
      const user = randomUser(random);
      const others = model.filter(({ id }) => id !== user.id);
      if (random.chance(0.2)) {
        users.commands.delete(state, user.id);
        model = others;
      } else if (others.some(({ email }) => email === user.email)) {
        expect(() => users.commands.save(state, user)).toThrow('is taken');
      } else {
        users.commands.save(state, user);
        model = [...others, user];
      }

      expect([
        ...emails.map((email) => users.queries.withEmail(state, email)),
        ...cities.map((city) => users.queries.inCity(state, { city })),
      ]).toEqual(searched(model));
    }
  });

  it('agrees with the users after concurrent calls, their retries and failovers', async () => {
    const random = new SeededRandom(3);
    const cluster = await clusterOf(users);
    const { commands, queries, state } = openMachine(cluster, users);
    const save = (user: User) =>
      commands.save(user).catch((error: unknown) => expect(error).toBeInstanceOf(CommandRefusedError));
    const saved = Array.from({ length: 40 }, () => randomUser(random));

    await withFailover(cluster, () => [...saved.map(save), commands.delete('1')]);
    await withFailover(cluster, () => saved.map(save));

    const all = [...(await state.byId.entries()).values()] as unknown as User[];
    const found = [...emails.map(queries.withEmail), ...cities.map((city) => queries.inCity({ city }))];
    expect(new Set(all.map(({ email }) => email)).size).toBe(all.length);
    expect(all.length).toBeGreaterThan(1);
    expect(await Promise.all(found)).toEqual(searched(all));
  });

  it('lists a large city a page at a time', async () => {
    const { commands, queries } = openMachine(await clusterOf(users), users);
    const all = Array.from({ length: 150 }, (_, at) => ({ id: `${at}`, email: `${at}@x`, city: 'York' }));
    await Promise.all(all.map(commands.save));

    const first = (await queries.inCity({ city: 'York' })) as User[];
    const second = (await queries.inCity({ city: 'York', after: first.at(-1)?.id })) as User[];

    expect(first).toHaveLength(100);
    expect([...first, ...second]).toEqual(all.sort(byId));
  });
});
