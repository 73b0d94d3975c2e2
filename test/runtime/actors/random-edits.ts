/**
 * Random edits of two regions with invokes and timers, each of which has a known role. After a refusal, the
 * deploy follows the advice. Nothing may then go on in another role.
 */

import { expect, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, sendTo } from 'xstate';
import { type ActorsOptions, NotDurableError, openActors } from '../../../runtime/entry-points/actors.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { DAY_MS, startCluster } from './opened-actors.ts';

interface Invoke {
  role: string;
  readonly src: 'x' | 'y' | 'inline';
  /** Its id is its name. */
  hasId: boolean;
  readonly hasSystemId: boolean;
  /** What an edit has added to its name. */
  suffix: string;
  /** The id that a refusal at the start has asked for. */
  pinnedId?: string;
}

interface Region {
  readonly name: string;
  readonly state: string;
  readonly invokes: readonly Invoke[];
  readonly timers: readonly { readonly role: string; readonly days: number }[];
}

type Cluster = Awaited<ReturnType<typeof startCluster>>;
type Actors = ReturnType<typeof openActors<AnyStateMachine>>;

const DEPLOY_DAY = 4.5;
const look = { type: 'look' };

/** `cluster.advance` would also simulate a minute of heartbeats. */
const passDays = (days: number) => vi.setSystemTime(Date.now() + days * DAY_MS);

const newChild = () =>
  createMachine({
    id: 'child',
    context: ({ input }) => ({ role: input }),
    initial: 'open',
    states: { open: { on: { end: 'ended' } }, ended: { type: 'final' } },
  });

const idOf = ({ name, state, invokes }: Region, invoke: Invoke) =>
  invoke.hasId
    ? invoke.role + invoke.suffix
    : (invoke.pinnedId ?? `${invokes.indexOf(invoke)}.m.${name}.${state}`);

/** The id and the role of each invoke and timer. */
const rolesIn = (regions: readonly Region[]) =>
  regions.flatMap((region) => [
    ...region.invokes.map((invoke) => [idOf(region, invoke), invoke.role] as const),
    ...region.timers.map(
      ({ days, role }) => [`xstate.after.${days * DAY_MS}.m.${region.name}.${region.state}`, role] as const,
    ),
  ]);

function chartOf(regions: readonly Region[]): AnyStateMachine {
  const stateOf = (region: Region) => ({
    invoke: region.invokes.map((invoke) => ({
      src: invoke.src === 'inline' ? newChild() : invoke.src,
      input: invoke.role,
      ...((invoke.hasId || invoke.pinnedId) && { id: idOf(region, invoke) }),
      ...(invoke.hasSystemId && { systemId: invoke.role + invoke.suffix }),
    })),
    after: Object.fromEntries(
      region.timers.map(({ role, days }) => [days * DAY_MS, { actions: { type: 'note', params: role } }]),
    ),
  });
  const states = regions.map((each) => [
    each.name,
    { initial: each.state, states: { [each.state]: stateOf(each) } },
  ]);
  const end = { actions: sendTo(({ event }) => Object(event).id, { type: 'end' }) };
  const config = {
    id: 'm',
    type: 'parallel',
    context: { fired: [] },
    on: { end },
    states: Object.fromEntries(states),
  };
  const note = assign({ fired: ({ context }, role) => [...context.fired, role] });
  return createMachine(config as never, {
    actors: { x: newChild(), y: newChild() },
    actions: { note } as never,
  });
}

/** Names the invokes for which `openActors` asks. Those of the first chart keep their generated ids. */
function open(cluster: Cluster, regions: readonly Region[], options?: ActorsOptions): Actors {
  try {
    return openActors(cluster, chartOf(regions), options);
  } catch (error) {
    if (!(error instanceof NotDurableError)) throw error;
    for (const region of regions)
      for (const invoke of region.invokes.filter((each) => error.message.includes(`"${idOf(region, each)}"`)))
        Object.assign(invoke, options ? { hasId: true } : { pinnedId: idOf(region, invoke) });
    return openActors(cluster, chartOf(regions), options);
  }
}

function drawRegion(name: string, random: SeededRandom): Region {
  const invokeOf = (role: string): Invoke => ({
    role: name + role,
    src: random.pick(['x', 'x', 'y', 'inline'] as const),
    hasId: random.chance(0.4),
    hasSystemId: random.chance(0.3),
    suffix: '',
  });
  const invokes = [...'abc'].filter(() => random.chance(0.6)).map(invokeOf);
  const timers = [1, 6, 9].filter(() => random.chance(0.5)).map((days) => ({ role: `${name}${days}`, days }));
  return { name, state: 'first', invokes, timers };
}

