/** etcd's Cluster service: lists and changes the members. */
import { create } from '@bufbuild/protobuf';
import { endpointOf, sameUrl, urlOf, urlProblem } from '../../../../node/transport/endpoint.ts';
import { healthQuery } from '../../../backend/health-read.ts';
import type { MemberChanges } from '../../peers/member-changes.ts';
import { type ListedMember, memberMessage } from '../../peers/member-list.ts';
import {
  decodeOutcome,
  encodePeerQuery,
  type MemberChangeOutcome,
  type MemberChangeRequest,
} from '../../peers/peer-queries.ts';
import { preferredPeerUrl } from '../../peers/preferred-peer-url.ts';
import * as rpc from '../../protocol/rpc_pb.ts';
import type { BackendClient, Call } from '../backend-client.ts';
import { etcdError } from '../etcd-errors.ts';
import { pause } from '../pause.ts';

/** Retry interval and timeout for a change that is not possible yet. The timeout is etcd's. */
const RETRY_MS = 50;
const WAIT_MS = 7000;
/** The longest address that fits into the peer handshake. */
const LONGEST_URL = 255;

/** Errors are as in {@link KvService}. */
export class ClusterService {
  readonly #backend: BackendClient;
  readonly #changes: MemberChanges;

  constructor(backend: BackendClient, changes: MemberChanges) {
    this.#backend = backend;
    this.#changes = changes;
  }

  /**
   * Lists the names and client URLs that members have announced, as applied locally. Clients that auto-sync
   * replace their endpoints with a linearizable list, so, as in etcd, a linearizable call waits until the
   * list includes this server's own announcement. An embedded ApiServer does not announce itself, and so does
   * not wait.
   */
  async memberList(message: rpc.MemberListRequest, call: Call): Promise<rpc.MemberListResponse> {
    const { signal } = call;
    if (message.linearizable) {
      await this.#backend.ask('range', healthQuery, { signal });
      const { memberId } = this.#backend.status();
      const isListed = (members: readonly ListedMember[]) =>
        members.some(({ id, isAnnounced }) => id === memberId && isAnnounced);
      if (this.#backend.announcesItself) await this.#until(Date.now() + WAIT_MS, signal, isListed);
    }
    return create(rpc.MemberListResponseSchema, await this.#list(call));
  }

  async memberAdd(message: rpc.MemberAddRequest, call: Call): Promise<rpc.MemberAddResponse> {
    const { isLearner } = message;
    const request: MemberChangeRequest = { kind: 'add', peerUrl: peerUrlOf(message.peerURLs), isLearner };
    const id = await this.#changeMember(request, call);
    const { header, members } = await this.#list(call);
    const member = members.find(({ ID }) => ID === id);
    return create(rpc.MemberAddResponseSchema, {
      header,
      members,
      ...(member === undefined ? {} : { member }),
    });
  }

  async memberRemove(message: rpc.MemberRemoveRequest, call: Call): Promise<rpc.MemberRemoveResponse> {
    await this.#changeMember({ kind: 'remove', id: message.ID }, call);
    const { header, members } = await this.#list(call);
    return create(rpc.MemberRemoveResponseSchema, {
      header,
      members: members.filter(({ ID }) => ID !== message.ID),
    });
  }

  async memberUpdate(message: rpc.MemberUpdateRequest, call: Call): Promise<rpc.MemberUpdateResponse> {
    await this.#changeMember({ kind: 'update', id: message.ID, peerUrl: peerUrlOf(message.peerURLs) }, call);
    return create(rpc.MemberUpdateResponseSchema, await this.#list(call));
  }

  async memberPromote(message: rpc.MemberPromoteRequest, call: Call): Promise<rpc.MemberPromoteResponse> {
    await this.#changeMember({ kind: 'promote', id: message.ID }, call);
    return create(rpc.MemberPromoteResponseSchema, await this.#list(call));
  }

  /** As in etcd, sorted by id and without a revision, because the members are not part of the store. */
  async #list(call: Call) {
    const members = [...(await this.#changes.list(call))].sort((one, other) => (one.id < other.id ? -1 : 1));
    return { header: this.#backend.header(0), members: members.map(memberMessage) };
  }

  /** Changes the members on the leader. Resolves when this server has applied the change. */
  async #changeMember(request: MemberChangeRequest, call: Call): Promise<bigint> {
    const { signal } = call;
    for (const deadlineMs = Date.now() + WAIT_MS; ; ) {
      const outcome = await this.#tryOnce(request, signal);
      if (outcome.kind === 'refused') throw outcome.error;
      if (outcome.kind === 'done') {
        // A removed server may never get the entry, and stops soon.
        if (request.kind === 'remove' && request.id === this.#backend.status().memberId) return outcome.id;
        await this.#until(deadlineMs, signal, (members) => isDone(request, outcome.id, members));
        return outcome.id;
      }
      // Nothing was changed. `request timed out` would suggest that the outcome is unknown.
      if (Date.now() >= deadlineMs)
        throw etcdError(this.#backend.status().leaderId === null ? 'noLeader' : 'unhealthy');
      await pause(RETRY_MS, signal);
    }
  }

  async #tryOnce(request: MemberChangeRequest, signal: AbortSignal): Promise<MemberChangeOutcome> {
    const { leaderId, memberId } = this.#backend.status();
    if (leaderId === memberId) return this.#changes.changeMember(request, { signal });
    if (leaderId === null) return { kind: 'retry' };
    const result = await this.#backend.askLeader(encodePeerQuery({ ask: 'changeMembers', request }), signal);
    if (result === undefined) return { kind: 'retry' };
    return decodeOutcome(result) ?? { kind: 'refused', error: etcdError('malformed') };
  }

  async #until(
    deadlineMs: number,
    signal: AbortSignal,
    holds: (members: readonly ListedMember[]) => boolean,
  ): Promise<void> {
    while (!holds(await this.#changes.list({ signal })) && Date.now() < deadlineMs)
      await pause(RETRY_MS, signal);
  }
}

/** Whether `members` reflects the change. */
function isDone(request: MemberChangeRequest, id: bigint, members: readonly ListedMember[]): boolean {
  const member = members.find((each) => each.id === id);
  if (request.kind === 'remove') return member === undefined;
  if (request.kind === 'promote') return member?.isLearner === false;
  return request.kind === 'update'
    ? member?.peerUrls.some((url) => sameUrl(url, request.peerUrl)) === true
    : member !== undefined;
}

/** Returns the normalized URL that becomes the member's address. Throws etcd's error if any is invalid. */
function peerUrlOf(urls: readonly string[]): string {
  const isValid = (url: string) =>
    url.length <= LONGEST_URL && urlProblem(url) === null && endpointOf(url).port !== 0;
  const preferred = urls.every(isValid) ? preferredPeerUrl(urls.map(endpointOf)) : undefined;
  if (preferred === undefined) throw etcdError('badMemberUrls');
  return urlOf(preferred);
}
