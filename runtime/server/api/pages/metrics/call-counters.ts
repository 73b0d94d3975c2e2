/** Counts the calls of a server by method and status, with their durations. */
import { Code } from '@connectrpc/connect';
import { Histogram } from '../../../../base/histogram.ts';
import { connectErrorOf } from '../../etcd/etcd-errors.ts';
import type { CallRequest, CallResponse } from '../../http/call.ts';

/** The same buckets as in Go's gRPC server. */
const BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const GRPC = /^application\/grpc(\+|;|$)/;
/** The type of each method that is not `unary`, as Go's gRPC server names it. */
const STREAMS = new Map([
  ['Snapshot', 'server_stream'],
  ['Observe', 'server_stream'],
  ['Watch', 'bidi_stream'],
  ['LeaseKeepAlive', 'bidi_stream'],
]);
const STATUS_NAMES = ['OK', ...Object.values(Code).filter((name) => typeof name === 'string')];

export class CountedMethod {
  readonly labels: Readonly<Record<string, string>>;
  readonly seconds = new Histogram(BOUNDS);
  /**
   * Completed calls by the name of their status code. All counters start at 0, so that Prometheus sees the
   * first failure as an increase.
   */
  readonly handled = new Map(STATUS_NAMES.map((name) => [name, 0]));
  started = 0;

  constructor(path: string) {
    const [, service = '', name = ''] = path.split('/');
    this.labels = { grpc_method: name, grpc_service: service, grpc_type: STREAMS.get(name) ?? 'unary' };
  }

  /** `status` is undefined if the client has cancelled the call or disconnected before the response. */
  end(status: unknown, beganAtMs: number): void {
    const name = status === undefined ? 'Canceled' : (STATUS_NAMES[Number(status)] ?? 'Unknown');
    this.handled.set(name, (this.handled.get(name) ?? 0) + 1);
    this.seconds.observe((performance.now() - beganAtMs) / 1000);
  }
}

export class CallCounters {
  readonly #methods = new Map<string, CountedMethod>();

  get methods(): Iterable<CountedMethod> {
    return this.#methods.values();
  }

  /** Returns the counters for a method path, creating them on first use. */
  method(path: string): CountedMethod {
    const method = this.#methods.get(path) ?? new CountedMethod(path);
    this.#methods.set(path, method);
    return method;
  }

  /** Counts the call, and its status when it ends. */
  begin(path: string, request: CallRequest, response: CallResponse): void {
    if (!GRPC.test(request.headers['content-type'] ?? '') || !('stream' in response)) return;
    const beganAtMs = performance.now();
    const method = this.method(path);
    method.started += 1;
    response.once('close', () => method.end(response.grpcStatus, beganAtMs));
  }

  /** Counts a call that did not arrive as gRPC. */
  async count<Result>(path: string, call: () => Promise<Result>): Promise<Result> {
    const beganAtMs = performance.now();
    const method = this.method(path);
    method.started += 1;
    try {
      const result = await call();
      method.end(0, beganAtMs);
      return result;
    } catch (thrown) {
      method.end(connectErrorOf(thrown).code, beganAtMs);
      throw thrown;
    }
  }
}
