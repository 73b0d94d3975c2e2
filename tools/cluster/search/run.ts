/**
 * One run of a small cluster. Servers are copy-on-write and shared between runs, so a search can keep
 * thousands of runs and execute tens of thousands of phases per second.
 */

import type { Server, StepEffects, Timeout, TimerName } from '../../../generated/server/role.ts';
import {
  type Answer,
  bootServerState,
  type Configuration,
  changedConfiguration,
  type LogEntry,
  type MemberChange,
  type NodeId,
  type ServerEvent,
  type ServerMessage,
  simpleConfiguration,
} from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import {
  type Action,
  type ServerAction,
  slowDisk,
  slowMachine,
  slowSnapshot,
  type TakenActions,
} from './actions.ts';
import {
  type ClusterSettings,
  indexOfServer,
  nameOfServer,
  serverTimers,
  timerLengthsMs,
} from './cluster-settings.ts';
import { FIRST_PROPOSAL, hasWon, leads, SafetyChecker } from './harm-watch.ts';
import type { RunEffects } from './run-effects.ts';
import { SearchedDisk } from './searched-disk.ts';
import { SearchedServer } from './searched-server.ts';
import { isSureToLead, roundsAfterStep } from './sure-leaders.ts';

export interface Sending {
  readonly to: NodeId;
  readonly message: ServerMessage;
}

/** A step of a server, for observers. It may refer to live objects. */
export interface ObservedStep {
  readonly server: SearchedServer;
  /** Null: the server starts. */
  readonly event: ServerEvent | Timeout | null;
  /** The messages that left the server, also those that had waited for a write. */
  readonly sent: readonly Sending[];
  readonly effects: RunEffects;
}

/** What all runs of a search share. */
export interface RunContext {
  readonly core: ServerCore;
  readonly effects: RunEffects;
  readonly observer?: {
    /** Called after every step of the core. */
    stepped(run: Run, step: ObservedStep): void;
    crashed(run: Run, server: SearchedServer): void;
  };
}

/** Limits the iterations of `#settle`, because a server with an edited spec may generate work forever. */
const MAX_ROUNDS = 20;

export class Run {
  readonly settings: ClusterSettings;
  readonly context: RunContext;
  readonly servers: SearchedServer[] = [];
  /** Messages in flight, the oldest first. */
  readonly messages: Sending[] = [];
  /**
   * Messages that are set aside until a `late` action. The array is shared between runs, and never modified.
   */
  delayed: readonly Sending[] = [];
  readonly harm: SafetyChecker;
  lastAction: TakenActions | null = null;
  /** A bit mask of the servers that have crashed. Connections to them were lost. */
  crashed = 0;
  #nowMs = 1000;
  #token = 0;

  private constructor(settings: ClusterSettings, context: RunContext, harm: SafetyChecker) {
    this.settings = settings;
    this.context = context;
    this.harm = harm;
  }

