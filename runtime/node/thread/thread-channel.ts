/**
 * Calls between two threads, in both directions. All calls and answers of one turn of the event loop travel
 * in one message.
 */

import { isBytes } from '../../raft/value-kinds.ts';
import { errorToSend, receivedError, type SentError } from './sent-errors.ts';

/** The functions that one thread offers to the other one. Each has at most one argument. */
type Functions<Names> = { readonly [Name in keyof Names]: (argument: never) => unknown };
export type Argument<Call> = Call extends (...given: infer Given) => unknown ? Given[0] : never;
export type Answer<Call> = Call extends (...given: never[]) => infer Result ? Awaited<Result> : never;

/** A MessagePort, or a Worker. */
export interface ThreadPort {
  postMessage(message: unknown, transferred: readonly ArrayBuffer[]): void;
  on(event: 'message', listener: (message: Message) => void): unknown;
}

/** The number of a call that gets no answer. */
const UNANSWERED = 0;

/** The name of packed answers. */
const ANSWER = '';

type SentCall = readonly [call: number, name: string, argument: unknown];
type SentAnswer = readonly [call: number, value: unknown];
type SentFailure = readonly [call: number, error: SentError];

interface Message {
  /** The calls and answers that consist of bytes. */
  readonly packed: PackedBytes | null;
  readonly calls: readonly SentCall[];
  readonly answers: readonly SentAnswer[];
  readonly failures: readonly SentFailure[];
}

export interface OpenCall {
  readonly name: string;
  readonly resolve: (value: never) => void;
  readonly reject: (error: unknown) => void;
}

export class ThreadChannel<Remote extends Functions<Remote>> {
  readonly #port: ThreadPort;
  readonly #own: object;
  readonly #open = new Map<number, OpenCall>();
  readonly #packer = new BytePacker();
  #callCount = UNANSWERED;
  #calls: SentCall[] = [];
  #answers: SentAnswer[] = [];
  #failures: SentFailure[] = [];
  #flushIsPlanned = false;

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
  ): Promise<Answer<Remote[Name]>> {
    return new Promise((resolve, reject) => {
      this.#callCount += 1;
      this.#open.set(this.#callCount, { name, resolve, reject });
      if (isBytes(argument)) this.#packer.add(this.#callCount, name, argument);
      else this.#calls.push([this.#callCount, name, argument]);
      this.#planFlush();
    });
  }

  /** Calls the function at once, not at the end of this turn, and ignores its answer. */
  notify<Name extends keyof Remote & string>(name: Name, argument: Argument<Remote[Name]>): void {
    this.#calls.push([UNANSWERED, name, argument]);
    this.#flush();
  }

  /** The other thread has ended. Returns the open calls, which the caller must settle. */
  end(): readonly OpenCall[] {
    const open = [...this.#open.values()];
    this.#open.clear();
    return open;
  }

  #planFlush(): void {
    if (this.#flushIsPlanned) return;
    this.#flushIsPlanned = true;
    setImmediate(() => {
      this.#flushIsPlanned = false;
      this.#flush();
    });
  }

  #flush(): void {
    const packed = this.#packer.take();
    const message: Message = {
      packed,
      calls: this.#calls,
      answers: this.#answers,
      failures: this.#failures,
    };
    if (packed === null && message.calls.length + message.answers.length + message.failures.length === 0)
      return;
    this.#calls = [];
    this.#answers = [];
    this.#failures = [];
    this.#port.postMessage(message, buffersOf(packed));
  }

  #receive({ packed, calls, answers, failures }: Message): void {
    if (packed !== null)
      unpackBytes(packed, (call, name, bytes) => {
        if (name === ANSWER) this.#close(call)?.resolve(withOwnBuffer(bytes) as never);
        else void this.#carryOut(call, name, bytes);
      });
    for (const [call, name, argument] of calls) void this.#carryOut(call, name, argument);
    for (const [call, value] of answers) this.#close(call)?.resolve(value as never);
    for (const [call, error] of failures) this.#close(call)?.reject(receivedError(error));
  }

  #close(call: number): OpenCall | undefined {
    const open = this.#open.get(call);
    this.#open.delete(call);
    return open;
  }

  async #carryOut(call: number, name: string, argument: unknown): Promise<void> {
    try {
      const value = await Reflect.get(this.#own, name)(argument);
      if (isBytes(value)) this.#packer.add(call, ANSWER, value);
      else if (call !== UNANSWERED) this.#answers.push([call, value]);
    } catch (error) {
      if (call === UNANSWERED) throw error;
      this.#failures.push([call, errorToSend(error)]);
    }
    this.#planFlush();
  }
}

/** A caller that keeps its answer, or transfers the buffer, must not affect the others. */
function withOwnBuffer(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}

/** The calls and answers of one message that consist of bytes. Many small ones travel as two typed arrays. */
interface PackedBytes {
  /** Three numbers for each item: its call, the position of its name in `names`, and its size. */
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

  /** Copies the items, and forgets them. Null if there are none. */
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

/** Calls `take` with each item, in their order. The payloads share one buffer. */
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

/** Both arrays move to the other thread without a copy. */
function buffersOf(packed: PackedBytes | null): readonly ArrayBuffer[] {
  return packed === null ? [] : [packed.items.buffer as ArrayBuffer, packed.bytes.buffer as ArrayBuffer];
}
