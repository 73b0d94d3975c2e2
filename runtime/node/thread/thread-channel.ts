/**
 * Bidirectional RPC between two threads. All calls and responses of one event loop iteration are batched into
 * one message.
 */

import { isBytes } from '../../base/value-kinds.ts';
import { errorToSend, receivedError, type SentError } from '../base/sent-errors.ts';

/** The functions that one thread exposes to the other. Each takes at most one argument. */
type Functions<Names> = { readonly [Name in keyof Names]: (argument: never) => unknown };
export type Argument<Call> = Call extends (...given: infer Given) => unknown ? Given[0] : never;
export type ResultOf<Call> = Call extends (...given: never[]) => infer Result ? Awaited<Result> : never;

/** A MessagePort, or a Worker. */
export interface ThreadPort {
  postMessage(message: unknown, transferred: readonly ArrayBuffer[]): void;
  on(event: 'message', listener: (message: Message) => void): unknown;
}

/** The call id of a notification, which gets no response. */
const NOTIFICATION = 0;

/** The function name that marks a packed item as a response. */
const RESPONSE = '';

type SentCall = readonly [call: number, name: string, argument: unknown];
type SentResponse = readonly [call: number, value: unknown];
type SentFailure = readonly [call: number, error: SentError];

interface Message {
  /** The calls and responses whose payload is a byte array. */
  readonly packed: PackedBytes | null;
  readonly calls: readonly SentCall[];
  readonly responses: readonly SentResponse[];
  readonly failures: readonly SentFailure[];
}

export interface PendingCall {
  readonly name: string;
  readonly resolve: (value: never) => void;
  readonly reject: (error: unknown) => void;
}

export class ThreadChannel<Remote extends Functions<Remote>> {
  readonly #port: ThreadPort;
  readonly #own: object;
  readonly #pending = new Map<number, PendingCall>();
  readonly #packer = new BytePacker();
  #callCount = NOTIFICATION;
  #calls: SentCall[] = [];
  #responses: SentResponse[] = [];
  #failures: SentFailure[] = [];
  #isFlushScheduled = false;

  /** `own`: the functions that the other thread may call. */
  constructor(port: ThreadPort, own: object) {
    this.#port = port;
    this.#own = own;
    port.on('message', (message) => this.#receive(message));
  }

  /** Settles as the function in the other thread does. */
  call<Name extends keyof Remote & string>(
    name: Name,
    argument: Argument<Remote[Name]>,
  ): Promise<ResultOf<Remote[Name]>> {
    return new Promise((resolve, reject) => {
      this.#callCount += 1;
      this.#pending.set(this.#callCount, { name, resolve, reject });
      if (isBytes(argument)) this.#packer.add(this.#callCount, name, argument);
      else this.#calls.push([this.#callCount, name, argument]);
      this.#scheduleFlush();
    });
  }

  /** Sends a call immediately, without batching, and expects no response. */
  notify<Name extends keyof Remote & string>(name: Name, argument: Argument<Remote[Name]>): void {
    this.#calls.push([NOTIFICATION, name, argument]);
    this.#flush();
  }

  /** Call this when the other thread has exited. Returns the pending calls, which the caller must settle. */
  end(): readonly PendingCall[] {
    const open = [...this.#pending.values()];
    this.#pending.clear();
    return open;
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(() => {
      this.#isFlushScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    const packed = this.#packer.take();
    const message: Message = {
      packed,
      calls: this.#calls,
      responses: this.#responses,
      failures: this.#failures,
    };
    if (packed === null && message.calls.length + message.responses.length + message.failures.length === 0)
      return;
    this.#calls = [];
    this.#responses = [];
    this.#failures = [];
    this.#port.postMessage(message, buffersOf(packed));
  }

  #receive({ packed, calls, responses, failures }: Message): void {
    let next = 0;
    // Calls run in the order in which they were made. A notification is always the last of its message.
    const executeBefore = (end: number) => {
      for (let call = calls[next]; call && (call[0] || Number.MAX_VALUE) < end; call = calls[++next])
        void this.#execute(...call);
    };
    if (packed !== null)
      unpackBytes(packed, (call, name, bytes) => {
        if (name === RESPONSE) return this.#close(call)?.resolve(withOwnBuffer(bytes) as never);
        executeBefore(call);
        void this.#execute(call, name, bytes);
      });
    executeBefore(Number.POSITIVE_INFINITY);
    for (const [call, value] of responses) this.#close(call)?.resolve(value as never);
    for (const [call, error] of failures) this.#close(call)?.reject(receivedError(error));
  }

  #close(call: number): PendingCall | undefined {
    const open = this.#pending.get(call);
    this.#pending.delete(call);
    return open;
  }

  async #execute(call: number, name: string, argument: unknown): Promise<void> {
    try {
      const value = await Reflect.get(this.#own, name)(argument);
      if (isBytes(value)) this.#packer.add(call, RESPONSE, value);
      else if (call !== NOTIFICATION) this.#responses.push([call, value]);
    } catch (error) {
      if (call === NOTIFICATION) throw error;
      this.#failures.push([call, errorToSend(error)]);
    }
    this.#scheduleFlush();
  }
}

/**
 * Copies a response out of the message's shared buffer, because the recipient may retain or transfer the
 * underlying ArrayBuffer.
 */
function withOwnBuffer(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}

/**
 * The byte payloads of one message, packed into two typed arrays so that many small ones are cheap to send.
 */
interface PackedBytes {
  /** Three numbers per item: its call id, the index of its function in `names`, and its size. */
  readonly items: Float64Array;
  readonly names: readonly string[];
  /** The bytes of all items, one after the other. */
  readonly bytes: Uint8Array;
}

const NUMBERS = 3;

class BytePacker {
  #numbers: number[] = [];
  #names: string[] = [];
  #payloads: Uint8Array[] = [];
  #byteCount = 0;

  add(call: number, name: string, payload: Uint8Array): void {
    let position = this.#names.indexOf(name);
    if (position === -1) position = this.#names.push(name) - 1;
    this.#numbers.push(call, position, payload.byteLength);
    this.#payloads.push(payload);
    this.#byteCount += payload.byteLength;
  }

  /** Packs the items and resets the packer. Returns null if there are none. */
  take(): PackedBytes | null {
    if (this.#payloads.length === 0) return null;
    const bytes = new Uint8Array(this.#byteCount);
    let start = 0;
    for (const payload of this.#payloads) {
      bytes.set(payload, start);
      start += payload.byteLength;
    }
    const packed = { items: Float64Array.from(this.#numbers), names: this.#names, bytes };
    this.#numbers = [];
    this.#names = [];
    this.#payloads = [];
    this.#byteCount = 0;
    return packed;
  }
}

/** Calls `take` for each item, in order. The payloads share one buffer. */
function unpackBytes(
  { items, names, bytes }: PackedBytes,
  take: (call: number, name: string, payload: Uint8Array) => void,
): void {
  let start = 0;
  for (let item = 0; item < items.length; item += NUMBERS) {
    const end = start + (items[item + 2] as number);
    take(items[item] as number, names[items[item + 1] as number] as string, bytes.subarray(start, end));
    start = end;
  }
}

/** Both arrays are transferred to the other thread without copying. */
function buffersOf(packed: PackedBytes | null): readonly ArrayBuffer[] {
  return packed === null ? [] : [packed.items.buffer as ArrayBuffer, packed.bytes.buffer as ArrayBuffer];
}
