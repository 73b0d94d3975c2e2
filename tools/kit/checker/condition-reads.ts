/** Records what a condition reads of its snapshots, itself or in any function that it calls. */

import type { AnyActorRef, AnyMachineSnapshot } from 'xstate';

export interface Reads {
  /** The names of the fields of contexts. */
  readonly fields: Set<PropertyKey>;
  hasChild: boolean;
}

let current: Reads | null = null;

export function withReads<Result>(reads: Reads, condition: () => Result): Result {
  current = reads;
  try {
    return condition();
  } finally {
    current = null;
  }
}

export function recordReadsOf(snapshot: AnyMachineSnapshot, children: readonly AnyActorRef[]): void {
  for (const child of children) {
    const ofChild = child.getSnapshot();
    child.getSnapshot = () => {
      if (current !== null) current.hasChild = true;
      return ofChild;
    };
  }
  if (!(snapshot.context instanceof Object)) return;
  snapshot.context = new Proxy(snapshot.context, {
    get: (context, field) => {
      current?.fields.add(field);
      return context[field];
    },
  });
}
