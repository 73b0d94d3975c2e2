/**
 * The liveness check. Continues a run without further faults: all messages among the running servers arrive,
 * and timers fire in a fair order. If these servers are a quorum, one of them must be elected, commit a new
 * entry and bring the others up to date.
 */

import { delays } from '../../../generated/delays.ts';
import { lastIndexOf, sameMembers } from '../../../spec/properties/cluster-view.ts';
import { votingServers } from '../../../spec/properties/majorities.ts';
import type { Run } from './cluster-run.ts';
import { indexOfServer, nameOfServer, serverTimers } from './cluster-settings.ts';
import { deliver } from './phases.ts';
import { leads } from './safety-checker.ts';
import type { SearchedServer } from './searched-server.ts';
import { canWorkAlone } from './working-quorum.ts';

/** Each server starts this many elections, unless an earlier one succeeds. */
const ELECTIONS_PER_SERVER = 4;
/** After its commit, a leader has this many rounds of heartbeats to bring its followers up to date. */
const MAX_ROUNDS = 6;
/** If one event causes more messages than this, the exchange counts as endless. */
const MAX_MESSAGES = 400;

const election = serverTimers.indexOf('electionTimeout');
const quorumCheck = serverTimers.indexOf('minimumElectionTimeout');
const heartbeat = serverTimers.indexOf('heartbeatInterval');
/** The server's timers other than these three, such as those that an edit adds. */
const otherTimers = [...serverTimers.keys()].filter(
  (timer) => ![election, quorumCheck, heartbeat].includes(timer),
);

/**
 * Returns a description of the liveness violation, or null. A safety violation that occurs meanwhile is
 * recorded in `run.safety`.
 */
export function livenessViolationOf(run: Run): string | null {
  const seen = new FairRun(run).continue();
  // Asked afterwards, because a pending membership change may come to need a server that is down.
  return seen !== null && canWorkAlone(run, (id) => run.isUp(id)) ? seen : null;
}

class FairRun {
  readonly #run: Run;
  #isEndless = false;

  constructor(run: Run) {
    this.#run = run;
  }

