/** The facts of a step that are needed to describe a run, extracted from its trace line on arrival. */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { beginOf, bytesIn } from './traced-log.ts';

export interface StepFacts {
  /** The requests of clients that arrived in this step. */
  readonly requests: readonly ArrivedRequest[];
  readonly responses: readonly StepResponse[];
  /** The response to a vote request. Null if the step sent none. */
  readonly vote: VoteResponse | null;
}

export interface ArrivedRequest {
  readonly token: number;
  readonly kind: 'put' | 'read' | 'other';
  /** The command of a put, truncated if it is long. Empty for other requests. */
  readonly base64: string;
  /** The description of a request of kind 'other': 'add n4', 'transfer leadership to n2'. */
  readonly text: string;
}

/** One response to all requests with the tokens from `token` to `token + count - 1`. */
export interface StepResponse {
  readonly outcome: 'done' | 'readable' | 'refused' | 'unknown';
  readonly token: number;
  readonly count: number;
  readonly index?: number;
  readonly reason?: string;
  readonly leaderId?: string | null;
}

export interface VoteResponse {
  readonly isGranted: boolean;
  /** The term of the request. */
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

interface TracedEvent {
  readonly type: string;
  readonly token?: number;
  readonly [field: string]: unknown;
}

const none: readonly never[] = [];

/** Null if the step has no requests, responses or votes. */
export function factsOf({ event, orders }: StepLine): StepFacts | null {
  const requests = requestsIn(event as TracedEvent);
  let vote: VoteResponse | null = null;
  let responses: StepResponse[] | null = null;
  for (const effect of orders) {
    if (effect[0] === 'answer') {
      responses ??= [];
      responses.push(effect[1] as StepResponse);
    } else if (effect[0] === 'send') vote = voteIn(event as TracedEvent, effect[2] as TracedEvent) ?? vote;
  }
  if (requests === none && responses === null && vote === null) return null;
  return { requests, responses: responses ?? none, vote };
}

function voteIn(event: TracedEvent, { type, voteGranted }: TracedEvent): VoteResponse | null {
  if (type !== 'RequestVoteResponse' && type !== 'PreVoteResponse') return null;
  const { term, lastLogIndex, lastLogTerm } = event as unknown as Omit<VoteResponse, 'isGranted'>;
  return { isGranted: voteGranted === true, term, lastLogIndex, lastLogTerm };
}

function requestsIn(event: TracedEvent): readonly ArrivedRequest[] {
  const { type, token = 0 } = event;
  switch (type) {
    case 'ClientProposal':
      return ((event.commands as readonly unknown[] | undefined) ?? none).map((command, position) => ({
        token: token + position,
        kind: 'put',
        base64: beginOf(bytesIn(command)[0] ?? '') ?? '',
        text: '',
      }));
    case 'ClientRead':
      return Array.from({ length: (event.count as number | undefined) ?? 0 }, (_, position) => ({
        token: token + position,
        kind: 'read',
        base64: '',
        text: 'read',
      }));
    case 'ReconfigurationRequested':
      // The leader asks for a new version itself, as every new cluster of `raftchart serve` does.
      if (event.version !== undefined) return none;
      return [
        {
          token,
          kind: 'other',
          base64: '',
          text: changesText((event.changes as readonly Change[] | undefined) ?? none),
        },
      ];
    case 'TransferRequested': {
      const text = event.target == null ? 'transfer leadership' : `transfer leadership to ${event.target}`;
      return [{ token, kind: 'other', base64: '', text }];
    }
    default:
      return none;
  }
}

interface Change {
  readonly kind: string;
  readonly id: string;
}

const verbs: Readonly<Record<string, string>> = { promote: 'promote', remove: 'remove', update: 'update' };
const changesText = (changes: readonly Change[]) =>
  changes.map(({ kind, id }) => `${verbs[kind] ?? 'add'} ${id}`).join(' and ');
