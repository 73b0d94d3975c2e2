/** Finds the questions to offer at a moment of the run: what is expected there, but has not happened yet. */

import { fateAt } from '../../run/entry-fate.ts';
import { entryText } from '../../run/entry-text.ts';
import type { RunHistory } from '../../run/run-history.ts';
import { completeSince } from '../../timeline/complete-steps.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import type { TracedEntry } from '../../timeline/traced-log.ts';
import type { AskedEntry, Question } from './question.ts';

const MAX_CANDIDATES = 2;

export function openQuestions(timeline: Timeline, run: RunHistory, moment: number): readonly Question[] {
  const servers = timeline
    .actorsAt(moment)
    .map(({ id }) => ({ id, view: timeline.snapshotAt(id, moment)?.view ?? null }))
    .filter(({ view }) => view !== null);
  const inRole = (...roles: readonly string[]) =>
    servers.filter(({ view }) => roles.includes(view?.role.split('.')[0] ?? '')).map(({ id }) => id);
  const questions: Question[] = [];
  const request = run.requests.findLast(({ arrivedIn }) => arrivedIn <= moment);
  const isWaiting = request !== undefined && (request.respondedIn ?? Number.POSITIVE_INFINITY) > moment;
  if (isWaiting && completeSince(timeline, request.server, moment) <= request.arrivedIn)
    questions.push({ kind: 'client', server: request.server, arrivedIn: request.arrivedIn });
  const ids = servers.map(({ id }) => id);
  const entry = openEntry(timeline, ids, moment);
  if (entry !== null && fateAt(timeline, entry, moment) !== 'unknown')
    questions.push({ kind: 'entry', ...entry });
  const hasLeader = run.leaderAt(moment) !== null;
  if (servers.length > 0 && !hasLeader) questions.push({ kind: 'noLeader' });
  const candidates = inRole('candidate', 'preCandidate').slice(0, MAX_CANDIDATES);
  // "Why is there no leader?" already covers a single candidate.
  if (candidates.length > 1 || hasLeader)
    questions.push(...candidates.map((server) => ({ kind: 'candidate', server }) as const));
  return questions;
}

export function questionText(question: Question): string {
  switch (question.kind) {
    case 'entry':
      return `Why is ${quoted(question.text)} not committed?`;
    case 'noLeader':
      return 'Why is there no leader?';
    case 'candidate':
      return `Why does ${question.server} not win?`;
    case 'client':
      return 'Why does the client get no response?';
  }
}

/** Quotes a plain word, which would otherwise read as part of the sentence: "a", but x=1. */
const quoted = (text: string) => (/^[^\s=]+$/.test(text) ? `"${text}"` : text);

/** The oldest entry after the committed ones. Commands take precedence over other entries. */
function openEntry(timeline: Timeline, servers: readonly string[], moment: number): AskedEntry | null {
  const commitIndex = timeline.commits.indexAt(moment);
  const open = servers.flatMap((id) => entriesAfter(timeline.logAt(id, moment), commitIndex));
  const oldest = (entries: readonly TracedEntry[]) =>
    entries.toSorted((one, other) => one.index - other.index || one.term - other.term)[0];
  const entry = oldest(open.filter(({ kind }) => kind === 'command')) ?? oldest(open);
  return entry === undefined ? null : askedEntry(entry);
}

function entriesAfter(last: TracedEntry | null, index: number): readonly TracedEntry[] {
  const entries: TracedEntry[] = [];
  for (let one = last; one !== null && one.index > index; one = one.previous) entries.push(one);
  return entries;
}

/** Names an entry for a question. A no-op is named with its term, because every term has one. */
export function askedEntry(entry: TracedEntry): AskedEntry {
  const { index, term, kind } = entry;
  const text = entryText(entry);
  return { index, term, text: kind === 'noop' ? `the ${text} of term ${term}` : text };
}
