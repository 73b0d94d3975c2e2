/** Executes clients' membership changes on the leader. */
import { randomBytes } from 'node:crypto';
import type { Refusal } from '../../../../generated/vocabulary.ts';
import { NotLeaderError, ReconfigurationRefusedError } from '../../../base/errors.ts';
import type { BackendClient, Sending } from '../etcd/backend-client.ts';
import type { ServedMemberChange } from '../etcd/etcd-backend.ts';
import { connectErrorOf, etcdError } from '../etcd/etcd-errors.ts';
import { type ListedMember, listedMembers } from './member-list.ts';
import { checkMemberChange, type MemberRules } from './member-rules.ts';
import type { MemberChangeOutcome, MemberChangeRequest } from './peer-queries.ts';

export class MemberChanges {
  readonly #backend: BackendClient;
  readonly #rules: MemberRules;

  constructor(backend: BackendClient, rules: MemberRules) {
    this.#backend = backend;
    this.#rules = rules;
  }

  /** Lists all members, according to this server's applied state. */
  async list(sending?: Sending): Promise<readonly ListedMember[]> {
    const announced = await this.#backend.ask('members', { kind: 'members' }, sending);
    return listedMembers(this.#backend.status(), announced);
  }

  /** Never rejects. Aborting `signal` does not undo a change that has started. */
  async changeMember(request: MemberChangeRequest, sending?: Sending): Promise<MemberChangeOutcome> {
    try {
      const { leaderId, memberId } = this.#backend.status();
      if (leaderId !== memberId) return { kind: 'retry' };
      const members = await this.list(sending);
      const error = checkMemberChange(request, members, memberId, this.#rules);
      if (error !== undefined) return { kind: 'refused', error };
      const change = changeOf(request);
      await this.#backend.changeMembers(change, sending?.signal);
      return { kind: 'done', id: change.memberId };
    } catch (thrown) {
      return outcomeOf(thrown);
    }
  }
}

/**
 * Members are added as learners. A voter that is down or lacks most of the log could keep the cluster from
 * committing anything. @thesis §4.2.1
 */
function changeOf(request: MemberChangeRequest): ServedMemberChange {
  if (request.kind !== 'add') return { ...request, memberId: request.id };
  const kind = request.isLearner ? 'addLearner' : 'addFutureVoter';
  return { kind, memberId: newMemberId(), peerUrl: request.peerUrl };
}

/**
 * The node's rejections that are reported to the client, with their etcd errors. After any other rejection,
 * the change is retried.
 */
const permanentRejections: Readonly<Partial<Record<Refusal, 'learnerNotReady' | 'noSpace'>>> = {
  learnerLags: 'learnerNotReady',
  diskFull: 'noSpace',
};

function outcomeOf(thrown: unknown): MemberChangeOutcome {
  if (thrown instanceof NotLeaderError) return { kind: 'retry' };
  if (thrown instanceof ReconfigurationRefusedError) {
    const error = permanentRejections[thrown.reason];
    return error === undefined ? { kind: 'retry' } : { kind: 'refused', error: etcdError(error, thrown) };
  }
  return { kind: 'refused', error: connectErrorOf(thrown) };
}

/** Ids must have 16 hexadecimal digits, because those digits are the member's name. */
const SMALLEST_MEMBER_ID = 1n << 60n;

/** Returns a random id, so that a new member is never confused with a removed one. */
function newMemberId(): bigint {
  return randomBytes(8).readBigUInt64BE() | SMALLEST_MEMBER_ID;
}
