/**
 * A leader may serve a read only while no other server can lead: a quorum has confirmed its leadership since
 * the read arrived (ReadIndex), or has promised not to vote for a while (a lease). If a leader serves reads
 * alone although others could replace it, the search has them do so. @thesis §6.4, §6.4.1
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { type ServerAction, slowMachine } from './actions.ts';
import { nameOfServer, TIMEOUT_MS } from './cluster-settings.ts';
import { drawQuorum } from './connected-servers.ts';
import { crashFor, drawAction, electionFor, heartbeatFor, proposalFor, readFor } from './drawn-events.ts';
import { anyLeader, elect, forgetLeaders } from './elections.ts';
import { leads } from './harm-watch.ts';
import { deliver, deliverAmong, deliverLate, everyone } from './phases.ts';
import { decide, findWinners } from './rivals.ts';
import type { Run, Sending } from './run.ts';
import type { SearchedServer } from './searched-server.ts';
import { isSureToLead } from './sure-leaders.ts';

/** The number of attempts to find a quorum without the candidate. */
const QUORUMS = 4;

export interface BrokenPromise {
  /** The index of the leader that serves reads without contacting a quorum. */
  readonly leader: number;
  /** Another server that leads, or could win an election now. */
  readonly candidate: number;
  /** The servers that would vote for it, as a bit mask. */
  readonly supporters: number;
}

/**
 * Finds a leader that would serve reads or trust its lease while isolated, although others can replace it.
 */
export function findBrokenPromise(run: Run): BrokenPromise | null {
  for (const [leader, server] of run.servers.entries()) {
    if (!leads(server.live)) continue;
    const isSure = hasLeases(run) && isSureToLead(server, run.clockOf(server));
    const next = isSure || answersAlone(run, leader) ? findNextLeader(run, leader) : null;
    if (next !== null) return next;
  }
  return null;
}

const hasLeases = ({ settings }: Run) => settings.limits.leaseLimits !== null;

function findNextLeader(run: Run, leader: number): BrokenPromise | null {
  const { servers } = run;
  const { currentTerm } = (servers[leader] as SearchedServer).live;
  const next = servers.findIndex(({ live }) => leads(live) && live.currentTerm > currentTerm);
  if (next >= 0) return { leader, candidate: next, supporters: everyone(run) & ~(1 << leader) };
  let free = 0;
  for (const [index, { live }] of servers.entries())
    if (index !== leader && (!hasLeases(run) || isFree(live))) free |= 1 << index;
  const winner = findWinners(run).find(
    (one) => (free & (1 << one.candidate)) !== 0 && decide(one.supporters & free, one),
  );
  if (winner === undefined) return null;
  return { leader, candidate: winner.candidate, supporters: winner.supporters & free };
}

/** True if a read on the leader completes without messages, or with only those sent before it arrived. */
function answersAlone(run: Run, server: number): boolean {
  const { openRequests } = run.servers[server] as SearchedServer;
  const { branches } = run.context.effects;
  const taken = branches.length;
  const copy = run.copy();
  copy.take({ kind: 'event', server, event: { type: 'ClientRead', token: 0, count: 1 } });
  const now = () => copy.servers[server] as SearchedServer;
  const read = now().openRequests.at(-1);
  const isOpen = now().openRequests.length > openRequests.length;
  if (isOpen) deliverOld(copy, server, run.messages);
  branches.length = taken;
  return !isOpen || (leads(now().live) && !now().openRequests.some((token) => token === read));
}

/** Delivers the messages in `before` that are addressed to the server. */
function deliverOld(run: Run, server: number, before: readonly Sending[]): void {
  const name = nameOfServer(server);
  for (const sending of before.filter(({ to }) => to === name)) deliver(run, run.messages.indexOf(sending));
}

/**
 * True if the server has had no leader contact for the minimum election timeout, so that it is free to vote.
 */
const isFree = ({ role }: SearchedServer['live']) =>
  role === 'follower.silent' || role === 'preCandidate' || role.startsWith('candidate');

