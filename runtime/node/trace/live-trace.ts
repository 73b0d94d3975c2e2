/** Streams the trace of a running server to one client at a time. */

import type { Server, StepEffects, Timeout } from '../../../generated/server/role.ts';
import type { LogEntry, ServerEvent, ServerState } from '../../../generated/vocabulary.ts';
import { atLeast, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { generatedCore, type ServerCore } from '../../raft/server-core.ts';
import { type JoinedIncarnation, TracingCore, type TracingOptions } from '../../raft/trace/tracing-core.ts';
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
  #stop: (() => void) | null = null;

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
    return this.#stop !== null;
  }

  /** @internal The commands in the server's log, including those that are not applied yet. */
  get commands(): readonly Uint8Array[] {
    return this.#core.log.map(({ command }) => command);
  }

  /** Writes lines until the sink is closed. Ends the stream of the previous client. */
  watch(sink: StreamSink, options: WatchOptions): void {
    validateOptions('watch', options, watchOptions);
    this.close();
    const stream = new TraceStream(sink);
    const unwatch = this.#core.watch(stream, options);
    const stop = () => {
      unwatch();
      stream.close();
      if (this.#stop === stop) this.#stop = null;
    };
    this.#stop = stop;
    sink.once('close', stop);
  }

  /** Ends the stream of the current client. */
  close(): void {
    this.#stop?.();
  }
}

type WatchedCoreOptions = Omit<TracingOptions, 'output'>;

/** A core that can start tracing while the server is running. It has no tracing overhead until then. */
export class WatchedCore implements ServerCore {
  readonly #options: WatchedCoreOptions;
  readonly #core: ServerCore;
  /** Executes the steps: a tracing core while a watcher is connected, otherwise the plain core. */
  #active: ServerCore;
  #server: Server | null = null;
  #steps = 0;
  #group: string | null = null;

  constructor(options: WatchedCoreOptions) {
    this.#options = options;
    this.#core = options.core ?? generatedCore;
    this.#active = this.#core;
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
    this.#active.step(server, event, effects);
  }

  /**
   * Starts tracing, replacing any earlier watcher. Call this between two steps of a running server. Returns a
   * function that stops the trace.
   */
  watch(output: TracingOptions['output'], joined: Omit<JoinedIncarnation, 'steps'>): () => void {
    const tracing = new TracingCore({ ...this.#options, core: this.#core, output });
    if (this.#group !== null) tracing.setGroup(this.#group);
    tracing.join(this.#server as Server, { ...joined, steps: this.#steps });
    this.#active = tracing;
    return () => {
      if (this.#active === tracing) this.#active = this.#core;
    };
  }
}
