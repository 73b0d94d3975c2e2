/**
 * A client with a session repeats a command until its outcome is known. The command takes effect once.
 * @thesis §6.3
 */

import { AnswerTooLargeError, RaftError, UnusableAnswerError } from '../errors.ts';
import { decodeAnswer, decodeNumber, encodeCommand, type SessionAnswer } from './envelope.ts';

/** The part of a node that a session uses. */
export interface ProposingNode {
  propose(command: Uint8Array): Promise<Uint8Array>;
}

/** The session has expired: too many other sessions have been used since. */
export class SessionExpiredError extends RaftError {
  override readonly name = 'SessionExpiredError';
  /** 'refused' if the command was sent only once: then it never takes effect. */
  constructor(outcome: 'refused' | 'unknown') {
    super(
      outcome === 'refused'
        ? 'The command was not applied: the session has expired. Open another one, then try again.'
        : 'The outcome of the command is unknown: it was repeated, and the session has expired meanwhile. Check whether it ' +
            'took effect before you try again in another session.',
      { outcome },
    );
  }
}

/** The state machine of the cluster is not a SessionMachine. */
export class NoSessionsError extends RaftError {
  override readonly name = 'NoSessionsError';
  constructor() {
    super(
      'Cannot use a session: the state machine of this cluster has none. Wrap it in SessionMachine on every server.',
      { outcome: 'refused' },
    );
  }
}

/** A command with an unknown outcome is sent this many times before its caller gets the error. */
const MAX_ATTEMPTS = 100;

/**
 * Opens a session. Rejects as `propose` of the node does. If you retry after an unknown outcome, the extra
 * session expires by itself.
 */
export async function openSession(node: ProposingNode): Promise<ClientSession> {
  const { payload } = readAnswer(await node.propose(encodeCommand({ kind: 'open' })));
  return new ClientSession(node, decodeNumber(payload));
}

export class ClientSession {
  readonly session: number;
  private readonly node: ProposingNode;
  private nextSequence = 1;
  /** The sequence numbers of calls without an answer, the lowest first. */
  private readonly open = new Set<number>();

  constructor(node: ProposingNode, session: number) {
    this.node = node;
    this.session = session;
  }

  /**
   * Proposes a command, and repeats it while its outcome is unknown. Resolves with the answer of the state
   * machine; the command has taken effect exactly once. Calls may overlap. Rejects with SessionExpiredError,
   * and with the errors of the node's `propose`: 'refused' if the command never takes effect.
   */
  async propose(payload: Uint8Array): Promise<Uint8Array> {
    const sequence = this.nextSequence;
    this.nextSequence += 1;
    this.open.add(sequence);
    try {
      return await this.repeat(sequence, payload);
    } finally {
      this.open.delete(sequence);
    }
  }

  /** Closes the session. Its open calls fail with SessionExpiredError. */
  async close(): Promise<void> {
    await this.node.propose(encodeCommand({ kind: 'close', session: this.session }));
  }

  private async repeat(sequence: number, payload: Uint8Array): Promise<Uint8Array> {
    let unknown: RaftError | null = null;
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
      try {
        return this.result(await this.node.propose(this.envelope(sequence, payload)), attempt);
      } catch (cause) {
        if (!(cause instanceof RaftError) || cause instanceof SessionExpiredError) throw cause;
        // A retry would get the same answer.
        if (cause instanceof AnswerTooLargeError || cause instanceof UnusableAnswerError) throw cause;
        // An earlier attempt may still take effect, so the outcome stays unknown after a refusal.
        if (cause.outcome !== 'unknown') throw unknown ?? cause;
        unknown = cause;
      }
    }
    throw unknown as RaftError;
  }

  private envelope(sequence: number, payload: Uint8Array): Uint8Array {
    const [oldest = sequence] = this.open;
    return encodeCommand({
      kind: 'call',
      session: this.session,
      sequence,
      acknowledged: oldest - 1,
      payload,
    });
  }

  private result(bytes: Uint8Array, attempt: number): Uint8Array {
    const { status, payload } = readAnswer(bytes);
    if (status === 'done') return payload;
    throw new SessionExpiredError(attempt === 1 ? 'refused' : 'unknown');
  }
}

function readAnswer(bytes: Uint8Array): SessionAnswer {
  let answer: SessionAnswer;
  try {
    answer = decodeAnswer(bytes);
  } catch {
    throw new NoSessionsError();
  }
  if (answer.status === 'malformed') throw new NoSessionsError();
  return answer;
}
