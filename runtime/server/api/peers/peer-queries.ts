/**
 * Queries that members and joining servers send to the peer port, and their encodings. Each decoder returns
 * undefined for invalid input.
 */

import { Code, ConnectError } from '@connectrpc/connect';
import * as z from 'zod';
import { fromJson } from '../../../node/base/json.ts';
import { asStanding, withoutHistory } from '../../../node/cluster/standing.ts';
import type { DataHash } from '../etcd/corruption/background-hash.ts';

const membersSchema = z.array(
  z.object({
    nodeId: z.string(),
    peerUrls: z.array(z.string()),
    /** True if the member has run before. */
    hasRun: z.boolean(),
  }),
);

/** The members of the cluster. A joining server looks up its own node id here, by its peer URL. */
export type PeerMembers = z.infer<typeof membersSchema>;

const witnessSchema = z.object({
  members: membersSchema,
  standing: z.unknown().transform((value) => asStanding(value) ?? withoutHistory('')),
  /** The index of the latest configuration, or of the snapshot that has it. */
  configurationIndex: z.number(),
});

/** The members, and what a server that is not among them needs to decide whether it was removed. */
export type Witness = z.infer<typeof witnessSchema>;

/** JSON has no 64-bit integers. */
const integer = (form: RegExp) => z.string().regex(form).transform(BigInt);
const memberId = integer(/^\d{1,20}$/);
const leaseId = integer(/^-?\d{1,19}$/);

const requestSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('add'), peerUrl: z.string(), isLearner: z.boolean() }),
  z.object({ kind: z.literal(['remove', 'promote']), id: memberId }),
  z.object({ kind: z.literal('update'), id: memberId, peerUrl: z.string() }),
]);

/** A client's request to change the members. */
export type MemberChangeRequest = z.infer<typeof requestSchema>;

const outcomeSchema = z.discriminatedUnion('kind', [
  /** The change is committed. `id` is the member that it changed. */
  z.object({ kind: z.literal('done'), id: memberId }),
  /** The change is not possible yet, or this server is not the leader. Nothing was changed; safe to retry. */
  z.object({ kind: z.literal('retry') }),
  z
    .object({ kind: z.literal('refused'), code: z.enum(Code), text: z.string() })
    .transform(({ kind, code, text }) => ({ kind, error: new ConnectError(text, code) })),
]);

/** The result of one attempt. */
export type MemberChangeOutcome = z.infer<typeof outcomeSchema>;

const querySchema = z.discriminatedUnion('ask', [
  /** Asks for the members. Rejected without a leader, because the list of a single server may be outdated. */
  z.object({ ask: z.literal('members'), asWitness: z.boolean().optional() }),
  /** Asks whether the cluster has had a leader, as far as the other server knows. */
  z.object({ ask: z.literal('hasBegun') }),
  /** Asks the leader to change the members. */
  z.object({ ask: z.literal('changeMembers'), request: requestSchema }),
  /** Asks the leader to renew leases. */
  z.object({ ask: z.literal('renewLeases'), ids: z.array(leaseId) }),
  /** Asks the leader for the remaining time of leases. */
  z.object({ ask: z.literal('remainingTime'), id: leaseId, moreIds: z.array(leaseId) }),
  /** Asks for the hash of the store at a revision. */
  z.object({ ask: z.literal('hash'), revision: z.number() }),
]);

export type PeerQuery = z.infer<typeof querySchema>;
export type LeaseQuery = Extract<PeerQuery, { ask: 'renewLeases' | 'remainingTime' }>;

export function encodePeerQuery(query: PeerQuery): Uint8Array {
  return bytesOf(query);
}

export function decodePeerQuery(bytes: Uint8Array): PeerQuery | undefined {
  return querySchema.safeParse(fromJson(bytes)).data;
}

export function encodeMembers(members: PeerMembers | Witness): Uint8Array {
  return bytesOf(members);
}

export function decodeMembers(bytes: Uint8Array): PeerMembers | undefined {
  return membersSchema.safeParse(fromJson(bytes)).data;
}

export function decodeWitness(bytes: Uint8Array): Witness | undefined {
  return witnessSchema.safeParse(fromJson(bytes)).data;
}

export function encodeHasBegun(hasBegun: boolean): Uint8Array {
  return bytesOf(hasBegun);
}

export function decodeHasBegun(bytes: Uint8Array): boolean {
  return fromJson(bytes) === true;
}

export function encodeOutcome(outcome: MemberChangeOutcome): Uint8Array {
  if (outcome.kind !== 'refused') return bytesOf(outcome);
  return bytesOf({ kind: 'refused', code: outcome.error.code, text: outcome.error.rawMessage });
}

export function decodeOutcome(bytes: Uint8Array): MemberChangeOutcome | undefined {
  return outcomeSchema.safeParse(fromJson(bytes)).data;
}

/** `times` is undefined if the responding server is not the leader. */
export function encodeLeaseTimes(times: readonly number[] | undefined): Uint8Array {
  return bytesOf(times ?? null);
}

export function decodeLeaseTimes(bytes: Uint8Array): readonly number[] | undefined {
  return z.array(z.number()).safeParse(fromJson(bytes)).data;
}

const hashSchema = z.object({ revision: z.number(), compactRevision: z.number(), hash: z.number() });

/** `hash` is undefined if the responding server has not computed it yet. */
export function encodeHash(hash: DataHash | undefined): Uint8Array {
  return bytesOf(hash ?? null);
}

export function decodeHash(bytes: Uint8Array): DataHash | undefined {
  return hashSchema.safeParse(fromJson(bytes)).data;
}

function bytesOf(value: unknown): Uint8Array {
  const withStrings = (_: string, part: unknown) => (typeof part === 'bigint' ? String(part) : part);
  return new TextEncoder().encode(JSON.stringify(value, withStrings));
}
