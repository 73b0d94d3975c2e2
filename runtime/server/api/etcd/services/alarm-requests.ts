/** Alarms of etcd's Maintenance service. Servers raise them, and operators disarm them. */

import { corruptAlarm, corruptMembersIn } from '../../../backend/corrupt-members.ts';
import { type AlarmRequest, AlarmRequest_AlarmAction, AlarmType } from '../../protocol/rpc_pb.ts';
import type { BackendClient, Call } from '../backend-client.ts';
import { etcdError } from '../etcd-errors.ts';

export interface RaisedAlarm {
  readonly memberID: bigint;
  readonly alarm: AlarmType;
}

/** Returns the alarms that the request lists, raises or clears. Rejects with a ConnectError. */
export async function handleAlarm(
  backend: BackendClient,
  { action, memberID: member, alarm }: AlarmRequest,
  call: Call,
): Promise<{ readonly revision: number; readonly alarms: readonly RaisedAlarm[] }> {
  const isActivation = action === AlarmRequest_AlarmAction.ACTIVATE;
  const isChange = isActivation || action === AlarmRequest_AlarmAction.DEACTIVATE;
  const isKnown =
    (isChange || action === AlarmRequest_AlarmAction.GET) &&
    Object.values<AlarmType>(AlarmType).includes(alarm);
  if (!isKnown) throw etcdError('invalidAlarm');
  if (isActivation && alarm === AlarmType.NONE) throw etcdError('noAlarms');
  if (isChange && alarm === AlarmType.NOSPACE) {
    const change = { kind: 'alarm', action: isActivation ? 'activate' : 'deactivate', member } as const;
    const { revision, members } = await backend.ask('alarms', change, call);
    return { revision, alarms: alarmsOf(alarm, members) };
  }
  const { revision, members } = await backend.ask('alarms', { kind: 'alarms' }, call);
  // The previous read was linearizable, so the local state is recent enough for this one.
  const corrupt = corruptMembersIn(await backend.ask('members', { kind: 'members' }, call));
  const raised = [...alarmsOf(AlarmType.NOSPACE, members), ...alarmsOf(AlarmType.CORRUPT, corrupt)];
  if (!isChange)
    return { revision, alarms: raised.filter((each) => [AlarmType.NONE, each.alarm].includes(alarm)) };
  const isRaised = corrupt.includes(member);
  if (alarm !== AlarmType.CORRUPT || (!isActivation && !isRaised)) return { revision, alarms: [] };
  if (isActivation !== isRaised) await backend.ask('done', corruptAlarm(member, isActivation), call);
  return { revision, alarms: alarmsOf(alarm, [member]) };
}

export function alarmsOf(alarm: AlarmType, members: readonly bigint[]): readonly RaisedAlarm[] {
  return members.map((memberID) => ({ memberID, alarm }));
}

/** Formats an `AlarmMember` as Go does: a space follows each field, and 0 is omitted. */
export function alarmText({ memberID, alarm }: RaisedAlarm): string {
  const member = memberID === 0n ? '' : `memberID:${memberID} `;
  return `${member}alarm:${alarm === AlarmType.CORRUPT ? 'CORRUPT' : 'NOSPACE'} `;
}
