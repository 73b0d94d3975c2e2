/** The history variables that the invariants need. They are part of the explored state. */

import type { NodeId, Term } from '../../../generated/vocabulary.ts';
import {
  type CommittedEntry,
  decidingConfigurations,
  entryIn,
  isLeader,
  lastIndexOf,
} from '../../../spec/properties/cluster-view.ts';
import type { LocalEvent, LocalState, LocalStep } from './local-state.ts';

export interface History {
  /** The leader of each term. */
  readonly leaders: ReadonlyMap<Term, NodeId>;
  /** committed[i] has index i + 1. */
  readonly committed: readonly CommittedEntry[];
  /** Pending reads, by token. */
  readonly reads: ReadonlyMap<number, OpenRead>;
}

export interface OpenRead {
  readonly server: NodeId;
  /**
   * The highest commit index of any server when the read arrived. The read must reflect all entries up to
   * this index. @thesis §6.4
   */
  readonly mustSee: number;
}

export const noHistory: History = { leaders: new Map(), committed: [], reads: new Map() };

/** A step with the event that caused it. */
export type TakenStep = LocalStep & { readonly localEvent: LocalEvent };

/** The history after the step. Returns the same object if nothing was added. */
export function historyAfter(history: History, step: TakenStep, before: LocalState): History {
  const reads = readsAfter(history, step);
  const { running, server } = step.after;
  if (!running) return reads === history.reads ? history : { ...history, reads };
  const { id, role, currentTerm, commitIndex } = server;
  const { leaders, committed } = history;
  const hasWon = isLeader({ running, role }) && leaders.get(currentTerm) !== id;
  if (!hasWon && commitIndex <= committed.length && reads === history.reads) return history;
  return {
    leaders: hasWon ? new Map([...leaders, [currentTerm, id]]) : leaders,
    committed: [...committed, ...newlyCommitted(server, committed.length, lastIndexOf(before.server))],
    reads,
  };
}

/**
 * Returns an error message if a read in this step misses an entry that was committed before the read arrived.
 * @thesis §6.4
 */
export function staleRead({ reads, committed }: History, { answers, after }: LocalStep): string | null {
  for (const { outcome, token } of answers) {
    const mustSee = reads.get(token)?.mustSee ?? committed.length;
    const { lastApplied } = after.server;
    if (outcome === 'readable' && lastApplied < mustSee)
      return `It answers a read after applying entry ${lastApplied}, but entry ${mustSee} was committed before the read.`;
  }
  return null;
}

function readsAfter({ reads, committed }: History, step: TakenStep): History['reads'] {
  const { localEvent, answers, after } = step;
  const { id } = after.server;
  if (localEvent.type === 'ClientRead') {
    const isAnswered = answers.some(({ token }) => token === localEvent.token);
    const read = { server: id, mustSee: committed.length };
    return isAnswered ? reads : new Map([...reads, [localEvent.token, read]]);
  }
  if (reads.size === 0) return reads;
  const isLost = localEvent.type === 'Crashed';
  const answered = new Set(answers.map(({ token }) => token));
  const open = [...reads].filter(
    ([token, { server }]) => !(answered.has(token) || (isLost && server === id)),
  );
  return open.length === reads.size ? reads : new Map(open);
}

/**
 * The entries that the server has committed beyond the first `known`. Stops at a compacted entry: it is
 * covered by a snapshot, and was added to the history when another server committed it.
 */
function newlyCommitted(
  server: LocalState['server'],
  known: number,
  lastIndexBefore: number,
): readonly CommittedEntry[] {
  const { currentTerm, commitIndex } = server;
  const by = decidingConfigurations(server, lastIndexBefore);
  const more: CommittedEntry[] = [];
  for (let index = known + 1; index <= commitIndex; index += 1) {
    const entry = entryIn(server, index);
    if (entry === undefined) break;
    more.push({ entry, in: currentTerm, by });
  }
  return more;
}
