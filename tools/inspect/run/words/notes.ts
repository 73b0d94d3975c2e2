/** Describes events that are not steps of a server. */

import { isCut } from '../../protocol/cut-links.ts';
import type { ClusterNote, Partition } from '../../protocol/inspection.ts';
import type { Weight } from '../what-happened.ts';
import { listOf, type Words } from './step.ts';

type Note = ClusterNote['note'];

const weights: Readonly<Record<Note['kind'], Weight>> = {
  down: 'headline',
  violation: 'headline',
  partition: 'headline',
  pause: 'headline',
  resume: 'headline',
  story: 'step',
  disconnected: 'step',
  rejected: 'step',
  dropped: 'step',
  // Routine, because the server's first step after this note already gets the headline.
  up: 'routine',
  lost: 'routine',
  command: 'routine',
  client: 'routine',
};

/** `servers` are those that the run has at that moment. */
export function noteWords(note: Note, servers: readonly string[]): Words {
  if (note.kind === 'partition') return [partitionText(note, servers), weights.partition];
  if ('isUnnamed' in note || note.kind === 'disconnected' || note.kind === 'rejected')
    return [note.text.replace(/\.$/, ''), 'step'];
  return [textOf(note), weights[note.kind]];
}

const downWords = {
  killed: 'is killed',
  stopped: 'is stopped',
  traceEnds: 'has no more steps',
  refused: 'refuses connections',
} as const;

function textOf(note: Note): string {
  switch (note.kind) {
    case 'down':
      if (note.wasDown) return `${note.server} was already unreachable`;
      return `${note.server} ${downWords[note.cause ?? 'killed']}`;
    case 'up':
      return note.text.replace(/\.$/, '');
    case 'pause':
      return `${note.server} is paused`;
    case 'resume':
      return `${note.server} resumes`;
    case 'lost':
      return `${messageName(note.text)} from ${note.from} to ${note.to} is lost`;
    case 'dropped':
      return `${note.count} steps${note.server === null ? '' : ` of ${note.server}`} are missing`;
    case 'violation':
      if (note.id === null) return note.text;
      return `${note.server ?? 'the cluster'} violates ${note.id}: ${note.text}`;
    default:
      return note.text;
  }
}

const messageNames: Readonly<Record<string, string>> = {
  PreVoteRequest: 'a pre-vote request',
  PreVoteResponse: 'a pre-vote response',
  RequestVoteRequest: 'a vote request',
  RequestVoteResponse: 'a vote response',
  AppendEntriesResponse: 'a response',
  InstallSnapshotRequest: 'a snapshot chunk',
  InstallSnapshotResponse: 'a snapshot response',
};

/** `text` is in the format of traces: 'AppendEntriesRequest term 3, after 2@1: 3@3 noop; commit 0'. */
function messageName(text: string): string {
  const [type = ''] = text.split(' ', 1);
  if (type === 'AppendEntriesRequest')
    return text.includes(': nothing') ? 'a heartbeat' : 'a message with entries';
  return messageNames[type] ?? 'a message';
}

type Link = readonly [from: string, to: string];

/** Describes the cut links: 'n1 is cut off from the others'. */
function partitionText(partition: Partition, servers: readonly string[]): string {
  const cut = servers.flatMap((from) =>
    servers.flatMap((to): readonly Link[] => (from !== to && isCut(partition, from, to) ? [[from, to]] : [])),
  );
  if (cut.length === 0) return 'all servers are connected again';
  const apart = smallerSide(cut, servers);
  if (apart !== null) return `${listOf(apart)} ${apart.length === 1 ? 'is' : 'are'} cut off from the others`;
  const isMutual = ([from, to]: Link) => cut.some(([one, other]) => one === to && other === from);
  const pairs = cut.filter((link) => isMutual(link) && link[0] < link[1]);
  const receivers = new Set(cut.filter((link) => !isMutual(link)).map(([, to]) => to));
  return [
    ...pairs.map(([one, other]) => `${one} and ${other} are cut off from each other`),
    ...[...receivers].map((to) => `no message gets from ${listOf(sendersTo(to, cut))} to ${to}`),
  ].join('; ');
}

const sendersTo = (to: string, cut: readonly Link[]) =>
  cut.filter((link) => link[1] === to).map(([from]) => from);

/** The smaller side, if the cuts split the cluster cleanly in two. Otherwise null. */
function smallerSide(cut: readonly Link[], servers: readonly string[]): readonly string[] | null {
  const [first = ''] = servers;
  const side = servers.filter(
    (one) => one === first || !cut.some(([from, to]) => from === first && to === one),
  );
  const rest = servers.filter((one) => !side.includes(one));
  const isAcross = ([from, to]: Link) => side.includes(from) !== side.includes(to);
  if (!cut.every(isAcross) || cut.length !== 2 * side.length * rest.length) return null;
  return side.length <= rest.length ? side : rest;
}