/** The supporters elect another leader, which commits an entry. Then a client reads from the old leader. */
export function breakPromise(run: Run, broken: BrokenPromise, random: SeededRandom): void {
  const { leader, candidate, supporters } = broken;
  const before = run.messages.slice();
  run.take(electionFor({ run, server: candidate, random }));
  deliverAmong(run, supporters, { random });
  run.take(proposalFor({ run, server: candidate, random }));
  deliverAmong(run, supporters, { random });
  run.take(readFor({ run, server: leader, random }));
  deliverOld(run, leader, before);
}

/**
 * A minimal quorum renews the leader's lease. Its members then get events that may make them forget their
 * promise not to vote, while another server is ready to campaign.
 */
export function tryPromises(run: Run, random: SeededRandom): void {
  const leader = random.chance(0.7) ? electAnew(run, random) : anyLeader(run, random);
  if (leader === null || run.servers.length < 2) return;
  const candidate = random.pick([...run.servers.keys()].filter((server) => server !== leader));
  const among = drawSupporters(run, { leader, candidate }, random);
  if (random.chance(0.2)) run.take({ kind: 'slow', server: leader, parts: slowMachine });
  forgetLeaders(run, 1 << candidate);
  run.take(random.pick([heartbeatFor, readFor])({ run, server: leader, random }));
  deliverAmong(run, among, { random });
  while (random.chance(0.7) && run.delayed.length > 0) deliverLate(run);
  for (const server of run.servers.keys())
    if (server !== leader && (among & (1 << server)) !== 0 && random.chance(0.6))
      disturb(run, server, random);
  if (random.chance(0.3)) renewAlone(run, leader, random);
}

/** A majority without the candidate, if there is one. */
function drawSupporters(
  run: Run,
  { leader, candidate }: Pick<BrokenPromise, 'leader' | 'candidate'>,
  random: SeededRandom,
): number {
  let drawn = drawQuorum(run, leader, random);
  for (let count = 0; count < QUORUMS && (drawn & (1 << candidate)) !== 0; count += 1)
    drawn = drawQuorum(run, leader, random);
  return drawn & ~(1 << candidate);
}

/** The leader's renewals are all lost, so its lease expires and the others may become free to vote. */
function renewAlone(run: Run, leader: number, random: SeededRandom): void {
  const renew = () => run.take(random.pick([heartbeatFor, readFor])({ run, server: leader, random }));
  run.take({ kind: 'loss' });
  for (let rounds = random.between(1, 3); rounds > 0; rounds -= 1) {
    run.take({ kind: 'time', ms: random.pick([0.3, 0.5, 0.8]) * TIMEOUT_MS });
    renew();
  }
  forgetLeaders(run, everyone(run) & ~(1 << leader));
  if (random.chance(0.5)) renew();
}

function disturb(run: Run, server: number, random: SeededRandom): void {
  const kind = random.pick(['crash', 'crash', 'election', 'disk', 'snapshot', 'transfer', 'message']);
  const drawing = { run, server, random };
  const action: ServerAction | null = kind === 'crash' ? crashFor(drawing) : drawAction(kind, drawing);
  if (action !== null) run.take(action);
  const name = (run.servers[server] as SearchedServer).live.id;
  const index = run.messages.findIndex(({ to }) => to === name);
  if (kind === 'message' && index >= 0) deliver(run, index);
}

/**
 * Holds a new election. A rival may lose it, and so follow the leader although it voted for itself. A
 * duplicate of one message may arrive later.
 */
function electAnew(run: Run, random: SeededRandom): number | null {
  const candidate = random.below(run.servers.length);
  const rival = random.below(run.servers.length);
  forgetLeaders(run, everyone(run));
  run.take(electionFor({ run, server: candidate, random }));
  if (rival !== candidate && random.chance(0.6)) run.take(electionFor({ run, server: rival, random }));
  if (random.chance(0.6))
    deliver(run, random.below(run.messages.length), { isRepeated: true, isDelayed: true });
  // The others may follow the leader without having voted.
  const isByQuorum = random.chance(0.5);
  deliverAmong(run, isByQuorum ? drawQuorum(run, candidate, random) : everyone(run), { random });
  if (isByQuorum) run.take({ kind: 'loss' });
  const { live } = run.servers[candidate] as SearchedServer;
  return leads(live) || elect(run, { candidate, connected: everyone(run), random }) ? candidate : null;
}
