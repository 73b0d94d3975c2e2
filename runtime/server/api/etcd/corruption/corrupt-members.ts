/**
 * The alarm CORRUPT, which names the servers whose data differs. Every version of the store replicates the
 * announcements of servers, but the first ones know no alarm except NOSPACE. So this alarm is an
 * announcement.
 */
import { decodeAnswer } from '../../../../store/answer-encoding.ts';
import type { MembersAnswer } from '../../../../store/answers.ts';
import { byteString } from '../../../../store/byte-string.ts';
import type { KeyValueMachine } from '../../../../store/key-value-machine.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import type { AnnounceRequest } from '../../../../store/requests.ts';
import type { EtcdBackend } from '../etcd-backend.ts';

/** No server has a name with this character. */
const PREFIX = 'CORRUPT=';
const RAISED = byteString(Buffer.from('raised'));
const ENDED = byteString(Buffer.from(''));
const MEMBERS_QUERY = encodeRequest({ kind: 'members' });

/** The id of a member, if it is not known which data is right. As in etcd. */
export const UNKNOWN_MEMBER = 0n;

/** Returns the command that raises or ends the alarm of a member. */
export function corruptAlarm(member: bigint, isRaised: boolean): AnnounceRequest {
  const record = byteString(Buffer.from(`${PREFIX}${member.toString(16)}`));
  return { kind: 'announce', member: record, name: isRaised ? RAISED : ENDED, clientUrls: [] };
}

/** Returns the ids of the members with a raised alarm. */
export function corruptMembersIn({ members }: Pick<MembersAnswer, 'members'>): readonly bigint[] {
  return members
    .filter(({ member, name }) => member.startsWith(PREFIX) && name === RAISED)
    .map(({ member }) => BigInt(`0x${member.slice(PREFIX.length)}`));
}

/** Reads them from the applied state of this server. None are known until it has recovered from a restart. */
export async function corruptMembers(node: EtcdBackend): Promise<readonly bigint[]> {
  if (node.status().hasRecovered === false) return [];
  return corruptMembersOf(await node.readLocal(MEMBERS_QUERY));
}

function corruptMembersOf(bytes: Uint8Array): readonly bigint[] {
  const answer = decodeAnswer(bytes);
  return answer?.kind === 'members' ? corruptMembersIn(answer) : [];
}

/** Returns a check whether the applied alarm names the member. Each read makes it, so it is cached. */
export function corruptionCheck(machine: KeyValueMachine, member: bigint): () => boolean {
  let known = { appliedBytes: -1, auth: machine.auth, isCorrupt: false };
  return () => {
    // A command changes the first one; a restored snapshot replaces the second one.
    const { appliedBytes, auth } = machine;
    if (appliedBytes !== known.appliedBytes || auth !== known.auth)
      known = {
        appliedBytes,
        auth,
        isCorrupt: corruptMembersOf(machine.query(MEMBERS_QUERY)).includes(member),
      };
    return known.isCorrupt;
  };
}

/** Whether the alarm concerns this server: it is named, or it is unknown which data is right. */
export async function isSuspect(node: EtcdBackend): Promise<boolean> {
  const raised = await corruptMembers(node);
  return raised.includes(node.status().memberId) || raised.includes(UNKNOWN_MEMBER);
}
