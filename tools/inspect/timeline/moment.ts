/** One moment on the timeline: an event of one actor, or of the whole cluster. */

import type { ClusterNote, KnownView, TraceLine } from '../protocol/inspection.ts';
import type { BriefMessage } from './brief-message.ts';
import type { StepFacts } from './step-facts.ts';

/** A state value of XState: 'silent', or { follower: 'silent' }. */
export type StateValue = string | { readonly [name: string]: StateValue };

export interface Moment {
  /** Counts from 0. It does not change when older moments are dropped. */
  readonly number: number;
  /** According to the clock of the server or program that sent it. */
  readonly timeMs: number;
  /** 'n1'; null: it concerns the whole cluster. */
  readonly actor: string | null;
  /** Null for a note. */
  readonly event: { readonly type: string } | null;
  /** The sender; null: a timer, the disk or a client. */
  readonly from: string | null;
  /** The state after the event; null for a note. */
  readonly snapshot: Snapshot | null;
  /** The message that arrived from `from`; null: none. */
  readonly message: BriefMessage | null;
  /** Only for a Raft server. Null if the step has no requests, responses or votes. */
  readonly facts: StepFacts | null;
  readonly note: ClusterNote['note'] | null;
}

/** The last known state of an actor. */
export interface Snapshot {
  readonly value: StateValue;
  readonly context: unknown;
  readonly status: string;
  /** Only for a Raft server. */
  readonly view: KnownView | null;
  readonly lines: readonly TraceLine[];
  /** The transitions that an XState program took, if the trace records them: see `KnownStep`. */
  readonly taken?: readonly string[];
}

/** The paths of all active states and their ancestors: 'follower', 'follower.silent'. */
export function activePaths(value: StateValue, above = ''): readonly string[] {
  if (typeof value === 'string') return value === '' ? [] : pathsOf(above, value);
  return Object.entries(value).flatMap(([name, inner]) => {
    const path = above === '' ? name : `${above}.${name}`;
    return [path, ...activePaths(inner, path)];
  });
}

function pathsOf(above: string, value: string): readonly string[] {
  const names = value.split('.');
  return names.map((_, position) =>
    [above, ...names.slice(0, position + 1)].filter((name) => name !== '').join('.'),
  );
}
