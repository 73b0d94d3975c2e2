/** The leader's side of forwarding: handles each forwarded request at most once, and sends the response. */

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
import type { ClientRequest, OpenRequests } from './client-requests.ts';

export interface ForwardHandlerDependencies {
  readonly id: NodeId;
  readonly transport: Transport;
  readonly requests: OpenRequests;
  /** Queues requests for the core. */
  readonly enqueue: (requests: readonly ClientRequest[]) => void;
  /** Schedules the end of the turn, which sends the responses. */
  readonly scheduleTurn: () => void;
  /** Delivers an event to the core immediately. */
  readonly handle: (event: HeartbeatRequested) => void;
}

/**
 * How many peer incarnations (runs of a peer between restarts) to remember. No message stays in flight across
 * that many restarts.
 */
const MAX_INCARNATIONS = 256;

/** The size limit of a response. A larger one would delay heartbeats on the same connection. */
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

const noPayload = new Uint8Array(0);
const noIndex = 0 as LogIndex;

type Result = Pick<ForwardResponse, 'outcome' | 'index' | 'payload'>;

export class ForwardHandler {
  readonly #dependencies: ForwardHandlerDependencies;
  /**
   * The highest `requestId` received from each peer incarnation. A request at or below it is dropped: if the
   * network duplicated a command, proposing it again would apply it twice.
   */
  readonly #lastRequestIds = new Map<string, number>();
  /** Buffered until the end of the turn. */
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
      if (payload.byteLength <= MAX_RESPONSE_BYTES)
        this.#respond(request, { outcome: 'done', index, payload });
      else this.#respond(request, { outcome: 'answerTooLarge', index, payload: noPayload });
    };
    const admitted = requests.admit(request.kind, request.payload, false, { done, failed });
    if (admitted instanceof RaftError) failed(admitted);
    else enqueue([admitted]);
  }

  /** Records the commit index in a message that the core has sent. */
  noticeSend(to: NodeId, message: ServerMessage): void {
    if (message.type !== 'AppendEntriesRequest') return;
    const sentCommit = verifiedCommit(message);
    if (sentCommit > 0) this.#sentCommits.set(to, sentCommit);
  }

  /**
   * Sends the responses at the end of a turn. A follower responds to its client only after applying the
   * entry, and applies only what it knows to be committed. So a heartbeat with the commit index goes first,
   * unless the follower already has that index. @paper §5.3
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
    this.#dependencies.scheduleTurn();
  }
}

function outcomeOf(error: RaftError): ForwardResponse['outcome'] {
  if (error instanceof QueueFullError) return 'queueFull';
  if (error instanceof RequestTooLargeError) return 'tooLarge';
  // If this server has stopped, or found no leader in time, the sender is also told that it is not the
  // leader.
  return error instanceof NotLeaderError || error.outcome === 'refused' ? 'notLeader' : 'unknown';
}
