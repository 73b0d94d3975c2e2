/**
 * Phases that turn a faulty step into harm that users would see. Each takes a long sequence of events that
 * ordinary phases would rarely draw in a row.
 */

import type { SeededRandom } from '../../lib/seeded-random.ts';
import { type Action, type ServerAction, slowDisk } from './actions.ts';
import type { Run } from './cluster-run.ts';
import { nameOfServer } from './cluster-settings.ts';
import { drawAction, optionalKinds, usualKinds } from './drawn-events.ts';
import {
  actOn,
  deliverAmong,
  deliverOld,
  drawConnected,
  type EventMix,
  everyone,
  forgetLeaders,
  isIn,
  isLeader,
  leadersOf,
  passUpset,
} from './phases.ts';
import { couldWin } from './violation-distance.ts';

/** The attempts to elect a leader before its time, and as many again after it. */
const ATTEMPTS = 3;

/** `broken` are the actions of a run that has broken a lemma, if there is one. */
export function takeEndgame(run: Run, random: SeededRandom, mix: EventMix, broken: readonly Action[]): void {
  if (leadersOf(run) !== 0 && random.chance(0.7)) passCoup(run, random, mix, broken);
  else passPowerCut(run, random, mix);
}

/**
 * A leader is cut off. Some others get late messages, and the events that could let one of them lead too
 * early. Then both sides get a command, and the old leader a read.
 */
function passCoup(run: Run, random: SeededRandom, mix: EventMix, broken: readonly Action[]): void {
  const act = (side: number, kind: string, fits = isLeader) => {
    if (run.safety.violation === null)
      actOn((one) => isIn(side, one.live.id) && fits(one), run, random, kind);
    deliverAmong(run, side, { random, mix });
  };
  const renewLease = (side: number) => {
    if (run.settings.limits.leaseLimits && random.chance(0.5)) act(side | leadersOf(run), 'heartbeat');
  };
  const rebels = drawRebels(run, random);
  const { ledTerm } = run.safety;
  renewLease(random.chance(0.5) ? everyone(run) : drawConnected(run, random));
  if (random.chance(0.5)) run.take({ kind: 'loss' });
  const server = random.below(run.servers.length);
  for (const action of lastActionsOfOneServer(broken, random.pick([0, 0, 0, 1, 2, 3]))) {
    // A timer among these actions may have outlasted the lease.
    renewLease(everyone(run) & ~(1 << server));
    if (run.safety.violation === null) repeatOn(server, action, run, random);
  }
  deliverAmong(run, rebels, { random, mix });
  for (let attempt = 0; attempt < 2 * ATTEMPTS; attempt += 1) {
    if (run.safety.ledTerm > ledTerm || run.safety.violation !== null) break;
    const late = run.sent.filter(({ to }) => isIn(rebels, to));
    if (random.chance(0.4)) deliverOld(run, random, late);
    const isEarly = attempt < ATTEMPTS;
    if (!isEarly) forgetLeaders(run, rebels);
    act(rebels, isEarly ? random.pick(['crash', 'hint', 'election', 'timer']) : 'election', () => true);
  }
  act(rebels, 'proposal');
  for (const kind of ['read', 'proposal']) act(everyone(run) & ~rebels, kind);
}

/** All but the leaders, or as few as can elect one of them, so that the old leader can do the most. */
function drawRebels(run: Run, random: SeededRandom): number {
  let rebels = everyone(run) & ~leadersOf(run);
  for (let count = random.pick([0, 6]); count > 0; count -= 1) {
    const fewer = rebels & ~(1 << random.below(run.servers.length));
    const servers = run.servers.filter(({ live }) => isIn(fewer, live.id));
    if (servers.some(({ live }) => couldWin(live, servers))) rebels = fewer;
  }
  return rebels;
}

/** The last `count` actions of the server that has taken the faulty step. */
function lastActionsOfOneServer(actions: readonly Action[], count: number): readonly ServerAction[] {
  const all = actions.filter((action): action is ServerAction => 'server' in action);
  return count === 0 ? [] : all.filter(({ server }) => server === all.at(-1)?.server).slice(-count);
}

/**
 * Takes an action like one of another run. Its message or event would not be valid here, so an earlier
 * message of the same type arrives, or an event of the same type is drawn.
 */
function repeatOn(server: number, action: ServerAction, run: Run, random: SeededRandom): void {
  if (action.kind === 'timer') return void run.take({ ...action, server });
  if (action.kind === 'arrival') {
    const received = run.sent.filter(({ to }) => to === nameOfServer(server));
    const alike = received.filter(({ message }) => message.type === action.type);
    return deliverOld(run, random, alike);
  }
  const drawn = [...usualKinds, ...optionalKinds].map((kind) => drawAction(kind, { run, server, random }));
  const alike = drawn.find((one) => one !== null && typeOf(one) === typeOf(action));
  if (alike) run.take(alike);
}

const typeOf = (action: ServerAction) => (action.kind === 'event' ? action.event.type : action.kind);

/**
 * Some disks are slow while a server wins an election and gets a command. Then all servers lose what they
 * have not written, and elect another. An entry that was committed too early is gone then.
 */
function passPowerCut(run: Run, random: SeededRandom, mix: EventMix): void {
  const take = (action: Action) => run.safety.violation === null && run.take(action);
  if (leadersOf(run) === 0 || random.chance(0.6)) passUpset(run, random, mix, true);
  for (const server of run.servers.keys())
    if (random.chance(0.4)) take({ kind: 'slow', server, parts: slowDisk });
  if (run.safety.violation === null) actOn(isLeader, run, random, 'proposal');
  deliverAmong(run, drawConnected(run, random) | leadersOf(run), { random, mix });
  for (const server of run.servers.keys())
    take({ kind: 'crash', server, keptCount: 0, keepsSnapshot: false });
  if (run.safety.violation === null) passUpset(run, random, mix);
  deliverAmong(run, everyone(run), { random, mix });
}
