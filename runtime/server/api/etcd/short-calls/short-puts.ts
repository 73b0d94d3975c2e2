/** Puts of a key and a value, without options. */
import { callerPrefix } from '../../../../store/auth/caller.ts';
import { PutEncoder } from '../../../../store/plain-put.ts';
import { USER } from '../auth/method-rules.ts';
import { type BackendClient, lacksUser } from '../backend-client.ts';
import type { ProposalCallbacks } from '../callback-proposals.ts';
import { onlyPutIn } from './request-fields.ts';
import { PutMessage } from './response-messages.ts';
import type { ShortCall } from './short-call.ts';

export class ShortPuts {
  readonly #backend: BackendClient;
  readonly #encoder = new PutEncoder();
  /** Puts whose clients have no response yet. */
  #ended: ShortPut[] = [];

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** A {@link ShortMethod} for Put. */
  begin(body: Buffer, start: number, call: ShortCall): boolean {
    const put = onlyPutIn(body, start);
    if (put === undefined || !this.#backend.accepts(body.length)) return false;
    const { gate } = this.#backend;
    const client = gate.auth.isEnabled ? call.client : undefined;
    // The general method confirms a refusal first.
    if (client !== undefined && gate.refusalOf(client, USER, undefined) !== undefined) return false;
    const caller = client?.caller;
    const command = this.#encoder.encode(put, caller && callerPrefix(caller));
    this.#backend.proposePut(command, new ShortPut(call, this.#onEnd));
    return true;
  }

  /** The node answers in the middle of its work, which an error here must not disturb. */
  readonly #onEnd = (put: ShortPut): void => {
    if (this.#ended.length === 0) queueMicrotask(this.#respond);
    this.#ended.push(put);
  };

  readonly #respond = (): void => {
    const ended = this.#ended;
    this.#ended = [];
    for (const put of ended) this.#respondTo(put);
  };

  #respondTo({ call, answer, error }: ShortPut): void {
    try {
      if (answer === undefined) throw this.#backend.proposalError(error);
      // The general method finds out who calls, if authentication has been enabled meanwhile.
      if (lacksUser(answer)) return call.handOver();
      const revision = this.#backend.revisionIn(answer);
      call.respond(new PutMessage(this.#backend.headerWriter(), revision));
    } catch (thrown) {
      call.fail(thrown);
    }
  }
}

class ShortPut implements ProposalCallbacks {
  readonly call: ShortCall;
  readonly #onEnd: (put: ShortPut) => void;
  /** Undefined if the proposal has failed. */
  answer: Uint8Array | undefined;
  error: unknown;

  constructor(call: ShortCall, onEnd: (put: ShortPut) => void) {
    this.call = call;
    this.#onEnd = onEnd;
  }

  get signal(): ShortCall {
    return this.call;
  }

  done(answer: Uint8Array): void {
    this.answer = answer;
    this.#onEnd(this);
  }

  failed(error: unknown): void {
    this.error = error;
    this.#onEnd(this);
  }
}