/** Reorders, removes, renames and replaces invokes, edits and removes timers, and renames the state. */
function edited({ name, state, ...region }: Region, random: SeededRandom): Region {
  const kept = structuredClone(region.invokes).filter(() => random.chance(0.9));
  const invokes = random.chance(0.4) ? random.sample(kept) : kept;
  for (const invoke of invokes) {
    const hasName = invoke.hasId || (invoke.hasSystemId && !invoke.pinnedId);
    const kind = random.below(10);
    if (kind === 0) invoke.suffix = '2';
    if (kind === 1 && hasName) invoke.role += 'new';
  }
  const timers = region.timers
    .filter(() => random.chance(0.85))
    .map(({ role, days }) => ({ role, days: days + Number(random.chance(0.3)) }));
  return { name, state: random.chance(0.3) ? 'renamed' : state, invokes, timers };
}

/** Resolves with the last refusal if the advice runs out. */
async function followAdvice(send: () => Promise<unknown>, rename: (storedId: string) => void) {
  for (let count = 1; ; count += 1) {
    const refusal = await send().then(() => null, String);
    const example = /renamed: (\{.*?\})/.exec(refusal ?? '')?.[1];
    if (example === undefined || count === 12) return refusal;
    for (const id of Object.keys(JSON.parse(example))) rename(id);
  }
}

/** Resolves with whether the actor has gone on. */
async function checkEdit(cluster: Cluster, seed: number): Promise<boolean> {
  const [random, id] = [new SeededRandom(seed), `${seed}`];
  const before = [...'pq'].map((name) => drawRegion(name, random));
  const old = open(cluster, before);
  await old.start(id);
  const roles = new Map(rolesIn(before));
  for (const child of roles.keys())
    if (!child.startsWith('xstate') && random.chance(0.2)) await old.send(id, { type: 'end', id: child });
  passDays(DEPLOY_DAY);
  await old.send(id, look);

  const after = before.map((region) => edited(region, random));
  const value = Object.fromEntries(after.map(({ name, state }) => [name, state]));
  const renamed: Record<string, string | null> = {};
  const migrate: ActorsOptions['migrate'] = (stored, { machineId }) =>
    machineId === 'm' ? { ...stored, value, renamed } : stored;
  const actors = open(cluster, after, { version: 2, migrate });
  const newIds = new Map(rolesIn(after).map(([each, role]) => [role, each]));
  const refusal = await followAdvice(
    () => actors.send(id, look),
    (stored) => (renamed[stored] = newIds.get(roles.get(stored) ?? '') ?? null),
  );

  if (refusal === null) await checkRoles(() => actors.send(id, look), before, after);
  // A deploy starts no child, and the id of an invoke may be one that XState gives to another.
  else expect(refusal).toMatch(/has not started|two invokes have the id/);
  await actors.stop(id);
  return refusal === null;
}

async function checkRoles(
  read: () => ReturnType<Actors['send']>,
  before: readonly Region[],
  after: readonly Region[],
): Promise<void> {
  const { children } = await read();
  for (const region of after)
    for (const invoke of region.invokes)
      expect(children[idOf(region, invoke)]?.getSnapshot().context.role).toBe(invoke.role);
  const dueIn = (regions: readonly Region[], day: number) =>
    regions.flatMap(({ timers }) => timers.filter(({ days }) => days < day).map(({ role }) => role));
  let today = DEPLOY_DAY;
  for (const day of [6.5, 7.5, 9.5, 10.5, 20]) {
    passDays(day - today);
    today = day;
    const due = new Set([...dueIn(before, DEPLOY_DAY), ...dueIn(after, day)]);
    expect((await read()).context.fired.toSorted()).toEqual([...due].sort());
  }
}

/** Resolves with the number of edits after which the actor has gone on. */
export async function checkEdits(firstSeed: number, count: number): Promise<number> {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = await startCluster();
  let continued = 0;
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1)
    continued += Number(
      await checkEdit(cluster, seed).catch((cause) =>
        Promise.reject(new Error(`Seed ${seed}: ${cause}`, { cause })),
      ),
    );
  return continued;
}
