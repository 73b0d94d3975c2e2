/** Streams the trace of a running server to any number of clients. */

import type { Server, StepEffects, Timeout } from '../../../generated/server/role.ts';
import type { LogEntry, ServerEvent, ServerState } from '../../../generated/vocabulary.ts';
import { atLeast, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { generatedCore, type ServerCore } from '../../raft/server-core.ts';
import { commandOf } from '../../raft/trace/trace-lines.ts';
import {
  type JoinedIncarnation,
  type TraceOutput,
  TracingCore,
  type TracingOptions,
} from '../../raft/trace/tracing-core.ts';
import { withOmittedEntries } from './omitted-entries.ts';
import { tracingDependencies } from './open-trace.ts';
import { type StreamSink, TraceStream } from './trace-stream.ts';

export interface WatchOptions {
  /** The running timers, from `status()` of the node. */
  readonly timers: readonly string[];
  /** How many of the most recent log entries to send at the start of the stream. */
  readonly entries: number;
}

const watchOptions: TypesOf<WatchOptions> = { timers: 'list', entries: atLeast(0) };

export class LiveTrace {
  readonly #core: WatchedCore;
  /** For each client, the function that ends its stream. */
  readonly #stops = new Set<() => void>();

  /**
   * `core` is used instead of the generated core. Pass the `core` from openTrace to write a trace file too.
   */
  constructor(core?: ServerCore) {
    this.#core = new WatchedCore({ ...tracingDependencies(), ...(core === undefined ? {} : { core }) });
  }

  /** Pass this as the `core` option of openNode or RaftNode. */
  get core(): ServerCore {
    return this.#core;
  }

  get isWatched(): boolean {
    return this.#stops.size > 0;
  }

  /** @internal The commands in the server's log, including those that are not applied yet. */
  get commands(): readonly Uint8Array[] {
    return this.#core.log.map(({ command }) => command);
  }

  /** @internal How many of the last `entries` log entries fit into `maxBytes`, counted from the end. */
  entriesWithin(entries: number, maxBytes: number): number {
    const { log } = this.#core;
    let count = 0;
    let bytes = 0;
    for (const entry of log.slice(Math.max(0, log.length - entries)).reverse()) {
      bytes += commandOf(entry).length;
      if (bytes > maxBytes) break;
      count += 1;
    }
    return count;
  }

  /** Writes lines until the sink is closed. A slow sink gets gaps, and delays neither the node nor others. */
  watch(sink: StreamSink, options: WatchOptions): void {
    validateOptions('watch', options, watchOptions);
    const stream = new TraceStream(sink);
    const unwatch = this.#core.watch(stream, options);
    const stop = () => {
      unwatch();
      stream.close();
      this.#stops.delete(stop);
    };
    this.#stops.add(stop);
    sink.once('close', stop);
  }

  /** Ends the streams of all clients. */
  close(): void {
    for (const stop of this.#stops) stop();
  }
}

type WatchedCoreOptions = Omit<TracingOptions, 'output'>;

/** A core that can start tracing while the server is running. It has no tracing overhead until then. */
export class WatchedCore implements ServerCore {
  readonly #options: WatchedCoreOptions;
  readonly #core: ServerCore;
  /** Executes the steps while a watcher is connected; otherwise null. */
  #tracing: TracingCore | null = null;
  #server: Server | null = null;
  #steps = 0;
  #group: string | null = null;

  constructor(options: WatchedCoreOptions) {
    this.#options = options;
    this.#core = options.core ?? generatedCore;
  }

  get log(): readonly LogEntry[] {
    return this.#server?.log ?? [];
  }

  setGroup(name: string): void {
    this.#core.setGroup?.(name);
    this.#group = name;
  }

  start(state: ServerState, effects: StepEffects): Server {
    this.#server = this.#core.start(state, effects);
    this.#steps = 1;
    return this.#server;
  }

  step(server: Server, event: ServerEvent | Timeout, effects: StepEffects): void {
    this.#steps += 1;
    (this.#tracing ?? this.#core).step(server, event, effects);
  }

  /**
   * Starts tracing to one more output. Call this between two steps of a running server. Returns a function
   * that stops this trace.
   */
  watch(given: TraceOutput, joined: Omit<JoinedIncarnation, 'steps'>): () => void {
    const output = withOmittedEntries(given, this.log, joined.entries);
    if (this.#tracing === null) this.#tracing = this.#join(output, joined);
    else this.#tracing.addOutput(output, this.#server as Server, joined.entries);
    return () => {
      if (this.#tracing?.removeOutput(output) === 0) this.#tracing = null;
    };
  }

  #join(output: TraceOutput, joined: Omit<JoinedIncarnation, 'steps'>): TracingCore {
    const tracing = new TracingCore({ ...this.#options, core: this.#core, output });
    if (this.#group !== null) tracing.setGroup(this.#group);
    tracing.join(this.#server as Server, { ...joined, steps: this.#steps });
    return tracing;
  }
}
