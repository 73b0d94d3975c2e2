/** Streams the trace of a running server to the hub, and reconnects after a failure. */

import { setTimeout as delay } from 'node:timers/promises';
import { type ClusterClient, reasonOf } from '../../../runtime/server/command-line/client/cluster-client.ts';
import type { ClusterNote, Inspection, TraceLine } from '../protocol/inspection.ts';
import { RaftMessages } from '../protocol/raft-messages.ts';
import { ServerTrace } from '../protocol/server-trace.ts';
import type { InspectionHub } from './inspection-hub.ts';
import type { InspectionSource } from './inspection-source.ts';
import { connectToTrace, type TraceConnection, type WatchedServer } from './trace-connection.ts';

export interface LiveServerOptions {
  readonly hub: InspectionHub;
  readonly server: WatchedServer;
  readonly nowMs: () => number;
}

/** The delay between connection attempts. */
const RETRY_MS = 250;
/** The delay before the first attempt, which tells a dead server from a lost connection. */
const FIRST_RETRY_MS = 20;
/** A running server takes a step at least with every heartbeat. */
const SILENCE_MS = 5000;

interface Stream extends TraceConnection {
  close(): void;
}

/** The first messages of a stream, held back until they have the server's whole state. */
interface Beginning {
  readonly actors: RaftMessages;
  readonly messages: Inspection[];
  readonly isRenewal: boolean;
  /** Open pages have all steps before this one. */
  readonly firstNewStep: number;
}

export class LiveServer {
  readonly endpoint: string;
  readonly client: ClusterClient | undefined;
  readonly #options: LiveServerOptions;
  readonly #source: InspectionSource;
  readonly #ending = new AbortController();
  /** The server's name, or its endpoint until the name is known. */
  #name: string;
  #ids: ReadonlyMap<string, string> = new Map();
  #trace = new ServerTrace();
  /** The actors that pages know of. */
  #actors = new RaftMessages();
  #beginning: Beginning | null = null;
  /** The next connection, which takes over once the current one has delivered the steps before it. */
  #renewal: Stream | null = null;
  #nextStep = 0;
  /** `killed`: the inspector has sent the signal, and the last steps may still arrive. */
  #state: 'new' | 'up' | 'killed' | 'disconnected' | 'down' = 'new';
  readonly #silence = setTimeout(() => this.#noticeSilence(), SILENCE_MS).unref();

  constructor(options: LiveServerOptions) {
    this.#options = options;
    this.endpoint = options.server.endpoint;
    this.client = options.server.client;
    this.#name = options.server.name ?? options.server.endpoint;
    this.#source = options.hub.open(() => void this.#renew());
    void this.#follow();
  }

  get name(): string {
    return this.#name;
  }

  get ids(): ReadonlyMap<string, string> {
    return this.#ids;
  }

  /** Reports that the inspector has killed the server, which the end of a stream alone does not show. */
  noticeKill(): void {
    if (this.#state !== 'down') this.#state = 'killed';
  }

  /** Also removes the stored messages of the server. */
  close(): void {
    this.#ending.abort();
    clearTimeout(this.#silence);
    this.#options.hub.remove(this.#source);
  }

  async #follow(): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      const beganMs = performance.now();
      try {
        let next = await this.#listen(await this.#connect(), false);
        while (next !== null) next = await this.#listen(next, true);
        this.#noticeFailure('the connection was closed');
      } catch (thrown) {
        this.#noticeFailure(reasonOf(thrown));
      }
      const waitMs = Math.max(FIRST_RETRY_MS, beganMs + RETRY_MS - performance.now());
      await delay(waitMs, undefined, { signal }).catch(() => {});
    }
  }

