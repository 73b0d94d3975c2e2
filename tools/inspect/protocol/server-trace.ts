/** Replays the trace of one server, across restarts, and computes its state after every step. */

import type { GapLine, IncarnationLine, StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import type { TraceView } from '../../../runtime/raft/trace/trace-view.ts';
import { senderIn } from '../../trace/line-kinds.ts';
import type { ClusterNote, KnownView, TracedMoment, TracedStep, TraceLine } from './inspection.ts';

/** A step line that has all of these fields carries the whole state, as the first one after a start does. */
const mainFields = ['role', 'currentTerm', 'commitIndex', 'lastLogIndex', 'logStart'];

export class ServerTrace {
  #server: string;
  #life: IncarnationLine | null = null;
  /** The state after the last step. Null before the first step after a start. */
  #view: TraceView | null = null;
  /**
   * A private copy of the state, which `follow` may update in place because no returned step refers to it. It
   * is the same object as `#view`, or null if `#view` has been returned.
   */
  #ownView: TraceView | null = null;
  readonly #log = new LogTerms();
  /** Lines that belong to the next step, or to a log that is still incomplete. */
  #waiting: TraceLine[] = [];
  /** A gap whose log lines have not all arrived yet. */
  #gap: GapLine | null = null;

  /**
   * `server` is the name to use until a `life` line provides one. A trace that begins with a gap has no such
   * line.
   */
  constructor(server = 'server') {
    this.#server = server;
  }

  /** Takes a parsed trace line, and returns the steps and notes that it completes. */
  take(line: TraceLine): readonly TracedMoment[] {
    if (line.kind === 'log') {
      this.#waiting.push(line);
      for (const entry of line.entries) this.#log.add(entry as TracedPosition);
      return this.#isLogComplete() ? this.#endGap() : [];
    }
    if (this.#shouldSkip(line)) return [];
    const before = this.#endGap();
    switch (line.kind) {
      case 'life':
        this.#begin(line);
        return before;
      case 'step':
        return [...before, this.#step(line)];
      case 'gap':
        return [...before, ...this.#beginGap(line)];
      case 'end':
        return [...before, ...this.#end(line.time, line.dropped)];
    }
  }

  /**
   * A file may contain only the tail of a trace. Steps are deltas, so they are skipped until the first
   * complete state.
   */
  #shouldSkip(line: TraceLine): boolean {
    if (line.kind !== 'step' && line.kind !== 'end') return false;
    if (this.#life !== null || this.#view !== null || this.#gap !== null) return false;
    if (line.kind === 'step' && mainFields.every((field) => field in line.after)) return false;
    this.#server = senderIn(line) ?? this.#server;
    return true;
  }

  /**
   * A fast path that applies a step without returning it. Returns false, and does nothing, if the line needs
   * `take`: it is not a step, no state is known yet, or earlier lines are waiting to be returned with it.
   */
  follow(line: TraceLine): boolean {
    if (line.kind !== 'step' || this.#view === null || this.#gap !== null || this.#waiting.length > 0)
      return false;
    this.#ownView ??= { ...this.#view };
    this.#view = Object.assign(this.#ownView, line.after);
    this.#followLog(line);
    return true;
  }

  #begin(life: IncarnationLine): void {
    this.#life = life;
    this.#server = life.server;
    this.#view = null;
    this.#waiting = [life];
    this.#log.begin(life.image.logStart);
  }

  #step(line: StepLine): TracedStep {
    this.#followLog(line);
    this.#waiting.push(line);
    return this.#arrive(line.time, viewAfter(this.#view, line.after));
  }

  /** The `saveEntries` effects contain every entry, so the log can be rebuilt from them. */
  #followLog({ orders }: StepLine): void {
    for (const effect of orders) {
      if (effect[0] === 'saveEntries')
        for (const entry of effect[1] as readonly TracedPosition[]) this.#log.add(entry);
      if (effect[0] === 'saveLogStart' && effect[2] === false) this.#log.begin(effect[1] as TracedPosition);
    }
  }

  #beginGap(line: GapLine): readonly TracedMoment[] {
    const { logStart } = line.state as TraceView;
    if (logStart.index >= line.keptTo) this.#log.begin(logStart);
    else this.#log.cut(line.keptTo);
    this.#gap = line;
    this.#waiting.push(line);
    return this.#isLogComplete() ? this.#endGap() : [];
  }

  #isLogComplete(): boolean {
    return this.#gap !== null && this.#log.lastIndex >= this.#gap.lastLogIndex;
  }

  /**
   * Returns the state after a pending gap. It uses the log entries received so far, because a truncated trace
   * may lack the rest.
   */
  #endGap(): readonly TracedMoment[] {
    const line = this.#gap;
    if (line === null) return [];
    this.#gap = null;
    const view = viewAfterGap(line, this.#life, this.#log.lastTerm);
    return [this.#dropped(line.time, line.dropped), this.#arrive(line.time, view)];
  }

  #end(timeMs: number, dropped: number): readonly ClusterNote[] {
    const server = this.#server;
    const note = { kind: 'down', server, cause: 'stopped', text: `${server} was stopped.` } as const;
    const down: ClusterNote = { type: '@raftchart.note', timeMs, note };
    return dropped === 0 ? [down] : [this.#dropped(timeMs, dropped), down];
  }

  #dropped(timeMs: number, count: number): ClusterNote {
    return { type: '@raftchart.note', timeMs, note: { kind: 'dropped', server: this.#server, count } };
  }

  #arrive(timeMs: number, view: TraceView): TracedStep {
    const lines = this.#waiting;
    this.#waiting = [];
    this.#view = view;
    this.#ownView = null;
    return { type: '@raftchart.step', server: this.#server, timeMs, lines, view };
  }
}

/** Returns the same object if nothing changed, as in most steps of an idle cluster. */
export function viewAfter<View extends KnownView>(before: View | null, changes: StepLine['after']): View {
  if (before === null) return changes as unknown as View;
  for (const _ in changes) return { ...before, ...changes };
  return before;
}

/** The state in a gap line. It has lists where a view has their lengths, and omits what the log implies. */
type GapState = Omit<TraceView, 'pendingProposals' | 'pendingReads' | 'lastLogIndex' | 'lastLogTerm'> & {
  readonly pendingProposals: readonly unknown[];
  readonly pendingReads: readonly unknown[];
};

/**
 * Builds the state from a gap line. That line has every field, so the `life` line determines which optional
 * fields (priorities, leases) to keep. If `life` is null, the stream began with the gap, and so comes from a
 * running server, which uses leases.
 */
function viewAfterGap(line: GapLine, life: IncarnationLine | null, lastLogTerm: number): TraceView {
  const { pendingProposals, pendingReads, ...state } = line.state as GapState;
  const { nomination, handOverWait, patience, ...withoutPriorities } = state;
  const { promisesAreForgotten, roundBeganMs, leaseIsRevoked, ...always } = withoutPriorities;
  const hasPriorities = (life?.priorities ?? []).length > 0;
  const hasLeases = life === null || life.leaseLimits !== undefined;
  return {
    ...always,
    ...(hasPriorities ? { nomination, handOverWait, patience } : {}),
    ...(hasLeases ? { promisesAreForgotten, roundBeganMs, leaseIsRevoked } : {}),
    pendingProposals: pendingProposals.length,
    pendingReads: pendingReads.length,
    lastLogIndex: line.lastLogIndex,
    lastLogTerm,
  } as TraceView;
}

interface TracedPosition {
  readonly index: number;
  readonly term: number;
}

/** The terms of a log, stored as the first index of each: a million entries span only a few terms. */
class LogTerms {
  /** Where each term begins, in the order of the log. */
  #beginnings: TracedPosition[] = [];
  lastIndex = 0;

  /** An entry replaces the one at its index, and truncates all later ones. */
  add({ index, term }: TracedPosition): void {
    this.cut(index - 1);
    if (this.#beginnings.at(-1)?.term !== term) this.#beginnings.push({ index, term });
    this.lastIndex = index;
  }

  /** Removes the entries after `index`. */
  cut(index: number): void {
    while ((this.#beginnings.at(-1)?.index ?? 0) > index) this.#beginnings.pop();
    this.lastIndex = Math.min(this.lastIndex, index);
  }

  /** Resets the log to start after this position. */
  begin(position: TracedPosition): void {
    this.#beginnings = [position];
    this.lastIndex = position.index;
  }

  get lastTerm(): number {
    return this.#beginnings.at(-1)?.term ?? 0;
  }
}
