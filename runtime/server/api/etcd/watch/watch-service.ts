/** etcd's Watch service, independent of the transport. It sends responses as fast as the client reads. */

import { Code, ConnectError } from '@connectrpc/connect';
import { backgroundClock } from '../../../../node/system/system-clock.ts';
import { MAX_TIMER_MS } from '../../../../raft/option-ranges.ts';
import type { WatchedRange } from '../../../../store/watch/change-reader.ts';
import type { Watchers } from '../../../../store/watch/watchers.ts';
import type { WatchCreateRequest, WatchRequest, WatchResponse } from '../../protocol/rpc_pb.ts';
import { READ_LOCALLY } from '../auth/method-rules.ts';
import type { BackendClient, Call } from '../backend-client.ts';
import { connectErrorOf, etcdError, isTemporary } from '../etcd-errors.ts';
import type { OpenStreams } from '../open-streams.ts';
import { pause } from '../pause.ts';
import { cancelReasonOf, type WatchBatch, type WatchFormat, type WatchResult } from './watch-result.ts';
import { CUT_OFF, FINISHED, WatchStream } from './watch-stream.ts';
import { watchOptionsOf, watchResponse } from './watch-translation.ts';
import { WorkTurns } from './work-turns.ts';

/** As in etcd. */
const DEFAULT_WATCH_PROGRESS_MS = 10 * 60 * 1000;
/** Spreads the progress notifications of different streams over this fraction of the interval. */
const PROGRESS_JITTER = 0.1;
/** Delay between attempts to reach a leader. Each attempt also waits for one. */
const RETRY_MS = 50;
/**
 * Delay before a watch stream fails because of an invalid auth token. Some clients reconnect at once with the
 * same token, and would otherwise spin.
 */
const RESUME_MS = 500;
const READ_PATIENTLY = { ...READ_LOCALLY, freshness: 'patient' } as const;

export interface WatchServiceOptions {
  readonly maxRequestBytes: number;
  /** Interval of progress notifications for idle watchers that request them. */
  readonly watchProgressMs?: number | undefined;
}

/** Without a signal, which is costly to create, the transport must end the stream itself. */
type WatchCall = Omit<Call, 'signal'> & Partial<Pick<Call, 'signal'>>;

/** Where the responses of a stream go. */
export interface WatchOutput {
  readonly format: WatchFormat;
  /** Resolves when the client is ready for more, or has gone. */
  write(chunk: Buffer): Promise<unknown>;
  /** Aborts the call in a way after which clients resume. */
  reset(): void;
}

export class WatchService {
  readonly #backend: BackendClient;
  readonly #watchers: Watchers;
  readonly #options: WatchServiceOptions;
  readonly #turns = new WorkTurns();
  /** Each with its timer for progress notifications, once a watch has asked for them. */
  readonly #streams = new Map<WatchStream, NodeJS.Timeout | undefined>();
  readonly #openStreams: OpenStreams;
  #caughtUp: Promise<void> | undefined;
  readonly #ending = new AbortController();

  constructor(backend: BackendClient, options: WatchServiceOptions, openStreams: OpenStreams) {
    this.#backend = backend;
    this.#watchers = backend.watchers;
    this.#watchers.clock ??= backgroundClock;
    this.#options = options;
    this.#openStreams = openStreams;
  }

