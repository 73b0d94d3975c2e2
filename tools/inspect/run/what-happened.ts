/**
 * The types that describe a run for display: roles, entries, messages, requests and events. `RunHistory`
 * derives them from the timeline. Fields named `…In`, `since` and `until` hold moment numbers (see `Moment`),
 * not times.
 */

import type { ClientNote } from '../protocol/inspection.ts';
import type { Flight } from '../timeline/flights.ts';

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader' | 'halted' | 'other';

/** A period in which a server's role, term and availability do not change. */
export interface Period {
  readonly since: number;
  /** Null if the period has not ended. */
  readonly until: number | null;
  readonly role: Role;
  /** The role, or the state value of another program: 'green', 'paying.card'. */
  readonly state: string;
  /** 0 for an actor that is not a Raft server. */
  readonly term: number;
  readonly availability: 'up' | 'down' | 'paused';
}

/** An entry in the log of one server. */
export interface LoggedEntry {
  readonly server: string;
  readonly index: number;
  readonly term: number;
  /** 'x=1', 'no-op', '+n4'. */
  readonly text: string;
  readonly appendedIn: number;
  /** The moment at which the entry became durable on this server. */
  readonly storedIn: number | null;
  /** The moment at which this server learned that the entry is committed. */
  readonly committedIn: number | null;
  /** The moment at which this server's state machine finished applying the entry. */
  readonly appliedIn: number | null;
  /** The moment at which the entry was overwritten or truncated. */
  readonly removedIn: number | null;
}

export type MessageKind = 'heartbeat' | 'entries' | 'preVote' | 'vote' | 'snapshot' | 'transfer' | 'other';

export interface DrawnMessage {
  readonly flight: Flight;
  readonly kind: MessageKind;
  readonly isResponse: boolean;
  /** True for a vote that was not granted, and for a rejected AppendEntries. */
  readonly isRejection: boolean;
  /** The entries that it carries: 'x=1'. */
  readonly entries: readonly string[];
}

/** A client request, from its arrival to its response. */
export interface ClientRequest {
  readonly server: string;
  readonly kind: 'put' | 'read' | 'other';
  readonly text: string;
  readonly arrivedIn: number;
  /** Null while the request is pending. */
  readonly respondedIn: number | null;
  readonly outcome: 'done' | 'refused' | 'unknown' | null;
  /** The index of its entry, or the read index of a completed read. Null if it has neither. */
  readonly index: number | null;
  /** The term of its entry; null: it has none. */
  readonly term: number | null;
}

/** A request of the inspector's own client. Only of these does the run know what the client received. */
export interface OwnRequest {
  readonly sent: ClientNote;
  readonly sentIn: number;
  response: { readonly text: string; readonly moment: number } | null;
}

export interface Leadership {
  readonly leader: string;
  readonly term: number;
  readonly since: number;
  readonly until: number | null;
}

/** A new leader, and the reason for the change. */
export interface LeaderChange {
  /** The event that led to the change: 'n2 is killed'. */
  readonly cause: RunEvent;
  /** The moment of the cause, or of the winner's candidacy: the report of a kill may come after that. */
  readonly since: number;
  /** The election of the new leader: 'n4 leads term 4'. Null if there is no new leader yet. */
  readonly result: RunEvent | null;
  /** How long the cluster had no leader. Without a `result`, it counts up to the newest moment. */
  readonly withoutLeaderMs: number;
}

/** A run aggregated into columns: see `columnsOf`. */
export interface Columns {
  /** Column `c` shows the moments from edges[c] to edges[c + 1] - 1. */
  readonly edges: ArrayLike<number>;
  /** The number of client requests that arrived, excluding rejected ones. */
  readonly requests: Uint32Array;
  readonly servers: ReadonlyMap<string, ServerColumns>;
}

export interface ServerColumns {
  /** The number of entries that were added to the log. */
  readonly entries: Uint32Array;
  /** 1 for each column in which a message from the leader arrived, otherwise 0. */
  readonly isHeard: Uint8Array;
  /** The most significant period of each column: leader before candidate before follower. */
  readonly periods: readonly (Period | null)[];
}

/** A period in which a server was cut off from the majority. */
export interface CutOff {
  readonly server: string;
  readonly since: number;
  readonly until: number | null;
}

/**
 * 'headline': shown at every zoom level (a new leader, a crash, a violated invariant). 'step': notable (a
 * vote, a put, a commit). 'routine': heartbeats, disk writes and other steps that are collapsed.
 */
export type Weight = 'headline' | 'step' | 'routine';

/** The description of a moment: 's4 leads term 4', 's1 votes for s4', 'x=3 is committed'. */
export interface RunEvent {
  readonly moment: number;
  readonly server: string | null;
  readonly text: string;
  readonly weight: Weight;
}
