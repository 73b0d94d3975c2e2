/**
 * The inputs of a timeline: steps of Raft servers, notes about the cluster, and messages of XState programs.
 */

import type { StatelyActorEvent, StatelyEventEvent, StatelySnapshotEvent } from '@statelyai/inspect';
import type {
  EndLine,
  GapLine,
  IncarnationLine,
  LogLine,
  StepLine,
} from '../../../runtime/raft/trace/trace-lines.ts';
import type { TraceView } from '../../../runtime/raft/trace/trace-view.ts';

/** A line of `raftchart serve --trace`: tools/trace/README.md describes them. */
export type TraceLine = IncarnationLine | LogLine | StepLine | GapLine | EndLine;

/** What a trace is converted to. The timeline turns each step and each note into one `Moment`. */
export type TracedMoment = TracedStep | ClusterNote;

/** A step of a Raft server, or its state after a gap (steps that were dropped from its trace). */
export interface TracedStep {
  readonly type: '@raftchart.step';
  readonly server: string;
  readonly timeMs: number;
  /**
   * The trace lines in order. The line of the step is last. After a start of the server, a `life` line and
   * `log` lines precede it.
   */
  readonly lines: readonly TraceLine[];
  /** The server's state after these lines. */
  readonly view: KnownView;
}

/**
 * A message of @statelyai/inspect, which any XState program can send. An actor begins with `@xstate.actor`.
 * Each step is one `@xstate.event` and then one `@xstate.snapshot` with the same event.
 */
export type Inspection = ActorInspection | EventInspection | SnapshotInspection | ClusterNote;

/** The inspector's server also translates Raft steps into these messages: see `raft-messages.ts`. */
interface OfRaftServer {
  /**
   * The Raft step, set on the server's snapshot message. Null on the other messages that are generated for
   * the same step, which the timeline ignores. Absent on the messages of other programs.
   */
  readonly raft?: TracedStep | null;
}

export type ActorInspection = StatelyActorEvent & OfRaftServer;
export type EventInspection = StatelyEventEvent & OfRaftServer;
export type SnapshotInspection = StatelySnapshotEvent & OfRaftServer & { readonly known?: KnownStep };

/**
 * Details of a step that the kit's explorer and simulator record, but XState's inspector does not.
 */
export interface KnownStep {
  readonly sent: readonly { readonly to: string; readonly event: { readonly type: string } }[];
  /**
   * The transitions that were taken, each as state, event and an index from 0 among the transitions that
   * share both: 'lent Acquire 1'.
   */
  readonly taken: readonly string[];
}

/** The state of a server as far as its trace records it. Another spec may lack the optional fields. */
export type KnownView = Partial<Omit<TraceView, 'logStart'>> &
  Pick<TraceView, 'role' | 'currentTerm' | 'votedFor' | 'commitIndex' | 'lastApplied' | 'durableIndex'> &
  Pick<TraceView, 'lastLogIndex'> & { readonly logStart: Pick<TraceView['logStart'], 'index'> };

/** The cut links, as scenarios write them: `partition n1 | n2 n3`, `cut n1->n2`. */
export interface Partition {
  /** The groups of servers that cannot reach each other. Empty if only single links are cut. */
  readonly sides: readonly (readonly string[])[];
  /** Additional links that are cut, each in one direction: 'n1->n2'. */
  readonly cuts: readonly string[];
}

/** A request of the inspector's own client, or the response to it. */
export interface ClientNote {
  readonly kind: 'client';
  readonly server: string;
  /** The same in both notes about a request. */
  readonly id: number;
  readonly verb: 'put' | 'read';
  readonly isResponse: boolean;
  /** 'read x on n1: waiting', and then 'read x on n1: "1"'. */
  readonly text: string;
}

/** A note: something that happened to the cluster but is not a step of a chart, such as a crash. */
export interface ClusterNote {
  readonly type: '@raftchart.note';
  /** Milliseconds since 1970, or since the beginning of a simulation. */
  readonly timeMs: number;
  readonly note:
    | {
        /** `disconnected`: its trace does not arrive, and it is unknown whether the server is running. */
        readonly kind: 'down' | 'disconnected';
        readonly server: string;
        readonly text: string;
        /**
         * How it is known to be down: its process was killed, its trace ends with or without an `end` line,
         * or its port refuses connections. Default: 'killed'.
         */
        readonly cause?: 'killed' | 'stopped' | 'traceEnds' | 'refused';
        /** The server has never reported its name, so `server` is the address at which it was expected. */
        readonly isUnnamed?: true;
        /** It was already down when the inspector connected, so the time is not that of the fault. */
        readonly wasDown?: true;
      }
    /** A paused server takes no steps until it resumes. */
    | { readonly kind: 'up' | 'pause' | 'resume'; readonly server: string; readonly text: string }
    | { readonly kind: 'lost'; readonly from: string; readonly to: string; readonly text: string }
    | ({ readonly kind: 'partition'; readonly text: string } & Partition)
    /** The number of messages that were dropped because the consumer was too slow. */
    | { readonly kind: 'dropped'; readonly server: string | null; readonly count: number }
    /**
     * A violation of an invariant of spec/properties, or of another property that `id` names. If `id` is
     * null, the text is a complete sentence.
     */
    | {
        readonly kind: 'violation';
        readonly server: string | null;
        readonly id: string | null;
        readonly text: string;
      }
    | ClientNote
    /** A caption of a tour, a command of a script, or why the inspector has rejected a program's message. */
    | { readonly kind: 'story' | 'command' | 'rejected'; readonly text: string };
}
