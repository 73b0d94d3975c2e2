/** Playgrounds that record their moments. */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import type { ClusterNote, TracedMoment } from '../../../tools/inspect/protocol/inspection.ts';

export function recorded() {
  const moments: TracedMoment[] = [];
  return { moments, onMoment: (one: TracedMoment) => void moments.push(one) };
}

/** Plays the commands and records the messages. */
export function played(commands: readonly string[], seed = 1, core?: ServerCore) {
  const { moments, onMoment } = recorded();
  const playground = new Playground({ onMoment, seed, ...(core === undefined ? {} : { core }) });
  for (const one of commands) playground.perform(one);
  return { playground, moments };
}

const notesIn = (moments: readonly TracedMoment[]) =>
  moments.flatMap((one) => (one.type === '@raftchart.note' ? [one.note] : []));
export const textsOf = (moments: readonly TracedMoment[], kind: ClusterNote['note']['kind']) =>
  notesIn(moments).flatMap((note) => (note.kind === kind && 'text' in note ? [note.text] : []));
export const leadersIn = (playground: Playground) =>
  playground.servers.filter(({ role }) => role.startsWith('leader')).map(({ id }) => id);