  async #connect(): Promise<Stream> {
    const own = new AbortController();
    const signal = AbortSignal.any([own.signal, this.#ending.signal]);
    return { ...(await connectToTrace(this.#options.server, signal)), close: () => own.abort() };
  }

  /** Opens a second connection, because each one begins with the server's whole state. */
  async #renew(): Promise<void> {
    const trace = this.#trace;
    const renewal = await this.#connect().catch(() => null);
    // If the stream has ended meanwhile, its successor has brought the state.
    if (renewal !== null && trace === this.#trace) this.#renewal = renewal;
    else renewal?.close();
    if (renewal === null) this.#source.cannotRenew();
  }

  /** Reads the stream until a renewal can take over without a gap, and returns that. Null at its end. */
  async #listen(stream: Stream, isRenewal: boolean): Promise<Stream | null> {
    this.#ids = stream.ids;
    this.#renewal?.close();
    this.#renewal = null;
    this.#trace = new ServerTrace();
    // A renewal repeats the steps that the previous stream delivered while it was being opened.
    const firstNewStep = isRenewal ? this.#nextStep : 0;
    this.#beginning = { actors: new RaftMessages(), messages: [], isRenewal, firstNewStep };
    try {
      for await (const batch of stream.batches) {
        for (const line of batch) this.#take(line);
        if (this.#beginning !== null) continue;
        this.#noticeUp();
        const renewal = this.#takeRenewal();
        if (renewal !== null) return renewal;
      }
      return null;
    } finally {
      stream.close();
    }
  }

  #takeRenewal(): Stream | null {
    const renewal = this.#renewal;
    if (renewal === null || this.#nextStep < renewal.firstStep) return null;
    this.#renewal = null;
    return renewal;
  }

  #take(line: TraceLine): void {
    if (line.kind === 'life') this.#name = line.server;
    if (line.kind === 'step') this.#nextStep = line.step + 1;
    if (line.kind === 'gap') this.#nextStep = line.step;
    const beginning = this.#beginning;
    const messages = this.#trace.take(line).flatMap((step) => (beginning?.actors ?? this.#actors).take(step));
    if (beginning === null) return this.#publish(messages);
    beginning.messages.push(...messages);
    const hasState = messages.some(({ type }) => type === '@xstate.snapshot');
    if (hasState && this.#nextStep >= beginning.firstNewStep) this.#begin(beginning);
  }

  /** Publishes the held messages. After a lost connection, it first stops the actors that have gone since. */
  #begin({ actors, messages, isRenewal }: Beginning): void {
    const present = new Set(messages.map(actorOf));
    const stops = isRenewal ? [] : this.#actors.stop(this.#options.nowMs());
    this.#publish(stops.filter((message) => !present.has(actorOf(message))));
    this.#source.begin(withoutGapNote(messages), isRenewal);
    this.#actors = actors;
    this.#beginning = null;
  }

  #noticeUp(): void {
    this.#silence.refresh();
    if (this.#state === 'up' || this.#state === 'killed') return;
    const isFirst = this.#state === 'new';
    this.#state = 'up';
    if (isFirst) return;
    this.#note({ kind: 'up', server: this.#name, text: `${this.#name} is sending its trace again.` });
  }

  /** A host that has lost power, or a paused process, does not close its connections. */
  #noticeSilence(): void {
    if (this.#state !== 'down') this.#noticeFailure(`it has been silent for ${SILENCE_MS / 1000} s`);
  }

  /** The server is down only if it was killed, or if its port refuses connections. Else it may be running. */
  #noticeFailure(reason: string): void {
    const before = this.#state;
    const cause = before === 'killed' ? 'killed' : 'refused';
    const kind = before === 'killed' || reason === 'connection refused' ? 'down' : 'disconnected';
    if (before === kind || this.#ending.signal.aborted) return;
    this.#state = kind;
    this.#note({
      kind,
      server: this.#name,
      ...(kind === 'down' ? { cause } : {}),
      ...(this.#name === this.endpoint ? { isUnnamed: true } : {}),
      ...(before === 'new' ? { wasDown: true } : {}),
      text: `${this.#name} is not sending its trace: ${reason}.`,
    });
  }

  #note(note: ClusterNote['note']): void {
    this.#publish(this.#actors.take({ type: '@raftchart.note', timeMs: this.#options.nowMs(), note }));
  }

  #publish(messages: readonly Inspection[]): void {
    for (const message of messages) this.#source.publish(message);
  }
}

const actorOf = (message: Inspection) => ('sessionId' in message ? message.sessionId : null);

/** A stream begins with a gap, which stands for all steps before the connection. They are no loss. */
const withoutGapNote = (messages: readonly Inspection[]) =>
  messages.filter((message) => message.type !== '@raftchart.note' || message.note.kind !== 'dropped');
