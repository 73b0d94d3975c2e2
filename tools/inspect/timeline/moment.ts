/** The records that a timeline consists of, and the state of an actor after each of them. */

import type { ClusterNote, KnownView, TraceLine } from '../protocol/inspection.ts';
import type { BriefMessage } from './brief-message.ts';
import type { StepFacts } from './step-facts.ts';

/** A state value of XState: 'silent', or { follower: 'silent' }. */
export type StateValue = string | { readonly [name: string]: StateValue };

/**
 * A moment is one record on the timeline of a run. It is either a step (one actor handled one event) or a
 * note (something that no chart handles, such as a crash, a partition or a tour's caption). An actor is a
 * Raft server or an actor of another XState program.
 *
 * Moments are numbered consecutively across all actors, and the inspector addresses a point in a run by this
 * number, not by time: several moments can have the same time. A `moment` of type `number` is such a number,
 * and "the state at a moment" is the state just after it.
 */
export interface Moment {
  /** The position on the timeline, counted from 0. It does not change when older moments are dropped. */
  readonly number: number;
  /** When it happened, by the clock of the server or program that reported it. */
  readonly timeMs: number;
  /** The actor that the moment is about, such as 'n1'. Null if it is about the whole cluster. */
  readonly actor: string | null;
  /** The event that the actor handled. Null for a note. */
  readonly event: { readonly type: string } | null;
  /** The actor that sent the event. Null if the event came from a timer, the disk or a client. */
  readonly from: string | null;
  /** The state after the event; null for a note. */
  readonly snapshot: Snapshot | null;
  /** The message that arrived from `from`; null: none. */
  readonly message: BriefMessage | null;
  /** The client requests, responses and vote in a Raft server's step. Null if there are none. */
  readonly facts: StepFacts | null;
  readonly note: ClusterNote['note'] | null;
}

/** The state of an actor after a step. This is a snapshot in XState's sense, not a Raft snapshot. */
export interface Snapshot {
  readonly value: StateValue;
  readonly context: unknown;
  readonly status: string;
  /** The fields of a Raft server's state that its trace records. Null for any other actor. */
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
