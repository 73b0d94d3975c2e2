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
  /** Called when the trace begins, and when it begins again after a failure. */
  readonly onUp?: (server: LiveServer) => void;
}

/** The delay between connection attempts. */
const RETRY_MS = 250;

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
  #messages = new RaftMessages();
  /** The next connection, which takes over at the end of the current one. */
  #renewal: Promise<TraceConnection | null> | null = null;
  #nextStep = 0;
  #isUp: boolean | null = null;
  /** The first messages of a new connection, held back until the server's state is complete. */
  #beginning: Inspection[] | null = null;

  constructor(options: LiveServerOptions) {
    this.#options = options;
    this.endpoint = options.server.endpoint;
    this.client = options.server.client;
    this.#name = options.server.name ?? options.server.endpoint;
    this.#source = options.hub.open(() => this.#renew());
    void this.#follow();
  }

  get name(): string {
    return this.#name;
  }

  get ids(): ReadonlyMap<string, string> {
    return this.#ids;
  }

  /** Also removes the stored messages of the server. */
  close(): void {
    this.#ending.abort();
    this.#options.hub.remove(this.#source);
  }

  async #follow(): Promise<void> {
    const { server } = this.#options;
    const { signal } = this.#ending;
    while (!signal.aborted) {
      try {
        await this.#listen(await connectToTrace(server, signal), false);
        for (let next = await this.#takeRenewal(); next !== null; next = await this.#takeRenewal())
          await this.#listen(next, true);
        this.#noticeDown('the connection was closed');
      } catch (thrown) {
        this.#noticeDown(reasonOf(thrown));
      }
      await delay(RETRY_MS, undefined, { signal }).catch(() => {});
    }
  }

  /**
   * Opens a second connection, which begins with the server's whole state. The server then closes the old
   * connection, which is read to its end before the new one takes over.
   */
  #renew(): void {
    this.#renewal = connectToTrace(this.#options.server, this.#ending.signal).catch(() => {
      this.#source.cannotRenew();
      return null;
    });
  }

  #takeRenewal(): Promise<TraceConnection | null> {
    const renewal = this.#renewal ?? Promise.resolve(null);
    this.#renewal = null;
    return renewal;
  }

  async #listen({ batches, ids }: TraceConnection, isRenewal: boolean): Promise<void> {
    this.#ids = ids;
    this.#trace = new ServerTrace();
    this.#messages = new RaftMessages();
    this.#beginning = [];
    for await (const batch of batches) for (const line of batch) this.#take(line, isRenewal);
  }

  #take(line: TraceLine, isRenewal: boolean): void {
    if (line.kind === 'life') this.#name = line.server;
    const messages = this.#trace.take(line).flatMap((step) => this.#messages.take(step));
    const isSeamless = isRenewal && line.kind !== 'step' && this.#continues(line);
    if (this.#beginning === null) for (const message of messages) this.#source.publish(message);
    else this.#begin(isRenewal && !isSeamless ? messages : withoutGapNote(messages), isSeamless);
    if (line.kind === 'step') this.#nextStep = line.step + 1;
    if (line.kind === 'gap') this.#nextStep = line.step;
  }

  /** Publishes the held messages as soon as they contain a complete state. */
  #begin(messages: readonly Inspection[], isSeamless: boolean): void {
    this.#beginning?.push(...messages);
    if (!messages.some(({ type }) => type === '@xstate.snapshot')) return;
    this.#source.begin(this.#beginning ?? [], isSeamless);
    this.#beginning = null;
    this.#noticeUp();
  }

  /** True if the previous connection has delivered every step before this line. */
  #continues(line: TraceLine): boolean {
    return line.kind === 'gap' && line.step === this.#nextStep;
  }

  #noticeUp(): void {
    if (this.#isUp === false) this.#note({ kind: 'up', server: this.#name, text: `${this.#name} is back.` });
    if (this.#isUp !== true) this.#options.onUp?.(this);
    this.#isUp = true;
  }

  #noticeDown(reason: string): void {
    if (this.#isUp === false || this.#ending.signal.aborted) return;
    const wasDown = this.#isUp === null;
    this.#isUp = false;
    this.#note({
      kind: 'down',
      server: this.#name,
      ...(this.#name === this.endpoint ? { isUnnamed: true } : {}),
      ...(wasDown ? { wasDown } : {}),
      text: `${this.#name} is not sending its trace: ${reason}.`,
    });
  }

  #note(note: ClusterNote['note']): void {
    this.#source.publish({ type: '@raftchart.note', timeMs: this.#options.nowMs(), note });
  }
}

/**
 * A stream begins with a gap, which stands for the steps before the connection. They are no loss, unless an
 * earlier connection should have delivered them.
 */
const withoutGapNote = (messages: readonly Inspection[]) =>
  messages.filter((message) => message.type !== '@raftchart.note' || message.note.kind !== 'dropped');