  continue(): string | null {
    const run = this.#run;
    const count = run.servers.length;
    this.#noticeCrashes();
    this.#release();
    this.#settle();
    for (let attempt = 0; attempt <= 2 * ELECTIONS_PER_SERVER * count; attempt += 1) {
      const leader = this.#leader();
      if (leader !== null && this.#commits(leader)) return this.#livenessViolationOf(leader);
      if (run.safety.violation !== null) return null;
      if (this.#isEndless) return 'The servers exchange messages for ever.';
      this.#elect(attempt);
    }
    const down = run.servers.map(({ live }) => live.id).filter((id) => !run.isUp(id));
    const running = down.length === 0 ? 'all servers' : `all servers but ${down.join(' and ')}`;
    return run.safety.violation === null
      ? `No leader can commit an entry, although ${running} run, are connected and start elections.`
      : null;
  }

  #serverAt = (index: number) => this.#run.servers[index] as SearchedServer;

  /** A leader learns that its connection to a crashed server was lost. */
  #noticeCrashes(): void {
    const run = this.#run;
    // A new session removes the follower from the map, and adds it again.
    for (const server of run.servers.keys())
      for (const peer of [...this.#serverAt(server).live.followers.keys()])
        if ((run.crashed & (1 << indexOfServer(peer))) !== 0)
          run.take({ kind: 'event', server, event: { type: 'PeerUnreachable', peer } });
  }

  /** Admission ends its bars, a restore its hold, and a state machine its save. */
  #release(): void {
    const run = this.#run;
    const unheld = { type: 'RestoreProgressed', plannedVoters: 0, awaitsOtherGroups: false } as const;
    for (const server of run.servers.keys()) {
      const { campaignBar, plannedVoters, saveStage } = this.#serverAt(server).live;
      if (campaignBar !== null) run.take({ kind: 'event', server, event: { type: 'CampaignAllowed' } });
      if (plannedVoters > 0) run.take({ kind: 'event', server, event: unheld });
      if (saveStage !== 'none')
        run.take({ kind: 'event', server, event: { type: 'SaveStageChanged', stage: 'none' } });
    }
  }

  /** Delivers every message and completes all pending work. */
  #settle(): void {
    const run = this.#run;
    for (let count = 0; count < MAX_MESSAGES && run.safety.violation === null; count += 1) {
      for (const [server, one] of run.servers.entries()) {
        if (one.disk.isFull) run.take({ kind: 'freeDisk', server });
        if (one.isApplying || one.disk.hasWork || one.disk.snapshot?.isWhole === true)
          run.take({ kind: 'work', server });
      }
      const [next] = run.messages;
      if (next === undefined) return;
      if (run.isUp(next.to)) deliver(run, 0);
      else run.messages.shift();
    }
    this.#isEndless = run.safety.violation === null;
  }

  /** The leader of the newest term. */
  #leader(): number | null {
    let newest: number | null = null;
    for (const [index, { live }] of this.#run.servers.entries()) {
      if (!leads(live) || !this.#run.isUp(live.id)) continue;
      if (newest === null || live.currentTerm > this.#serverAt(newest).live.currentTerm) newest = index;
    }
    return newest;
  }

  #expire(server: number, timer: number): void {
    if (this.#run.take({ kind: 'timer', server, timer })) this.#settle();
  }

  /**
   * Lets an election timeout pass. The leader checks its quorum and times out its pending operations.
   * `attempt` selects the server that campaigns. On odd attempts it does so even if there is a leader, so a
   * leader that cannot commit does not block the others forever.
   */
  #elect(attempt: number): void {
    const { servers } = this.#run;
    for (const timer of otherTimers) for (const server of servers.keys()) this.#expire(server, timer);
    const leader = this.#leader();
    if (leader !== null) this.#expire(leader, quorumCheck);
    if (leader !== null && attempt % 2 === 0) return;
    for (const server of servers.keys()) if (server !== leader) this.#expire(server, quorumCheck);
    this.#expire(Math.floor(attempt / 2) % servers.length, election);
  }

  /**
   * Sends several heartbeats, whose responses reveal lost messages. Then fires the probe retry timers, which
   * are longer than a heartbeat interval.
   */
  #heartbeats(leader: number): void {
    for (let count = 0; count < delays.followerProgress.probeRetry; count += 1)
      this.#expire(leader, heartbeat);
    for (const { id, role, inFlight } of [...this.#serverAt(leader).live.followers.values()]) {
      if (role.split('.').includes('free') && inFlight.length === 0) continue;
      const event = { type: 'FollowerTimeout', id, timer: 'probeRetry' } as const;
      this.#run.take({ kind: 'event', server: leader, event });
      this.#settle();
    }
  }

  #commits(leader: number): boolean {
    this.#heartbeats(leader);
    const before = lastIndexOf(this.#serverAt(leader).live);
    const event = { type: 'ClientProposal', token: 0, commands: [Uint8Array.of(255)] } as const;
    this.#run.take({ kind: 'event', server: leader, event });
    const { live } = this.#serverAt(leader);
    const wanted = lastIndexOf(live);
    // A leader rejects proposals during a transfer, and while too many bytes are uncommitted.
    if (wanted === before) return false;
    this.#settle();
    this.#heartbeats(leader);
    return this.#serverAt(leader).live.commitIndex >= wanted;
  }

  /**
   * After a commit, the change in progress must end, every member must learn what is committed, every future
   * voter must be promoted, and every client must get a response.
   */
  #livenessViolationOf(leader: number): string | null {
    for (let count = 0; count < MAX_ROUNDS; count += 1) {
      if (this.#leader() !== leader || this.#run.safety.violation !== null) return null;
      if (this.#unfinishedUnder(leader) === null) return null;
      this.#endOldLeaders(leader);
      this.#timeOutRequests(leader);
      this.#heartbeats(leader);
      // The leader aborts a pending transfer at its next quorum check.
      this.#expire(leader, quorumCheck);
    }
    return `${nameOfServer(leader)} leads and commits, but ${this.#unfinishedUnder(leader)}, although all messages arrive.`;
  }

  /** Fires the timers of deposed leaders, so that each learns of the newer term or fails its quorum check. */
  #endOldLeaders(leader: number): void {
    for (const [server, { live }] of this.#run.servers.entries())
      for (const timer of server === leader || !leads(live) ? [] : [heartbeat, quorumCheck])
        this.#expire(server, timer);
  }

  /**
   * Fires the timers of the servers that owe a response, because a request may end by a timeout. Heartbeats
   * keep restarting the election timers of a member, but no longer those of a removed server.
   */
  #timeOutRequests(leader: number): void {
    const { configuration } = this.#serverAt(leader).live;
    const members = [...votingServers(configuration), ...configuration.learners];
    for (const [server, { live, openRequests }] of this.#run.servers.entries()) {
      const timers = members.includes(live.id) ? otherTimers : serverTimers.keys();
      if (openRequests.length > 0) for (const timer of timers) this.#expire(server, timer);
    }
  }

  #unfinishedUnder(leader: number): string | null {
    const servers = this.#run.servers.filter(({ live }) => this.#run.isUp(live.id));
    const { id, configuration, commitIndex } = this.#serverAt(leader).live;
    const members = [...votingServers(configuration), ...configuration.learners];
    const others = servers.filter(({ live }) => members.includes(live.id));
    const late = others.filter(({ live }) => live.commitIndex < commitIndex).map(({ live }) => live.id);
    if (late.length > 0) return `${late.join(' and ')} ${late.length === 1 ? 'does' : 'do'} not learn of it`;
    if (configuration.oldVoters.length > 0) return 'the change of members never ends';
    if (!configuration.voters.includes(id)) return 'it is no member any more';
    const due = others.find(
      ({ live }) => configuration.futureVoters.includes(live.id) && !live.machineIsBehind,
    );
    if (due !== undefined) return `${due.live.id} is never promoted`;
    const outdated = others.find(({ live }) => !sameMembers(live.configuration, configuration));
    if (outdated !== undefined) return `${outdated.live.id} knows other members`;
    const unanswered = servers.find(({ openRequests }) => openRequests.length > 0);
    return unanswered === undefined ? null : `${unanswered.live.id} does not answer a client`;
  }
}
