/** Checks one step of one server against the invariants, given the history and the other servers. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import {
  type ClusterHistory,
  type ClusterView,
  logOf,
  type ServerView,
} from '../../../spec/properties/cluster-view.ts';
import type { Invariant, Violation } from '../../../spec/properties/invariants.ts';
import { type History, staleRead, type TakenStep } from './history-variables.ts';
import type { LocalState } from './local-state.ts';
import { previousViewOf, seenEntriesIn, stepView, viewOf, votesIn } from './views.ts';

export interface JudgedStep {
  readonly before: LocalState;
  readonly step: TakenStep;
  /**
   * Returns the views of all servers except the one that took the step. Called only if an invariant needs
   * them.
   */
  readonly others: () => readonly ServerView[];
  readonly past: History;
}

/** Returns the first violation, or null. */
export function judgeStep(
  invariants: readonly Invariant[],
  { before, step, others, past }: JudgedStep,
): Violation | null {
  const own = viewOf(step.after);
  const server = own.state.id;
  const otherViews = once(others);
  const servers = once(
    () => new Map([...otherViews(), own].map((one): [NodeId, ServerView] => [one.state.id, one])),
  );
  const seenEntries = once(() => seenEntriesIn([before.server, ...otherViews().map(logOf)]));
  const view: ClusterView = {
    get servers() {
      return servers();
    },
    step: stepView(server, step),
  };
  const history: ClusterHistory = {
    previousViews: new Map(),
    leaders: past.leaders,
    get votes() {
      const { currentTerm } = own.state;
      return new Map([[currentTerm, votesIn(currentTerm, server, otherViews())]]);
    },
    get seenEntries() {
      return seenEntries();
    },
    committed: past.committed,
    applied: past.committed.map(({ entry }) => entry),
  };
  const previous = previousViewOf(before);
  for (const { id, name, check } of invariants) {
    const seen = check(own, previous, view, history);
    if (seen !== null) return { id, name, server, seen };
  }
  const stale = staleRead(past, step);
  if (stale !== null) return { id: 'I15', name: 'reads are linearizable', server, seen: stale };
  if (step.broken === null) return null;
  return { id: 'halt', name: 'the core neither halts nor throws', server, seen: step.broken };
}

/** Computes the value when it is needed for the first time. */
function once<Value>(compute: () => Value): () => Value {
  let known: { readonly value: Value } | null = null;
  return () => {
    known ??= { value: compute() };
    return known.value;
  };
}
