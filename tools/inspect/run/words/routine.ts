/** Describes routine steps: heartbeats, timers, disk writes and applied entries. */

import type { BriefEvent } from '../../timeline/brief-step.ts';
import { roleOf } from '../server-status.ts';
import type { Step, Words } from './step.ts';

export function routineWords(step: Step): Words {
  const { id, moment } = step;
  const event = (moment.event ?? { type: 'Booted' }) as BriefEvent;
  if (moment.message !== null) return messageWords(step);
  if (event.timer !== undefined) return [timerText(step, event), 'routine'];
  return eventWords(step, event) ?? [`${id}: ${event.type}`, 'routine'];
}

function messageWords({ id, moment, before, after }: Step): Words {
  const { message, from } = moment;
  switch (message?.type) {
    case 'AppendEntriesRequest':
      return [`heartbeat from ${from}`, 'routine'];
    case 'AppendEntriesResponse': {
      if (roleOf(after.role) !== 'leader')
        return [`${id} ignores the response from ${from}: it no longer leads`, 'routine'];
      if (message.isRejection) return [`${id} learns that the log of ${from} differs`, 'step'];
      const [was, is] = [before, after].map((view) => view?.followers?.[from as string]?.matchIndex ?? 0);
      const news =
        is === was ? `gets a response from ${from}` : `learns that ${from} has its log up to ${is}`;
      return [`${id} ${news}`, 'routine'];
    }
    case 'InstallSnapshotRequest':
      return [`${id} gets a snapshot chunk from ${from}`, 'step'];
    case 'InstallSnapshotResponse':
      return [`${id} learns that ${from} has the snapshot chunk`, 'routine'];
    default:
      return [`${id} gets ${message?.type} from ${from}`, 'step'];
  }
}

function timerText({ id, after }: Step, { timer, id: follower }: BriefEvent): string {
  if (timer === 'heartbeatInterval') return `${id} sends heartbeats`;
  if (timer === 'probeRetry') return `${id} gets no response from ${follower}`;
  if (timer === 'minimumElectionTimeout')
    return after.leaderId === id
      ? `${id} still hears a majority, and sends heartbeats`
      : `${id} hears no leader and may vote again`;
  return `${id}: ${timer}${follower === undefined ? '' : ` of ${follower}`} expires`;
}

function eventWords({ id, before, after }: Step, { type, peer }: BriefEvent): Words | null {
  switch (type) {
    case 'EntriesSaved': {
      const isLog = before?.durableIndex !== after.durableIndex;
      return [
        `${id} has ${isLog ? `its log up to ${after.durableIndex}` : 'its term and vote'} on disk`,
        'routine',
      ];
    }
    case 'EntriesApplied':
      return [`${id} has applied its log up to ${after.lastApplied}`, 'routine'];
    case 'HeartbeatRequested':
      return [`${id} sends heartbeats`, 'routine'];
    case 'CompactionRequested':
      return [`${id} writes a snapshot`, 'step'];
    case 'SnapshotSaved':
      return [
        `${id} has a snapshot up to ${after.snapshot?.lastIncludedIndex ?? after.logStart.index}`,
        'step',
      ];
    case 'SnapshotFailed':
      return [`${id} has no disk space for a snapshot`, 'headline'];
    case 'DiskFilled':
      return [`the disk of ${id} is full`, 'headline'];
    case 'DiskFreed':
      return [`the disk of ${id} has free space again`, 'step'];
    case 'PeerUnreachable':
      return [`${id} loses its connection to ${peer}`, 'step'];
    case 'PeerGone':
      return [`${id} finds that ${peer} accepts no connection`, 'step'];
    case 'Gap':
      return [`${id} reports its whole state`, 'step'];
    default:
      return null;
  }
}
