/** etcd's Lease service. */
import { randomInt } from 'node:crypto';
import { create } from '@bufbuild/protobuf';
import { type ByteString, bytesOf } from '../../../../store/byte-string.ts';
import type { LeaseResult } from '../../../../store/results.ts';
import * as rpc from '../../protocol/lease_pb.ts';
import type { BackendClient, Call } from '../backend-client.ts';
import { etcdError } from '../etcd-errors.ts';
import { queryLeaseLeader } from '../leases/leader-of-leases.ts';
import { LeaseRenewals } from '../leases/lease-renewals.ts';
import { respondInOrder } from '../leases/respond-in-order.ts';

/** The maximum TTL in seconds, as in etcd. */
const MAX_TTL = 9_000_000_000n;
/** The TTL reported for an unknown lease. */
const NO_LEASE = -1n;
const fromTheStart = '' as ByteString;

/** Errors are as in {@link KvService}. */
export class LeaseService {
  readonly #backend: BackendClient;
  readonly #renewals: LeaseRenewals;
  /** The latest pending keepalive of each lease. */
  readonly #keepAlives = new Map<bigint, Promise<unknown>>();
  /**
   * The last generated lease id: 23 random bits, to avoid collisions with other servers, followed by a 40-bit
   * counter.
   */
  #lastId = BigInt(randomInt(1, 2 ** 23)) << 40n;

  constructor(backend: BackendClient) {
    this.#backend = backend;
    this.#renewals = new LeaseRenewals(backend);
  }

  async leaseGrant(message: rpc.LeaseGrantRequest, call: Call): Promise<rpc.LeaseGrantResponse> {
    const { minTtl } = this.#backend.node.leases;
    if (message.TTL > MAX_TTL) {
      // As in etcd, a NOSPACE alarm takes precedence over the TTL error.
      const { members } = await this.#backend.ask('alarms', { kind: 'alarms' }, call);
      throw etcdError(members.length > 0 ? 'noSpace' : 'leaseTtlTooLarge');
    }
    const id = message.ID === 0n ? this.#newId() : message.ID;
    const ttl = Math.max(minTtl, Number(message.TTL));
    const { revision } = await this.#backend.ask('done', { kind: 'grantLease', id, ttl }, call);
    const header = this.#backend.header(revision);
    return create(rpc.LeaseGrantResponseSchema, { header, ID: id, TTL: BigInt(ttl) });
  }

  /**
   * First waits for pending keepalives of the lease. Otherwise the revocation could overtake them and make
   * them fail.
   */
  async leaseRevoke({ ID: id }: rpc.LeaseRevokeRequest, call: Call): Promise<rpc.LeaseRevokeResponse> {
    // A keepalive's error goes to its own stream.
    await this.#keepAlives.get(id)?.catch(() => undefined);
    const request = { kind: 'revokeLease', id, expiryToken: 0 } as const;
    const { revision } = await this.#backend.ask('done', request, call);
    return create(rpc.LeaseRevokeResponseSchema, { header: this.#backend.header(revision) });
  }

  /** Handles requests concurrently and responds in order. */
  leaseKeepAlive(
    requests: AsyncIterable<rpc.LeaseKeepAliveRequest>,
    call: Call,
  ): AsyncIterable<rpc.LeaseKeepAliveResponse> {
    return respondInOrder(requests, ({ ID: id }) => {
      const result = this.#renew(id, call).finally(() => {
        if (this.#keepAlives.get(id) === result) this.#keepAlives.delete(id);
      });
      this.#keepAlives.set(id, result);
      return result;
    });
  }

  async leaseTimeToLive(
    { ID: id, keys: withKeys }: rpc.LeaseTimeToLiveRequest,
    call: Call,
  ): Promise<rpc.LeaseTimeToLiveResponse> {
    const [remainingMs = 0] = await queryLeaseLeader(
      this.#backend,
      { ask: 'remainingTime', id },
      call.signal,
    );
    const keys: Uint8Array[] = [];
    let result: LeaseResult;
    let from = fromTheStart;
    do {
      result = await this.#backend.ask('lease', { kind: 'lease', id, withKeys, from }, call);
      for (const key of result.keys) keys.push(bytesOf(key));
      from = result.next;
    } while (from !== '');
    const header = this.#backend.header(result.revision);
    if (result.ttl === 0) return create(rpc.LeaseTimeToLiveResponseSchema, { header, ID: id, TTL: NO_LEASE });
    const TTL = BigInt(Math.floor(remainingMs / 1000));
    const grantedTTL = BigInt(result.ttl);
    return create(rpc.LeaseTimeToLiveResponseSchema, { header, ID: id, TTL, grantedTTL, keys });
  }

  async leaseLeases(_: rpc.LeaseLeasesRequest, call: Call): Promise<rpc.LeaseLeasesResponse> {
    const leases: rpc.LeaseStatus[] = [];
    for (let from = fromTheStart; ; ) {
      const result = await this.#backend.ask('leases', { kind: 'leases', from }, call);
      for (const ID of result.ids) leases.push(create(rpc.LeaseStatusSchema, { ID }));
      from = result.next;
      const header = this.#backend.header(result.revision);
      if (from === '') return create(rpc.LeaseLeasesResponseSchema, { header, leases });
    }
  }

  /** Ids are positive and increasing, so that, as in etcd, sorting by id lists the oldest leases first. */
  #newId(): bigint {
    this.#lastId += 1n;
    return this.#lastId;
  }

  /**
   * As in etcd, the header's revision is read before the renewal. Otherwise a lease that is revoked
   * concurrently could appear to have been renewed after its revocation.
   */
  async #renew(id: bigint, call: Call): Promise<rpc.LeaseKeepAliveResponse> {
    const { revision } = await this.#backend.readLocally('size', { kind: 'size' }, { signal: call.signal });
    await this.#backend.gate.admit(call, this.#backend.renewalRule, id);
    const header = this.#backend.header(revision);
    const TTL = BigInt(await this.#renewals.renew(id));
    return create(rpc.LeaseKeepAliveResponseSchema, { header, ID: id, TTL });
  }
}
