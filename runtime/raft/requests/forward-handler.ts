/** Handles the requests that other servers forward to this one, each once, and sends the answers. */

import type {
  ForwardRequest,
  ForwardResponse,
  HeartbeatRequested,
  LogIndex,
  NodeId,
  ServerMessage,
} from '../../../generated/vocabulary.ts';
import { verifiedCommit } from '../../../generated/vocabulary.ts';
import { NotLeaderError, QueueFullError, RaftError, RequestTooLargeError } from '../errors.ts';
import type { Transport } from '../transport/transport.ts';
import type { ClientRequest } from './client-request.ts';
import type { OpenRequests } from './open-requests.ts';

export interface ForwardHandlerDependencies {
  readonly id: NodeId;
  readonly transport: Transport;
  readonly requests: OpenRequests;
  /** Gives requests to the core. */
  readonly enqueue: (requests: readonly ClientRequest[]) => void;
  /** The end of a turn sends the answers. */
  readonly planTurn: () => void;
  /** Gives an event to the core at once. */
  readonly handle: (event: HeartbeatRequested) => void;
}

/** The number of incarnations of other servers to remember. No message is in flight for longer. */
const MAX_INCARNATIONS = 256;

/** Larger answers would delay heartbeats on the same connection. */
const MAX_ANSWER_BYTES = 8 * 1024 * 1024;

const noPayload = new Uint8Array(0);
const noIndex = 0 as LogIndex;

type Result = Pick<ForwardResponse, 'outcome' | 'index' | 'payload'>;

export class ForwardHandler {
  readonly #dependencies: ForwardHandlerDependencies;
  /** The highest `requestId` that was received, per incarnation of a server. A lower one is a duplicate. */
  readonly #lastRequestIds = new Map<string, number>();
  /** They are sent at the end of the turn. */
  #responses: { readonly to: NodeId; readonly response: ForwardResponse }[] = [];
  /** The highest commit index that was sent to each follower. */
  readonly #sentCommits = new Map<NodeId, number>();

  constructor(dependencies: ForwardHandlerDependencies) {
    this.#dependencies = dependencies;
  }

  receive(request: ForwardRequest): void {
    if (!this.#isNew(request)) return;
    if (request.kind === 'ping')
      return this.#respond(request, { outcome: 'done', index: noIndex, payload: noPayload });
    const { requests, enqueue } = this.#dependencies;
    const failed = (error: RaftError, index = noIndex) =>
      this.#respond(request, { outcome: outcomeOf(error), index, payload: noPayload });
    const done = (payload: Uint8Array, index: LogIndex) => {
      if (payload.byteLength <= MAX_ANSWER_BYTES) this.#respond(request, { outcome: 'done', index, payload });
      else this.#respond(request, { outcome: 'answerTooLarge', index, payload: noPayload });
    };
    const admitted = requests.admit(request.kind, request.payload, false, { done, failed });
    if (admitted instanceof RaftError) failed(admitted);
    else enqueue([admitted]);
  }

  /** The core has sent a message, which may contain the commit index. */
  noticeSend(to: NodeId, message: ServerMessage): void {
    if (message.type !== 'AppendEntriesRequest') return;
    const sentCommit = verifiedCommit(message);
    if (sentCommit > 0) this.#sentCommits.set(to, sentCommit);
  }

  /**
   * Sends the answers at the end of a turn. The follower answers its client only when it has applied the
   * entry, and it applies only what it knows to be committed. So a heartbeat with the commit index is sent
   * first, unless the follower has that index already. @paper §5.3
   */
  release(): void {
    const responses = this.#responses;
    if (responses.length === 0) return;
    this.#responses = [];
    const needsHeartbeat = responses.some(
      ({ to, response }) => response.index > (this.#sentCommits.get(to) ?? 0),
    );
    if (needsHeartbeat) this.#dependencies.handle({ type: 'HeartbeatRequested' });
    for (const { to, response } of responses) {
      this.#sentCommits.set(to, Math.max(this.#sentCommits.get(to) ?? 0, response.index));
      this.#dependencies.transport.send(to, response);
    }
  }

  #isNew({ from, incarnation, requestId }: ForwardRequest): boolean {
    const sender = `${incarnation}/${from}`;
    const lastRequestIds = this.#lastRequestIds;
    if (requestId <= (lastRequestIds.get(sender) ?? 0)) return false;
    lastRequestIds.delete(sender);
    lastRequestIds.set(sender, requestId);
    if (lastRequestIds.size > MAX_INCARNATIONS)
      lastRequestIds.delete(lastRequestIds.keys().next().value as string);
    return true;
  }

  #respond({ from: to, incarnation, requestId }: ForwardRequest, { outcome, index, payload }: Result): void {
    const from = this.#dependencies.id;
    this.#responses.push({
      to,
      response: { type: 'ForwardResponse', from, incarnation, requestId, outcome, index, payload },
    });
    this.#dependencies.planTurn();
  }
}

function outcomeOf(error: RaftError): ForwardResponse['outcome'] {
  if (error instanceof QueueFullError) return 'queueFull';
  if (error instanceof RequestTooLargeError) return 'tooLarge';
  // A server that has stopped, or that found no leader in time, does not lead either.
  return error instanceof NotLeaderError || error.outcome === 'refused' ? 'notLeader' : 'unknown';
}
