/** The lines of a trace, one JSON object each. The format is documented in tools/trace/README.md. */

import type {
  BatchLimits,
  CompactionLimits,
  Configuration,
  FlowLimits,
  LeaseLimits,
  LogEntry,
  LogPosition,
  NodeId,
  PreferredServer,
  SnapshotMetadata,
} from '../../../generated/vocabulary.ts';
import { jsonLine } from '../../base/visible-text.ts';
import type { TraceView } from './trace-view.ts';
import type { SerializedEffect, ToBase64 } from './traced-values.ts';

export const TRACE_VERSION = 3;

/**
 * The version of the spec's guards, actions and server state, which a chart's digest does not cover. Raise it
 * in each release that changes any of them, so that validators do not flag the steps of other releases as
 * illegal.
 */
export const RULES_VERSION = 6;

/** In a trace of a whole cluster, every line names its server. */
export interface NamedServer {
  readonly server?: NodeId;
}

/**
 * The first line of an incarnation: one run of a server from start to stop, which traces call a `life`.
 * LogLines follow, with the entries up to `lastLogIndex`.
 */
export interface IncarnationLine {
  readonly kind: 'life';
  readonly format: 'raftchart-trace';
  readonly version: typeof TRACE_VERSION;
  readonly raftchart: string;
  readonly chart: string;
  /** The RULES_VERSION of the writer. Absent in traces of the first releases. */
  readonly rules?: number;
  readonly time: number;
  readonly server: NodeId;
  /** The name of the Raft group, if the server runs in a RaftHost; otherwise absent. */
  readonly group?: string;
  /** Applies until the log has a configuration. */
  readonly configuration: Configuration;
  readonly batchLimits: BatchLimits;
  readonly flowLimits: FlowLimits;
  readonly compactionLimits: CompactionLimits;
  /** Absent if no server is preferred as leader. */
  readonly priorities?: readonly PreferredServer[];
  /** Absent if no leases are used. */
  readonly leaseLimits?: LeaseLimits;
  readonly image: {
    readonly currentTerm: number;
    readonly votedFor: NodeId | null;
    readonly snapshot: SnapshotMetadata | null;
    readonly logStart: LogPosition;
    readonly lastLogIndex: number;
  };
  /**
   * The entries up to `image.logStart` that the server has, but a stream leaves out. Absent if there are none,
   * or more than MAX_OMITTED_ENTRIES.
   */
  readonly omitted?: readonly OmittedRun[];
}

/** Bounds the time for which a new stream blocks the server, and the memory that its reader needs. */
export const MAX_OMITTED_ENTRIES = 250_000;

/** Consecutive entries of one term and kind. */
export interface OmittedRun extends Pick<LogEntry, 'term' | 'kind'> {
  /** The size of each command, in bytes. */
  readonly sizes: number[];
}

/** Entries of the log, in order, directly after a life line or a gap line. */
export interface LogLine extends NamedServer {
  readonly kind: 'log';
  readonly entries: readonly unknown[];
}

export interface StepLine extends NamedServer {
  readonly kind: 'step';
  readonly step: number;
  readonly time: number;
  readonly event: unknown;
  readonly orders: readonly SerializedEffect[];
  readonly after: Partial<TraceView>;
  /** The message of the error that the step threw. No step follows it. */
  readonly threw?: string;
}

/** Steps were dropped from the trace. `state` is the state after the last of them. */
export interface GapLine extends NamedServer {
  readonly kind: 'gap';
  readonly dropped: number;
  /** The number of the next step. */
  readonly step: number;
  readonly time: number;
  readonly state: unknown;
  /** The keys of each Map in `state`, in their order. An object sorts the keys that are integers. */
  readonly mapKeys?: Readonly<Record<string, readonly string[]>>;
  readonly timers: readonly string[];
  /** The gap did not change the log up to this index. LogLines follow with the later entries. */
  readonly keptTo: number;
  readonly lastLogIndex: number;
}

/** The server was stopped, and the trace was closed. */
export interface EndLine extends NamedServer {
  readonly kind: 'end';
  /** Number of steps in this life. */
  readonly steps: number;
  /** How many steps at the end were dropped. */
  readonly dropped: number;
  readonly time: number;
}

/** The first line of a file that holds a whole cluster. */
export interface ClusterLine {
  readonly kind: 'cluster';
  readonly format: 'raftchart-trace';
  readonly version: typeof TRACE_VERSION;
  /** The program that wrote the file: 'simulator'. */
  readonly writer: string;
  /**
   * The meaning of `time`: simulated milliseconds since the run began, or the number of a step of the run.
   */
  readonly clock: 'simulated' | 'steps';
}

/** An event that is not a step of any server. Only traces of a whole cluster have such lines. */
export type IncidentLine =
  /** The process died. */
  | { readonly kind: 'crash'; readonly time: number; readonly server: string; readonly text: string }
  /** The server is replaced by a machine with an empty disk, possibly under another name. */
  | { readonly kind: 'replaced'; readonly time: number; readonly server: string; readonly by: string }
  /** The message will never arrive. */
  | {
      readonly kind: 'lost';
      readonly time: number;
      readonly from: string;
      readonly to: string;
      readonly message: unknown;
    }
  /** All links that are cut from now on, each in one direction: 'n1->n2'. */
  | { readonly kind: 'links'; readonly time: number; readonly cut: readonly string[] }
  /** An invariant does not hold. `server` is null if it concerns the whole cluster. */
  | {
      readonly kind: 'violation';
      readonly time: number;
      readonly server: string | null;
      readonly id: string;
      readonly text: string;
    }
  /** Anything else. `text` is human-readable; a note without it is meant for tools. */
  | {
      readonly kind: 'note';
      readonly time: number;
      readonly what: string;
      readonly text?: string;
      readonly details?: unknown;
    };

/** A log line ends when it has about this many characters. */
const LINE_CHARACTERS = 65_536;

export function* logLines(
  entries: readonly LogEntry[],
  base64: ToBase64,
  named: NamedServer = {},
): Generator<string> {
  const lineOf = (texts: readonly unknown[]) =>
    jsonLine({ kind: 'log', ...named, entries: texts } satisfies LogLine);
  let texts: unknown[] = [];
  let characters = 0;
  for (const entry of entries) {
    const { term, index, kind, configuration } = entry;
    const command = { base64: base64(commandOf(entry)) };
    texts.push({ term, index, kind, configuration, command });
    characters += 80 + command.base64.length;
    if (characters < LINE_CHARACTERS) continue;
    yield lineOf(texts);
    texts = [];
    characters = 0;
  }
  if (texts.length > 0) yield lineOf(texts);
}

const noBytes = new Uint8Array(0);

/** Returns no bytes if the entry is no longer on disk: it may be compacted before the line is written. */
export function commandOf(entry: LogEntry): Uint8Array {
  try {
    return entry.command;
  } catch {
    return noBytes;
  }
}
