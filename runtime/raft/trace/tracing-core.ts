/**
 * A core that traces every step of a server: its event, its effects, and its state changes. The format is
 * documented in tools/trace/README.md.
 */

import { chartDigests } from '../../../generated/chart-digests.ts';
import type { Server, StepEffects, Timeout } from '../../../generated/server/role.ts';
import type { LogEntry, LogPosition, ServerEvent, ServerState } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import { InvalidOptionsError } from '../../base/errors.ts';
import { atLeast, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { messageOf } from '../../base/value-kinds.ts';
import { jsonLine } from '../../base/visible-text.ts';
import { generatedCore, type ServerCore } from '../server-core.ts';
import { EffectRecorder } from './effect-recorder.ts';
import * as lines from './trace-lines.ts';
import { changesBetween, mapKeysOf, stateOf, type TraceView, viewOf } from './trace-view.ts';
import { type OwnLog, StepSerializer, type ToBase64, type TracedEffect } from './traced-values.ts';

export interface TracingOptions {
  readonly output: TraceOutput;
  /** Fractional milliseconds since the Unix epoch. Used to merge the traces of several servers. */
  readonly nowMs: () => number;
  readonly base64: ToBase64;
  /** The version of this package. */
  readonly version: string;
  /** The core that takes the steps. Default: the generated core. */
  readonly core?: ServerCore;
  /** If true, each line names its server, for a file that holds a whole cluster. Default: false. */
  readonly namesServer?: boolean;
}

const tracingOptions: TypesOf<TracingOptions> = {
  output: 'object',
  nowMs: 'function',
  base64: 'function',
  version: 'text',
  core: 'object',
  namesServer: 'flag',
};

/** Describes a server that is already running when its trace starts. */
export interface JoinedIncarnation {
  /** Number of steps that the server has taken. */
  readonly steps: number;
  /** The running timers: 'electionTimeout', 'probeRetry/n2'. */
  readonly timers: readonly string[];
  /** How many entries to write, from the end of the log. Steps can be validated only with the whole log. */
  readonly entries: number;
}

const joinedIncarnation: TypesOf<JoinedIncarnation> = {
  steps: atLeast(0),
  timers: 'list',
  entries: atLeast(0),
};

/** Consecutive steps that were dropped from the trace because the output's buffer was full. */
interface Gap {
  dropped: number;
  /** No entry up to this index has changed since the gap began. */
  keptTo: number;
}

type TracedEvent = ServerEvent | Timeout | { type: 'Booted' };

const timerEffects = new Set(['startTimer', 'cancelTimer']);

export class TracingCore implements ServerCore {
  private readonly options: TracingOptions;
  private readonly core: ServerCore;
  private recorder: EffectRecorder | null = null;
  private view: TraceView | null = null;
  private steps = 0;
  /** Each output, with its gap while it is too slow. They share one serialization of each step. */
  private readonly outputs = new Map<TraceOutput, Gap | null>();
  private readonly timers = new Set<unknown>();
  private isOpen = false;
  private named: lines.NamedServer = {};
  #group: string | null = null;

  constructor(options: TracingOptions) {
    validateOptions('TracingCore', options, tracingOptions);
    this.options = options;
    this.core = options.core ?? generatedCore;
    this.outputs.set(options.output, null);
  }

  /** Records the group name in the trace. Throws InvalidOptionsError if it already traces another group. */
  setGroup(name: string): void {
    if (this.#group !== null && this.#group !== name)
      throw new InvalidOptionsError(
        `Cannot trace the group "${name}" with this core: it traces "${this.#group}". Open a trace for each group.`,
      );
    this.core.setGroup?.(name);
    this.#group = name;
  }

  start(state: ServerState, effects: StepEffects): Server {
    this.recorder = new EffectRecorder(effects);
    this.isOpen = true;
    this.view = null;
    this.steps = 0;
    this.timers.clear();
    for (const output of this.outputs.keys()) this.writeIncarnation(output, state, state.log.length);
    const server = this.core.start(state, this.recorder.effects);
    this.recordStep(server, { type: 'Booted' });
    return server;
  }

  /**
   * Starts tracing a running server, between two steps. The trace looks as if the server had started with its
   * current state, followed by a gap of `steps` steps.
   */
  join(server: Server, joined: JoinedIncarnation): void {
    validateOptions('join', joined, joinedIncarnation);
    const { steps, timers, entries } = joined;
    this.isOpen = true;
    this.steps = steps;
    for (const timer of timers) this.timers.add(timer);
    this.addOutput(this.options.output, server, entries);
  }

  /** @internal Also writes to `output` from now on, beginning as `join` does. Call it between two steps. */
  addOutput(output: TraceOutput, server: Server, entries: number): void {
    this.writeIncarnation(output, server, entries);
    this.writeGap(output, server, { dropped: this.steps, keptTo: lastIndexOf(server) });
  }

  /** @internal Returns the number of outputs that remain. */
  removeOutput(output: TraceOutput): number {
    this.outputs.delete(output);
    return this.outputs.size;
  }

  step(server: Server, event: ServerEvent | Timeout, effects: StepEffects): void {
    this.recorder ??= new EffectRecorder(effects);
    this.recorder.target = effects;
    try {
      this.core.step(server, event, this.recorder.effects);
    } catch (cause) {
      this.recordStep(server, event, messageOf(cause));
      throw cause;
    }
    this.recordStep(server, event);
  }

  /** Call this when the server has stopped. No step may follow. */
  end(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    const time = this.options.nowMs();
    for (const [output, gap] of this.outputs) {
      const dropped = gap?.dropped ?? 0;
      const line: lines.EndLine = { kind: 'end', ...this.named, steps: this.steps, dropped, time };
      output.appendSeries([jsonLine(line)].values());
    }
  }

  /**
   * Serializes the line immediately, because later steps mutate the state. `entries` is how many entries to
   * include, from the end of the log.
   */
  private writeIncarnation(output: TraceOutput, state: ServerState, entries: number): void {
    const { nowMs, version, namesServer = false } = this.options;
    const { currentTerm, votedFor, snapshot, configurations } = state;
    const omitted = Math.max(0, state.log.length - entries);
    const { index, term } = state.log[omitted - 1] ?? state.logStart;
    const logStart: LogPosition = { index, term };
    this.named = namesServer ? { server: state.id } : {};
    const line: lines.IncarnationLine = {
      kind: 'life',
      format: 'raftchart-trace',
      version: lines.TRACE_VERSION,
      raftchart: version,
      chart: chartDigests.server,
      rules: lines.RULES_VERSION,
      time: nowMs(),
      server: state.id,
      ...(this.#group === null ? {} : { group: this.#group }),
      configuration: configurations[0]?.configuration ?? state.configuration,
      batchLimits: state.batchLimits,
      flowLimits: state.flowLimits,
      compactionLimits: state.compactionLimits,
      ...(state.priorities.length === 0 ? {} : { priorities: state.priorities }),
      ...(state.leaseLimits === null ? {} : { leaseLimits: state.leaseLimits }),
      image: { currentTerm, votedFor, snapshot, logStart, lastLogIndex: lastIndexOf(state) },
    };
    this.outputs.set(output, null);
    output.appendSeries(this.withLog(line, state.log.slice(omitted)));
  }

  private recordStep(server: Server, event: TracedEvent, threw?: string): void {
    const recorder = defined(this.recorder);
    const { orders } = recorder;
    recorder.orders = [];
    this.steps += 1;
    this.trackTimers(event, orders);
    const before = this.view;
    // A step that every output drops is not serialized.
    const isWanted = [...this.outputs.values()].includes(null);
    const line = isWanted ? this.stepLine(server, event, orders, threw) : '';
    for (const [output, gap] of this.outputs) {
      if (gap === null && output.append(line)) continue;
      const keptTo = (before ?? defined(this.view)).lastLogIndex;
      this.drop(output, server, orders, gap ?? { dropped: 0, keptTo });
    }
  }

  /** Serializes the step that was just counted, and remembers the state after it. */
  private stepLine(
    server: Server,
    event: TracedEvent,
    orders: readonly TracedEffect[],
    threw?: string,
  ): string {
    const before = this.view;
    const after = viewOf(server.role, server, this.options.base64);
    const { base64 } = this.options;
    // A snapshot chunk may contain secrets anywhere. The protocol reads only the chunk's length, so the trace
    // records zeros instead.
    const isChunk = event.type === 'InstallSnapshotRequest';
    const text = new StepSerializer(isChunk ? (bytes) => base64(new Uint8Array(bytes.length)) : base64);
    const line: lines.StepLine = {
      kind: 'step',
      ...this.named,
      step: this.steps - 1,
      time: this.options.nowMs(),
      event: text.event(event),
      orders: text.orders(orders, server),
      after: before === null ? after : changesBetween(before, after),
      ...(threw === undefined ? {} : { threw }),
    };
    this.view = after;
    return jsonLine(line);
  }

  /** Drops a step. Once the output has space again, writes a gap line with the whole state. */
  private drop(output: TraceOutput, server: Server, orders: readonly TracedEffect[], gap: Gap): void {
    gap.dropped += 1;
    for (const effect of orders) gap.keptTo = Math.min(gap.keptTo, keptBy(effect));
    this.outputs.set(output, gap);
    if (output.hasRoom) this.writeGap(output, server, gap);
  }

  /** Ends the gap. The next step line has the changes since this state. */
  private writeGap(output: TraceOutput, server: Server, gap: Gap): void {
    const { base64, nowMs } = this.options;
    this.outputs.set(output, null);
    this.view = viewOf(server.role, server, base64);
    const keptTo = Math.max(gap.keptTo, server.logStart.index);
    const line: lines.GapLine = {
      kind: 'gap',
      ...this.named,
      dropped: gap.dropped,
      step: this.steps,
      time: nowMs(),
      state: stateOf(server, base64),
      mapKeys: mapKeysOf(server),
      timers: [...this.timers].map(String),
      keptTo,
      lastLogIndex: lastIndexOf(server),
    };
    output.appendSeries(this.withLog(line, server.log.slice(keptTo - server.logStart.index)));
  }

  private withLog(
    line: lines.IncarnationLine | lines.GapLine,
    entries: readonly LogEntry[],
  ): Iterator<string> {
    return joined(jsonLine(line), lines.logLines(entries, this.options.base64, this.named));
  }

  private trackTimers(event: object, orders: readonly TracedEffect[]): void {
    if ('timer' in event) this.timers.delete('id' in event ? `${event.timer}/${event.id}` : event.timer);
    for (const { type, given } of orders) {
      if (!timerEffects.has(type)) continue;
      // 'electionTimeout', or 'probeRetry/n2' for a timer of a follower.
      const timer = given.join('/');
      if (type === 'startTimer') this.timers.add(timer);
      else this.timers.delete(timer);
    }
  }
}

const lastIndexOf = ({ logStart, log }: OwnLog) => logStart.index + log.length;

/** The last log index that an effect leaves unchanged. Compaction is covered by `logStart` in the state. */
function keptBy({ type, given }: TracedEffect): number {
  if (type === 'saveEntries') {
    const [first] = given[0] as readonly LogEntry[];
    return first === undefined ? Number.POSITIVE_INFINITY : first.index - 1;
  }
  return type === 'saveLogStart' && given[1] === false
    ? (given[0] as LogPosition).index
    : Number.POSITIVE_INFINITY;
}

function* joined(first: string, rest: Iterable<string>): Generator<string> {
  yield first;
  yield* rest;
}

/** The destination of the lines. It must never block the node. */
export interface TraceOutput {
  /**
   * Writes one line, given without its newline. Returns false if the buffer is full and the line was dropped.
   */
  append(line: string): boolean;
  /** Writes lines that are generated lazily, so that a long series needs little memory. */
  appendSeries(lines: Iterator<string>): void;
  /** True once the buffer has drained substantially after `append` returned false. */
  readonly hasRoom: boolean;
}
