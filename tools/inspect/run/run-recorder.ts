/** Derives the history of a run from the moments of a timeline, one at a time. */

import { visibleText } from '../../../runtime/base/visible-text.ts';
import { getOrInsert } from '../../lib/cache.ts';
import type { Moment } from '../timeline/moment.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { ClientRequests } from './client-requests.ts';
import { CutOffs } from './cut-offs.ts';
import { LeaderChanges, Leaderships } from './leader-changes.ts';
import { RunClock } from './run-clock.ts';
import { ServerRecord } from './server-record.ts';
import { serverStatusAt } from './server-status.ts';
import type { RunEvent } from './what-happened.ts';
import { noteWords } from './words/notes.ts';
import { programWords } from './words/other-programs.ts';
import { raftWords } from './words/raft.ts';
import type { Step, Words } from './words/step.ts';

export class RunRecorder {
  readonly #timeline: Timeline;
  readonly servers = new Map<string, ServerRecord>();
  readonly requests = new ClientRequests();
  readonly leaderships = new Leaderships();
  readonly leaderChanges = new LeaderChanges();
  readonly cutOffs = new CutOffs();
  readonly clock = new RunClock();
  /** When any server last was leader or heard from one, before the current moment. */
  #ledMs: number | null = null;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  take(moment: Moment): RunEvent {
    this.clock.add(moment.timeMs);
    const { number, actor, note } = moment;
    const [words, importance] = this.#wordsOf(moment);
    const text = visibleText(words);
    const record = actor === null ? null : this.#recordOf(actor);
    const isRepeated = importance === 'step' && text === record?.lastNotableText;
    const weight = isRepeated ? 'routine' : importance;
    if (record !== null && weight !== 'routine') record.lastNotableText = text;
    const event = { moment: number, server: actor, text, weight };
    if (note !== null) this.#follow(event, note);
    if (moment.event?.type === 'TransferRequested' && actor !== null) this.#handOver(actor, event, moment);
    if (record !== null) this.#updateStatus(record, event);
    if (record?.heardMs === moment.timeMs) this.#ledMs = moment.timeMs;
    return event;
  }

  forgetBefore(moment: number): void {
    for (const record of this.servers.values()) record.forgetBefore(moment);
    const { requests, leaderships, leaderChanges, cutOffs, clock } = this;
    for (const tracker of [requests, leaderships, leaderChanges, cutOffs, clock])
      tracker.forgetBefore(moment);
  }

  #recordOf(server: string): ServerRecord {
    return getOrInsert(this.servers, server, () => new ServerRecord(server));
  }

  #wordsOf(moment: Moment): Words {
    if (moment.note !== null) return noteWords(moment.note, [...this.servers.keys()]);
    const step = this.#stepOf(moment);
    return step === null ? programWords(moment) : raftWords(step);
  }

  /** Records a step of a Raft server, and returns the facts that describe it. Null for any other moment. */
  #stepOf(moment: Moment): Step | null {
    const { number, actor, snapshot, facts, timeMs } = moment;
    const view = snapshot?.view ?? null;
    if (actor === null || view === null) return null;
    const record = this.#recordOf(actor);
    if (moment.event?.type === 'Booted') this.#detectCrash(record, number);
    if (moment.event?.type === 'Gap') this.requests.abandon(actor, number);
    const { heardMs, isBack } = record;
    const log = record.log.follow(this.#timeline.logAt(actor, number), view, number);
    const newlyCommitted = log.committed.filter(
      (entry) => this.#timeline.commits.momentOf(entry, number) === number,
    );
    const arrived = this.requests.arrive(actor, facts?.requests ?? [], log.appended, number);
    const completed = this.requests.respond(actor, facts?.responses ?? [], number);
    const silenceMs = heardMs === null ? null : timeMs - heardMs;
    const step: Step = {
      id: actor,
      moment,
      before: record.view,
      after: view,
      log,
      newlyCommitted,
      arrived,
      completed,
      silenceMs,
      isBack,
    };
    record.take(moment, view);
    return step;
  }

  /** A server that boots without a preceding 'down' note is taken to have been down since its last step. */
  #detectCrash(record: ServerRecord, number: number): void {
    const since = this.#timeline.lastChangeAt(record.server, number - 1) + 1;
    if (record.view === null || since === number || record.periods.at(-1)?.availability === 'down') return;
    record.markDown(since);
    this.requests.abandon(record.server, since);
    this.leaderships.follow(record.server, null, since);
  }

  #follow(event: RunEvent, note: NonNullable<Moment['note']>): void {
    const { moment, server } = event;
    if (note.kind === 'partition') {
      const { begun, ended } = this.cutOffs.follow([...this.servers.keys()], note, moment);
      for (const each of begun) this.#disruption(each, event);
      for (const each of ended) this.leaderChanges.recover(each);
    }
    if (note.kind === 'client') this.requests.follow(note, moment);
    if (server === null) return;
    if (note.kind === 'down') this.requests.abandon(server, moment);
    if (note.kind === 'down' || note.kind === 'pause') this.#disruption(server, event);
    if (note.kind === 'resume') this.leaderChanges.recover(server);
  }

  /** A leadership transfer explains the next leader change, but the leader stays in place until then. */
  #handOver(server: string, event: RunEvent, { facts }: Moment): void {
    if (this.leaderships.of(server) !== null && facts?.responses.length === 0)
      this.leaderChanges.disruption(server, event, null);
  }

  /** Records an event that may end the server's leadership. */
  #disruption(server: string, event: RunEvent): void {
    if (this.leaderships.of(server) !== null)
      this.leaderChanges.disruption(server, event, this.clock.timeAt(event.moment));
  }

  /** The leader's own trace may be missing. It then counts as leader while any other server follows it. */
  #inferLeadership(leader: string, event: RunEvent): void {
    const own = this.servers.get(leader)?.view ?? null;
    if (own !== null) return;
    const followers = [...this.servers.values()].filter(({ leaderId }) => leaderId === leader);
    const terms = followers.map(({ view }) => view?.currentTerm ?? 0);
    const term = terms.length === 0 ? null : Math.max(...terms);
    const leadership = this.leaderships.follow(leader, term, event.moment);
    if (leadership !== null) this.leaderChanges.lead(leadership, event, null, this.clock);
  }

  #updateStatus(record: ServerRecord, event: RunEvent): void {
    const { server, view } = record;
    const { moment } = event;
    // Most steps change nothing.
    const period = record.periods.at(-1);
    if (
      view !== null &&
      view === record.statusView &&
      period?.availability === 'up' &&
      event.weight === 'routine'
    )
      return;
    record.statusView = view;
    const status = serverStatusAt(this.#timeline, server, moment);
    record.updateStatus(status, event, this.clock.timeAt(moment));
    const isRunning = status.availability !== 'down';
    const before = record.leaderId;
    record.leaderId = isRunning ? (view?.leaderId ?? null) : null;
    for (const leader of [before, record.leaderId]) if (leader !== null) this.#inferLeadership(leader, event);
    // The run has no steps of this server, so only its peers can show whether it is leader.
    if (view === null) return;
    const isLeading = isRunning && status.role === 'leader';
    const old = this.leaderships.of(server);
    // Only a leader that steps down within its own term counts as disrupted. If it steps down for a newer
    // term, the cause of the change is whatever started that term's election.
    if (isRunning && !isLeading && old?.term === status.term) this.#disruption(server, event);
    const leadership = this.leaderships.follow(server, isLeading ? status.term : null, moment);
    if (leadership === null) return;
    // A winner that was down during the outage has seen only its end.
    const own = record.candidacy;
    const candidacy = own && { ...own, sinceMs: Math.min(own.sinceMs ?? Infinity, this.#ledMs ?? Infinity) };
    this.leaderChanges.lead(leadership, event, candidacy, this.clock);
  }
}
