/** The members of the configuration, with the names and client URLs that they have announced. */
import { create } from '@bufbuild/protobuf';
import { type ByteString, byteString, bytesOf } from '../../../store/byte-string.ts';
import type { MembersResult } from '../../../store/results.ts';
import type { ServedMember, ServedNodeStatus } from '../etcd/etcd-backend.ts';
import { type Member, MemberSchema } from '../protocol/rpc_pb.ts';

export interface ListedMember extends ServedMember {
  /** Empty if the member has not announced any. */
  readonly clientUrls: readonly string[];
  /** True if the member has run and announced itself. */
  readonly isAnnounced: boolean;
}

export function listedMembers(
  { members }: ServedNodeStatus,
  response: Pick<MembersResult, 'members'>,
): readonly ListedMember[] {
  const announced = new Map(response.members.map((announcement) => [announcement.member, announcement]));
  return members.map((member) => {
    const announcement = announced.get(byteString(Buffer.from(member.nodeId)));
    const isAnnounced = announcement !== undefined;
    if (!isAnnounced) return { ...member, clientUrls: [], isAnnounced };
    const { name, clientUrls } = announcement;
    return { ...member, name: textOf(name), clientUrls: clientUrls.map(textOf), isAnnounced };
  });
}

export function memberMessage({ id, name, peerUrls, clientUrls, isLearner }: ListedMember): Member {
  return create(MemberSchema, {
    ID: id,
    name,
    peerURLs: [...peerUrls],
    clientURLs: [...clientUrls],
    isLearner,
  });
}

function textOf(text: ByteString): string {
  return Buffer.from(bytesOf(text)).toString('utf8');
}