  /**
   * Sends responses until the client disconnects, or has ended its requests and has no watch left. Requests
   * are read only as fast as the client consumes responses. Rejects with a ConnectError.
   */
  async watch(requests: AsyncIterable<WatchRequest>, call: Call, output: WatchOutput): Promise<void> {
    const stream = this.#open(call, output.format);
    const close = this.#failOnAbort(stream, call.signal);
    void this.#receive(requests, stream, call);
    await this.#sendAll(stream, call, output).catch((thrown: unknown) => {
      close();
      throwFinalError(thrown, call);
    });
  }

  /** Like {@link watch}, but yields the first response, with which the Connect library starts its stream. */
  async *watchAfterFirst(
    requests: AsyncIterable<WatchRequest>,
    call: Call,
    output: WatchOutput,
  ): AsyncGenerator<WatchResponse> {
    const stream = this.#open(call, output.format);
    const close = this.#failOnAbort(stream, call.signal);
    void this.#receive(requests, stream, call);
    try {
      // It is the response to a request, so it has no events.
      const first = await stream.next();
      yield watchResponse(first, this.#backend.header(first.revision));
      await this.#sendAll(stream, call, output);
    } catch (thrown) {
      throwFinalError(thrown, call);
    } finally {
      close();
    }
  }

  /**
   * Like {@link watch}, but passes the final error, if any, to `onEnd`. Returns a function to call when the
   * client has gone.
   */
  watchDirectly(
    requests: AsyncIterable<WatchRequest>,
    call: WatchCall,
    output: WatchOutput,
    onEnd: (error: ConnectError | undefined) => void,
  ): () => void {
    const stream = this.#open(call, output.format);
    void this.#receive(requests, stream, call);
    this.#sendAll(stream, call, output).catch((thrown: unknown) => {
      this.#close(stream);
      onEnd(finalError(thrown, call));
    });
    return () => this.#close(stream);
  }

  /** Rejects when the stream ends. */
  async #sendAll(stream: WatchStream, call: WatchCall, output: WatchOutput): Promise<never> {
    // A suspended function keeps the values of its variables. So none has the events while their chunks wait
    // for the client, or the chunks while the stream is idle.
    const send = (batch: WatchBatch) =>
      writeAll(output.format.encode(batch, this.#backend.headerWriter()), call, output);
    try {
      for (;;) await stream.nextBatch().then(send);
    } catch (thrown) {
      if (thrown === CUT_OFF) output.reset();
      throw thrown;
    }
  }

  /**
   * Watches ranges from a revision on, on behalf of another service. A watcher is canceled when the client
   * loses read permission for its range. Fails like {@link watch}.
   */
  async *follow(
    ranges: readonly WatchedRange[],
    startRevision: number,
    { signal, client }: Call,
  ): AsyncGenerator<WatchResult> {
    const stream = this.#open({ signal, client });
    for (const range of ranges)
      stream.watch({ range, startRevision, watchId: 0n, allowsFragments: false, wantsProgress: false });
    const close = this.#failOnAbort(stream, signal);
    try {
      for (;;) yield await stream.next();
    } finally {
      close();
    }
  }

  /** Returns a function that closes the stream, and stops listening. */
  #failOnAbort(stream: WatchStream, signal: AbortSignal): () => void {
    const end = () => stream.fail(connectErrorOf(signal.reason));
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
    return () => {
      signal.removeEventListener('abort', end);
      this.#close(stream);
    };
  }

  /** Ends all streams, so that their clients fail over to another server. */
  close(): void {
    this.#ending.abort(etcdError('stopped'));
    for (const stream of this.#streams.keys()) stream.fail(etcdError('stopped'));
  }

  /** Unknown requests are ignored, as in etcd. */
  async #receive(requests: AsyncIterable<WatchRequest>, stream: WatchStream, call: WatchCall): Promise<void> {
    try {
      await this.untilCaughtUp();
      for await (const { requestUnion: request } of requests) {
        if (request.case === 'createRequest') await this.#create(request.value, stream, call);
        else if (request.case === 'cancelRequest') stream.cancel(request.value.watchId);
        else if (request.case === 'progressRequest') stream.requestProgress();
        await stream.room();
      }
      stream.endRequests();
    } catch (thrown) {
      stream.fail(connectErrorOf(thrown));
    }
  }

  async #create(request: WatchCreateRequest, stream: WatchStream, call: WatchCall): Promise<void> {
    const options = watchOptionsOf(request);
    if (options === undefined) return stream.rejectCreate('raftchart: the watch has an unknown filter');
    if (options.startRevision < 0) return stream.rejectCreate(etcdError('compacted').rawMessage);
    // A start revision beyond this server's means that the client may have seen that revision on another
    // server. Some clients resume from the revision in the create response, so this server tries to catch up
    // before it sends that response.
    const isAhead = options.startRevision > this.#watchers.latest + 1;
    try {
      await this.#backend.gate.admit(call, isAhead ? READ_PATIENTLY : READ_LOCALLY, options.range);
      stream.watch(options);
      if (options.wantsProgress) this.#reportProgress(stream);
    } catch (thrown) {
      if (isTemporary(thrown) || connectErrorOf(thrown).code === Code.DataLoss) throw thrown;
      if (options.startRevision > 0 && needsNewToken(thrown, call)) {
        // npm's etcd3 resumes with its old token until another call renews it. Canceling the watch would be
        // final, so fail the stream instead.
        await pause(RESUME_MS, call.signal);
        throw thrown;
      }
      stream.rejectCreate(cancelReasonOf(connectErrorOf(thrown)));
    }
  }

  /**
   * A restarted server replays its log, and a watcher for new changes would receive those old events. So the
   * first watcher waits until a linearizable read succeeds or the server has recovered, however long it takes
   * to elect a leader. Rejects if this server stops.
   */
  untilCaughtUp(): Promise<void> {
    this.#caughtUp ??= this.#catchUp().catch((thrown: unknown) => {
      this.#caughtUp = undefined;
      throw thrown;
    });
    return this.#caughtUp;
  }

  async #catchUp(): Promise<void> {
    const { signal } = this.#ending;
    for (;;) {
      try {
        await this.#backend.ask('alarms', { kind: 'alarms' }, { signal });
        return;
      } catch (thrown) {
        if (!isTemporary(thrown)) throw thrown;
        if (this.#backend.status().hasRecovered) return;
      }
      await pause(RETRY_MS, signal);
    }
  }

  #open(call: WatchCall, format?: WatchFormat): WatchStream {
    const { client } = call;
    const { gate } = this.#backend;
    const stream = new WatchStream({
      watchers: this.#watchers,
      turns: this.#turns,
      memory: call.memory,
      fragmentBytes: this.#options.maxRequestBytes,
      sizeOf: format?.sizeOf,
      access: { basis: () => gate.basis, authorize: (range) => gate.authorize(client, READ_LOCALLY, range) },
    });
    this.#streams.set(stream, undefined);
    this.#openStreams.add(stream, call);
    if (this.#ending.signal.aborted) stream.fail(etcdError('stopped'));
    return stream;
  }

  #close(stream: WatchStream): void {
    stream.fail(FINISHED);
    clearInterval(this.#streams.get(stream));
    this.#streams.delete(stream);
    this.#openStreams.delete(stream);
  }

  #reportProgress(stream: WatchStream): void {
    if (!this.#streams.has(stream) || this.#streams.get(stream) !== undefined) return;
    const { watchProgressMs = DEFAULT_WATCH_PROGRESS_MS } = this.#options;
    const jitter = 1 + Math.random() * PROGRESS_JITTER;
    const intervalMs = Math.min(MAX_TIMER_MS, watchProgressMs * jitter);
    this.#streams.set(stream, setInterval(() => stream.reportProgress(), intervalMs).unref());
  }
}

async function writeAll(
  chunks: readonly Buffer[],
  { memory }: WatchCall,
  output: WatchOutput,
): Promise<void> {
  // The stream has charged an estimate.
  memory?.holdEvents(chunks.reduce((bytes, { length }) => bytes + length, 0));
  for (const chunk of chunks) await output.write(chunk);
}

function throwFinalError(thrown: unknown, call: WatchCall): void {
  const error = finalError(thrown, call);
  if (error !== undefined) throw error;
}

/** What the client is told about a stream that has ended with `thrown`. */
function finalError(thrown: unknown, call: WatchCall): ConnectError | undefined {
  if (thrown === FINISHED) return undefined;
  if (thrown === CUT_OFF) return new ConnectError('the response was cut off', Code.Internal);
  const error = connectErrorOf(thrown);
  // The Go client abandons its watches on Unauthenticated. On Unavailable, it reauthenticates and resumes.
  return needsNewToken(error, call) ? new ConnectError(error.rawMessage, Code.Unavailable) : error;
}

const needsNewToken = (thrown: unknown, { client }: WatchCall): boolean =>
  connectErrorOf(thrown).code === Code.Unauthenticated && client.mayRenewToken === true;
