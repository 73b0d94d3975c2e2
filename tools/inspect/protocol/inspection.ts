/**
 * The inputs of a timeline: steps of Raft servers, notes about the cluster, and messages of XState programs.
 */

import type { StatelyActorEvent, StatelyEventEvent, StatelySnapshotEvent } from '@statelyai/inspect';
import type {
  EndLine,
  GapLine,
  LifeLine,
  LogLine,
  StepLine,
} from '../../../runtime/raft/trace/trace-lines.ts';
import type { TraceView } from '../../../runtime/raft/trace/trace-view.ts';

/** A line of `raftchart serve --trace`: tools/trace/README.md describes them. */
export type TraceLine = LifeLine | LogLine | StepLine | GapLine | EndLine;

/** Each of them becomes a moment on the timeline. */
export type TracedMoment = TracedStep | ClusterNote;

/** A step of a Raft server, or the end of a gap in its trace. */
export interface TracedStep {
  readonly type: '@raftchart.step';
  readonly server: string;
  readonly timeMs: number;
  /** In order: a `life` line and `log` lines come before the step that follows them. */
  readonly lines: readonly TraceLine[];
  /** The state after them. */
  readonly view: KnownView;
}

/**
 * A message of @statelyai/inspect, which any XState program can send. An actor begins with `@xstate.actor`.
 * Each step is one `@xstate.event` and then one `@xstate.snapshot` with the same event.
 */
export type Inspection = ActorInspection | EventInspection | SnapshotInspection | ClusterNote;

/** The inspector's server also translates Raft steps into these messages: see `raft-messages.ts`. */
interface OfRaftServer {
  /** The step, attached to the server's snapshot message. Null on the other messages, which add nothing. */
  readonly raft?: TracedStep | null;
}

export type ActorInspection = StatelyActorEvent & OfRaftServer;
export type EventInspection = StatelyEventEvent & OfRaftServer;
export type SnapshotInspection = StatelySnapshotEvent & OfRaftServer & { readonly known?: KnownStep };

/**
 * Details of a step that the explorer and simulator of tools/system record, but XState's inspector does not.
 */
export interface KnownStep {
  readonly sent: readonly { readonly to: string; readonly event: { readonly type: string } }[];
  /** The transitions that were taken: 'lent Acquire 1' is the second one of this state for this event. */
  readonly taken: readonly string[];
}

/** The known fields of a server. Traces of the simulator and the explorer may lack the others. */
export type KnownView = Partial<Omit<TraceView, 'logStart'>> &
  Pick<TraceView, 'role' | 'currentTerm' | 'votedFor' | 'commitIndex' | 'lastApplied' | 'durableIndex'> &
  Pick<TraceView, 'lastLogIndex'> & { readonly logStart: Pick<TraceView['logStart'], 'index'> };

/** The cut links, as scenarios write them: `partition n1 | n2 n3`, `cut n1->n2`. */
export interface Partition {
  /** Empty: only single links are cut. */
  readonly sides: readonly (readonly string[])[];
  /** Further links, in one direction: 'n1->n2'. */
  readonly cuts: readonly string[];
}

/** An event of the cluster that no chart handles. */
export interface ClusterNote {
  readonly type: '@raftchart.note';
  /** Milliseconds since 1970, or since the beginning of a simulation. */
  readonly timeMs: number;
  readonly note:
    | {
        readonly kind: 'down' | 'up';
        readonly server: string;
        readonly text: string;
        /** The server has never reported its name, so `server` is the address at which it was expected. */
        readonly isUnnamed?: true;
      }
    /** A paused server takes no steps until it resumes. */
    | { readonly kind: 'pause' | 'resume'; readonly server: string; readonly text: string }
    | { readonly kind: 'lost'; readonly from: string; readonly to: string; readonly text: string }
    | ({ readonly kind: 'partition'; readonly text: string } & Partition)
    /** The number of messages that were dropped because the consumer was too slow. */
    | { readonly kind: 'dropped'; readonly server: string | null; readonly count: number }
    /**
     * A violation of an invariant of spec/invariants.ts, or of another property that `id` names. If `id` is
     * null, the text is a complete sentence.
     */
    | {
        readonly kind: 'violation';
        readonly server: string | null;
        readonly id: string | null;
        readonly text: string;
      }
    /** A caption of a tour, or a command of a script. */
    | { readonly kind: 'story' | 'command'; readonly text: string };
}
