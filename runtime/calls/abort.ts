/** Lets an AbortSignal end a call of a map, typed machine, lock or table, on any kind of process. */

import { type Outcome, RaftError } from '../base/errors.ts';
import { invalidArgument, refuseExtraArguments, validateOptions } from '../base/option-checks.ts';
import { validateSignal } from '../raft/leadership/job-arguments.ts';

export interface CallOptions {
  /** Makes the call reject with AbortError at once. */
  readonly signal?: AbortSignal | undefined;
}

/** The caller's signal was aborted. `cause` is its reason, and `outcome` says whether a retry is safe. */
export class AbortError extends RaftError {
  override readonly name = 'AbortError';
  constructor(cause: unknown, outcome: Outcome) {
    const advice =
      outcome === 'refused'
        ? 'Nothing was changed.'
        : 'It may still take effect, so retry only if it is idempotent.';
    super(`The call was aborted by its signal. ${advice}`, { cause, outcome });
  }
}

/**
 * Unwinds the work of an aborted call, whose caller already has its error. It is no RaftError, so that
 * nothing retries it, or takes it for an outage that concerns other calls.
 */
const unwinding = new Error('The call was aborted.');

/** The abort state of one call, which is passed along with each of its requests. */
export class Abort {
  aborted = false;
  /** How many commands have been sent for the call. */
  commandCount = 0;
  /** Called on the abort. Each releases what a request holds. */
  readonly listeners: (() => void)[] = [];
  /** The caller's signal, or else this object. Calls with the same source are aborted together. */
  readonly source: object;

  constructor(signal?: AbortSignal) {
    this.source = signal ?? this;
  }

  /**
   * Returns an Abort for one request that carries several calls, and is aborted when they all are. Call `end`
   * when it has settled, with the number of the first calls on which it may have had an effect.
   */
  static sharedBy(calls: readonly (Abort | undefined)[]): { abort: Abort; end(count: number): void } {
    const abort = new Abort();
    const sources = new Set(calls.map((call) => call?.source));
    let carried = calls;
    const end = (count: number) => {
      for (const call of carried.slice(0, count)) if (call) call.commandCount += abort.commandCount;
      carried = [];
    };
    for (const call of calls)
      call?.listeners.push(() => {
        if (carried.length === 0) return;
        sources.delete(call.source);
        if (sources.size > 0) {
          // The request goes on for the others.
          call.commandCount += 1;
          return;
        }
        // First, because a request that has not left the process is withdrawn, and then does not count.
        abort.abort();
        end(calls.length);
      });
    return { abort, end };
  }

  abort(): void {
    if (this.aborted) return;
    this.aborted = true;
    for (const listener of this.listeners) listener();
  }

  /** Calls `reject` with the error that unwinds the call: after the abort, or now if that has passed. */
  whenAborted(reject: (error: Error) => void): void {
    if (this.aborted) reject(unwinding);
    else this.listeners.push(() => reject(unwinding));
  }

  /** Settles like `request`, but rejects once the call is aborted, and then sends nothing more. */
  send<Result>(kind: 'command' | 'query', request: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.whenAborted(reject);
      if (this.aborted) return;
      if (kind === 'command') this.commandCount += 1;
      request().then(resolve, reject);
    });
  }
}

/** Sends one command for several calls, which outlasts the abort of some. */
export function sendFor<Result>(
  calls: readonly { readonly abort: Abort | undefined }[],
  send: (abort?: Abort) => Promise<Result>,
): Promise<Result> {
  // A single call keeps its own source, by which a window batches it with others.
  if (calls.length === 1 || calls.every(({ abort }) => abort === undefined)) return send(calls[0]?.abort);
  const { abort, end } = Abort.sharedBy(calls.map((call) => call.abort));
  return send(abort).finally(() => end(calls.length));
}

/** Returns the signal, or throws InvalidOptionsError. Ignores an index, as from `keys.map(method)`. */
export function signalIn(call: string, options: CallOptions | undefined): AbortSignal | undefined {
  if (options == null || typeof options === 'number') return undefined;
  if ('aborted' in Object(options))
    throw invalidArgument(`Cannot run ${call} with a bare signal. Pass { signal }.`);
  validateOptions<CallOptions>(call, options, { signal: 'any' });
  validateSignal(call, options.signal);
  return options.signal ?? undefined;
}

/**
 * Rejects a number in the place of options, because it may be meant as a TTL. Use it for methods that are not
 * array callbacks, so that the number cannot be an index.
 */
export function refuseNumber(call: string, options: unknown): void {
  if (typeof options === 'number') refuseExtraArguments(call, [options]);
}

/** Settles like `run`, unless the signal is aborted first. Without a signal, `run` gets no Abort. */
export function abortable<Result>(
  call: string,
  options: CallOptions | undefined,
  run: (abort?: Abort) => Promise<Result>,
): Promise<Result> {
  const signal = signalIn(call, options);
  if (signal === undefined) return run();
  if (signal.aborted) return Promise.reject(new AbortError(signal.reason, 'refused'));
  return new Promise((resolve, reject) => {
    const abort = new Abort(signal);
    const running = run(abort);
    const stopListening = onAbort(signal, (errors) => {
      // A call that waits in a queue is dropped, and `running` never settles.
      stopListening();
      abort.abort();
      const outcome = abort.commandCount > 0 ? 'unknown' : 'refused';
      errors[outcome] ??= new AbortError(signal.reason, outcome);
      reject(errors[outcome]);
    });
    running.finally(stopListening).then(resolve, reject);
  });
}

/** Rejects a call. A signal's calls share `errors`, because a stack trace costs more than a call. */
type Listener = (errors: Partial<Record<Outcome, AbortError>>) => void;

const listenersBySignal = new WeakMap<AbortSignal, { all: Set<Listener>; callAll: () => void }>();

/**
 * Calls `listener` on the abort, and returns a function that removes it. All calls share one listener of the
 * signal, because Node warns of a leak at the eleventh, and searches them all to add another.
 */
export function onAbort(signal: AbortSignal | undefined, listener: Listener): () => void {
  if (signal == null) return () => {};
  const errors = {};
  const { all = new Set<Listener>(), callAll = () => all.forEach((each) => void each(errors)) } =
    listenersBySignal.get(signal) ?? {};
  listenersBySignal.set(signal, { all, callAll });
  signal.addEventListener('abort', callAll);
  all.add(listener);
  return () => {
    all.delete(listener);
    if (all.size === 0) signal.removeEventListener('abort', callAll);
  };
}
