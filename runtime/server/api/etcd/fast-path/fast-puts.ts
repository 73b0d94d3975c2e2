/** The fast path for puts without options. */
import { callerPrefix } from '../../../../store/auth/caller.ts';
import { PutEncoder } from '../../../../store/plain-put.ts';
import type { ProposalCallbacks } from '../../../backend/callback-proposals.ts';
import { USER } from '../auth/method-rules.ts';
import { type BackendClient, isMissingCaller } from '../backend-client.ts';
import type { FastCall } from './fast-call.ts';
import { onlyPutIn } from './request-fields.ts';
import { SingleKeyMessage } from './response-messages.ts';

export class FastPuts {
  readonly #backend: BackendClient;
  readonly #encoder = new PutEncoder();
  /** Finished puts whose responses have not been sent yet. */
  #ended: FastPut[] = [];

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** A {@link FastMethod} for Put. */
  begin(body: Buffer, start: number, call: FastCall): boolean {
    const put = onlyPutIn(body, start);
    if (put === undefined || !this.#backend.accepts(body.length)) return false;
    const { gate } = this.#backend;
    const client = gate.auth.isEnabled ? call.client : undefined;
    // The rejection may be due to stale auth state. The general method runs ReadIndex before it rejects.
    if (client !== undefined && gate.authorize(client, USER, undefined) !== undefined) return false;
    const caller = client?.caller;
    const command = this.#encoder.encode(put, caller && callerPrefix(caller));
    this.#backend.proposePut(command, new FastPut(call, this.#onEnd));
    return true;
  }

  /**
   * Queues the response instead of sending it. The node calls this in the middle of a step, and an exception
   * from sending must not interrupt that step.
   */
  readonly #onEnd = (put: FastPut): void => {
    if (this.#ended.length === 0) queueMicrotask(this.#respond);
    this.#ended.push(put);
  };

  readonly #respond = (): void => {
    const ended = this.#ended;
    this.#ended = [];
    for (const put of ended) this.#respondTo(put);
  };

  #respondTo({ call, answer, error }: FastPut): void {
    try {
      if (answer === undefined) throw this.#backend.proposalError(error);
      // Authentication was enabled while the put was in flight. The general method retries with the caller.
      if (isMissingCaller(answer)) return call.handOver();
      const revision = this.#backend.revisionIn(answer);
      call.respond(new SingleKeyMessage(this.#backend.headerWriter(), revision));
    } catch (thrown) {
      call.fail(thrown);
    }
  }
}

class FastPut implements ProposalCallbacks {
  readonly call: FastCall;
  readonly #onEnd: (put: FastPut) => void;
  /** Undefined if the proposal has failed. */
  answer: Uint8Array | undefined;
  error: unknown;

  constructor(call: FastCall, onEnd: (put: FastPut) => void) {
    this.call = call;
    this.#onEnd = onEnd;
  }

  get signal(): FastCall {
    return this.call;
  }

  done(result: Uint8Array): void {
    this.answer = result;
    this.#onEnd(this);
  }

  failed(error: unknown): void {
    this.error = error;
    this.#onEnd(this);
  }
}