  /** Starts all servers with empty disks. */
  static start(settings: ClusterSettings, context: RunContext): Run {
    const run = new Run(settings, context, new SafetyChecker());
    for (let index = 0; index < settings.size; index += 1) {
      const disk = new SearchedDisk();
      run.servers.push(run.#boot(index, disk));
      run.#settle(run.servers[index] as SearchedServer, 0);
    }
    return run;
  }

  /** Forks the run, optionally with another core. This run is not modified. */
  copy(context = this.context): Run {
    const copy = new Run(this.settings, context, this.harm.copy());
    for (const server of this.servers) copy.servers.push(server);
    for (const sending of this.messages) copy.messages.push(sending);
    copy.delayed = this.delayed;
    copy.lastAction = this.lastAction;
    copy.crashed = this.crashed;
    copy.#nowMs = this.#nowMs;
    copy.#token = this.#token;
    return copy;
  }

  /**
   * Performs the action, and appends it to the run. Returns false, and appends nothing, if it is not possible
   * now: for example, its timer is not running or its message is not in flight.
   */
  take(action: Action): boolean {
    const before = this.lastAction;
    this.lastAction = { action, before };
    if (this.#perform(action)) return true;
    this.lastAction = before;
    return false;
  }

  /** The real time, without clock drift. */
  get nowMs(): number {
    return this.#nowMs;
  }

  clockOf({ live }: SearchedServer): number {
    return Math.round(this.#nowMs * this.#rateOf(live) * 1000) / 1000;
  }

  send(to: NodeId, message: ServerMessage): void {
    if (indexOfServer(to) < this.settings.size) this.messages.push({ to, message });
  }

  fail({ live }: SearchedServer, seen: string): void {
    this.harm.report('halt', live.id, seen);
  }

  replaceEntries({ live }: SearchedServer, from: LogEntry): void {
    this.harm.judgeReplaced(live, from);
  }

  #rateOf = ({ id }: Server) => this.settings.clockRates[indexOfServer(id)] ?? 1;

  #perform(action: Action): boolean {
    if (!('server' in action)) return this.#performGlobal(action);
    const message = action.kind === 'arrival' ? this.#receive(action) : null;
    if (action.kind === 'arrival' && message === null) return false;
    if (action.kind === 'arrival' && action.isDelayed === true && action.isRepeated !== true) return true;
    const server = this.#own(action.server);
    switch (action.kind) {
      case 'arrival':
        this.#step(server, message);
        break;
      case 'event':
        this.#step(server, this.#withToken(server, action.event));
        break;
      case 'timer':
        if ((server.timers[action.timer] as number) < 0) return false;
        this.#expire(server, action.timer);
        break;
      case 'crash':
        this.#crash(action);
        break;
      case 'fullDisk':
        if (server.disk.isFull) return false;
        server.disk.isFull = true;
        this.#step(server, { type: 'DiskFilled' });
        break;
      case 'freeDisk':
        if (!server.disk.isFull) return false;
        server.disk.isFull = false;
        this.#write(server);
        this.#step(server, { type: 'DiskFreed' });
        break;
      case 'slow':
        server.slowParts = action.parts;
        break;
      case 'work':
        server.slowParts = action.slowness ?? 0;
        // One write completes, even if the disk stays slow.
        if (server.disk.underWay > 0) this.#write(server);
        break;
    }
    this.#settle(this.servers[action.server] as SearchedServer, action.slowness ?? 0);
    return true;
  }

  /** Performs an action that affects the network or the time rather than one server. */
  #performGlobal(action: Exclude<Action, ServerAction>): boolean {
    if (action.kind === 'time') this.#nowMs += action.ms;
    if (action.kind === 'loss') this.messages.length = 0;
    if (action.kind !== 'late') return true;
    const [oldest, ...rest] = this.delayed;
    if (oldest === undefined) return false;
    this.delayed = rest;
    this.messages.unshift(oldest);
    return true;
  }

  /** Takes the `nth` message of this type on the link, or else the oldest one. Null if there is none. */
  #receive({
    server,
    from,
    type,
    nth,
    isRepeated,
    isDelayed,
  }: Extract<Action, { kind: 'arrival' }>): ServerMessage | null {
    const receiver = nameOfServer(server);
    let rest = nth;
    let found = -1;
    for (const [index, { to, message }] of this.messages.entries()) {
      if (to !== receiver || message.from !== from || message.type !== type) continue;
      if (found < 0 || rest === 0) found = index;
      if (rest === 0) break;
      rest -= 1;
    }
    const sending = this.messages[found];
    if (sending === undefined) return null;
    if (isRepeated !== true || isDelayed === true) this.messages.splice(found, 1);
    if (isDelayed === true) this.delayed = [...this.delayed, sending];
    return sending.message;
  }

  #own(index: number): SearchedServer {
    const server = this.servers[index] as SearchedServer;
    if (server.owner === this) {
      server.kind = 0;
      return server;
    }
    const copy = server.copyFor(this);
    this.servers[index] = copy;
    return copy;
  }

  #boot(index: number, disk: SearchedDisk): SearchedServer {
    const { limits } = this.settings;
    const configuration = firstConfiguration(this.settings, index);
    const id = nameOfServer(index);
    const { currentTerm, votedFor, snapshot, log } = disk.contents;
    const state = bootServerState({ id, configuration, ...limits, currentTerm, votedFor, snapshot, log });
    const timers = serverTimers.map(() => -1);
    const server = new SearchedServer(this, { live: state as Server, disk, timers });
    server.machineIndex = snapshot?.lastIncludedIndex ?? 0;
    this.#step(server, null);
    if (disk.isFull) this.#step(server, { type: 'DiskFilled' });
    return server;
  }

  /** Runs one step of the core and checks safety. */
  #step(
    server: SearchedServer,
    event: ServerEvent | Timeout | null,
    sentBefore = this.messages.length,
  ): void {
    const { core, effects, observer } = this.context;
    const { live } = server;
    const { role = '', currentTerm, commitIndex } = live;
    effects.begin(this, server);
    try {
      if (event === null) server.live = core.start(live, effects as StepEffects);
      else core.step(live, event, effects as StepEffects);
    } catch (cause) {
      this.fail(server, `The core threw: ${cause instanceof Error ? cause.message : String(cause)}`);
    }
    const before = { role: role as Server['role'], currentTerm, commitIndex };
    this.harm.judge(server.live, before);
    for (const entry of effects.applied) {
      this.harm.judgeApplied(live, entry, server.machineIndex);
      server.machineIndex = entry.index;
    }
    for (const answer of effects.answers) this.#checkResponse(server, answer);
    this.#checkLeases(server, event, hasWon(server.live, before));
    if (observer !== undefined)
      observer.stepped(this, { server, event, sent: this.messages.slice(sentBefore), effects });
  }

  #checkResponse(server: SearchedServer, answer: Answer): void {
    this.harm.judgeAnswer(server.live, answer);
    const { token, count } = answer;
    if (server.openRequests.length > 0)
      server.openRequests = server.openRequests.filter((open) => open < token || open >= token + count);
  }

  /** A leader's lease must not be valid once another server leads a later term. */
  #checkLeases(server: SearchedServer, event: ServerEvent | Timeout | null, isNew: boolean): void {
    const { live } = server;
    if (this.settings.limits.leaseLimits !== null) {
      const beganMs = event?.type === 'HeartbeatRequested' ? event.atMs : undefined;
      server.rounds = roundsAfterStep(server, beganMs);
    }
    if (!leads(live) || (!isNew && live.currentTerm === this.harm.ledTerm)) return;
    for (const other of isNew ? this.servers : [server]) {
      if (!leads(other.live) || other.live.currentTerm === this.harm.ledTerm) continue;
      if (isSureToLead(other, this.clockOf(other)))
        this.harm.report(
          'lease',
          other.live.id,
          `It is sure to lead term ${other.live.currentTerm}, but another server leads term ${this.harm.ledTerm}.`,
        );
    }
  }

  /**
   * Assigns a token to a request, and registers it with the safety checker. With leases, also adds the
   * server's time to reads and heartbeat requests.
   */
  #withToken(server: SearchedServer, event: ServerEvent): ServerEvent {
    const hasTime = event.type === 'ClientRead' || event.type === 'HeartbeatRequested';
    const time = hasTime && this.settings.limits.leaseLimits ? { atMs: this.clockOf(server) } : {};
    if (!('token' in event)) return hasTime ? { ...event, ...time } : event;
    const isProposal = event.type === 'ClientProposal';
    const token = this.#token + 1 + (isProposal ? FIRST_PROPOSAL : 0);
    const count = isProposal ? event.commands.length : 1;
    this.#token += count;
    if (isProposal) this.harm.propose(token, event.commands);
    if (event.type === 'ClientRead') this.harm.beginRead(token);
    if (event.type === 'ReconfigurationRequested') this.harm.requestChange(token, event.changes);
    for (let index = 0; index < count; index += 1)
      server.openRequests = [...server.openRequests, token + index];
    return { ...event, ...time, token } as ServerEvent;
  }

  /**
   * Fires a timer. With leases, time first advances until the timer is due. Without them, no rule depends on
   * time.
   */
  #expire(server: SearchedServer, timer: number): void {
    const dueMs = (server.timers[timer] as number) + (timerLengthsMs[timer] as number);
    if (this.settings.limits.leaseLimits)
      this.#nowMs = Math.max(this.#nowMs, dueMs / this.#rateOf(server.live) + 0.001);
    server.timers[timer] = -1;
    this.#step(server, { type: 'Timeout', timer: serverTimers[timer] as TimerName });
  }

  #crash({ server: place, keptCount, keepsSnapshot }: Extract<Action, { kind: 'crash' }>): void {
    const server = this.servers[place] as SearchedServer;
    const refusal = server.disk.crash(keptCount, keepsSnapshot);
    if (refusal !== null) this.fail(server, refusal);
    this.context.observer?.crashed(this, server);
    this.crashed |= 1 << place;
    this.servers[place] = this.#boot(place, server.disk);
  }

  /** Completes the server's pending work, except in slow components. */
  #settle(server: SearchedServer, actionSlowness: number): void {
    const slowness = actionSlowness | server.slowParts;
    for (let round = 0; round < MAX_ROUNDS && this.harm.violation === null; round += 1) {
      const { live, disk } = server;
      const isSlow = (slowness & slowDisk) !== 0;
      // Snapshots are written independently of the log, and may complete first.
      if (isSlow) disk.beginWrite();
      if ((slowness & slowMachine) === 0 && server.isApplying)
        this.#step(server, { type: 'EntriesApplied', index: live.applyingIndex });
      else if (!isSlow && disk.hasWork) this.#write(server);
      else if (disk.snapshot?.isWhole === true && (slowness & slowSnapshot) === 0) this.#endSnapshot(server);
      else return;
    }
  }

  #write(server: SearchedServer): void {
    const sentBefore = this.messages.length;
    server.disk.beginWrite();
    const saved = server.disk.endWrite((to, message) => this.send(to, message));
    if (typeof saved === 'string') this.fail(server, saved);
    else this.#step(server, saved, sentBefore);
  }

  #endSnapshot(server: SearchedServer): void {
    const { disk } = server;
    const { mark } = disk.snapshot as NonNullable<typeof disk.snapshot>;
    if (disk.isFull) {
      disk.snapshot = null;
      return this.#step(server, { type: 'SnapshotFailed', lastIncludedIndex: mark.lastIncludedIndex });
    }
    disk.writeSnapshot();
    this.#step(server, { type: 'SnapshotSaved', snapshot: mark });
  }
}

/** The configuration that a server is started with. */
function firstConfiguration(settings: ClusterSettings, index: number): Configuration {
  const { size, voters, hasLearners, learnersBecomeVoters } = settings;
  const servers = Array.from({ length: size }, (_, other) => nameOfServer(other));
  const first = simpleConfiguration(index < voters || hasLearners ? servers.slice(0, voters) : []);
  const kind = learnersBecomeVoters ? 'addFutureVoter' : 'addLearner';
  const learners = servers.slice(voters).map((id): MemberChange => ({ kind, id, address: '' }));
  return (hasLearners && changedConfiguration(first, learners)) || first;
}
