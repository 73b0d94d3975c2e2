/**
 * The CORRUPT alarm, which names the servers whose data has diverged. It is stored as a member announcement,
 * because every store version replicates announcements, whereas the alarm command of early versions supports
 * only NOSPACE.
 */

import { byteString } from '../../store/byte-string.ts';
import type { KeyValueMachine } from '../../store/key-value-machine.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import type { AnnounceRequest } from '../../store/requests.ts';
import { decodeResult } from '../../store/result-encoding.ts';
import type { MembersResult } from '../../store/results.ts';
import type { EtcdBackend } from '../api/etcd/etcd-backend.ts';

/** Server names cannot contain `=`, so this cannot collide with a real announcement. */
const PREFIX = 'CORRUPT=';
const RAISED = byteString(Buffer.from('raised'));
const ENDED = byteString(Buffer.from(''));
const MEMBERS_QUERY = encodeRequest({ kind: 'members' });

/** The member id used when there is no majority to tell which data is correct, as in etcd. */
export const UNKNOWN_MEMBER = 0n;

/** Returns the command that raises or clears a member's alarm. */
export function corruptAlarm(member: bigint, isRaised: boolean): AnnounceRequest {
  const record = byteString(Buffer.from(`${PREFIX}${member.toString(16)}`));
  return { kind: 'announce', member: record, name: isRaised ? RAISED : ENDED, clientUrls: [] };
}

/** Returns the ids of the members with a raised alarm. */
export function corruptMembersIn({ members }: Pick<MembersResult, 'members'>): readonly bigint[] {
  return members
    .filter(({ member, name }) => member.startsWith(PREFIX) && name === RAISED)
    .map(({ member }) => BigInt(`0x${member.slice(PREFIX.length)}`));
}

/** Reads the alarms from the applied state. Empty after a restart, until the log has been replayed. */
export async function corruptMembers(node: EtcdBackend): Promise<readonly bigint[]> {
  if (!node.status().hasRecovered) return [];
  return corruptMembersOf(await node.readLocal(MEMBERS_QUERY));
}

function corruptMembersOf(bytes: Uint8Array): readonly bigint[] {
  const result = decodeResult(bytes);
  return result?.kind === 'members' ? corruptMembersIn(result) : [];
}

/** Returns a function that checks whether the member has an alarm. Cached, because every read calls it. */
export function corruptionCheck(machine: KeyValueMachine, member: bigint): () => boolean {
  let known = { appliedBytes: -1, auth: machine.auth, isCorrupt: false };
  return () => {
    // Applying a command changes `appliedBytes`; restoring a snapshot replaces `auth`.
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

/** Whether the alarm names this server or {@link UNKNOWN_MEMBER}. */
export async function isSuspect(node: EtcdBackend): Promise<boolean> {
  const raised = await corruptMembers(node);
  return raised.includes(node.status().memberId) || raised.includes(UNKNOWN_MEMBER);
}
