/**
 * A core that writes every step of a server: its event, its effects, and the changes of its state.
 * tools/trace/README.md describes the lines.
 */

import { chartDigests } from '../../../generated/chart-digests.ts';
import type { Server, StepEffects, Timeout } from '../../../generated/server/role.ts';
import type { LogEntry, LogPosition, ServerEvent, ServerState } from '../../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../errors.ts';
import { atLeast, refuseOptions, type TypesOf } from '../option-checks.ts';
import { generatedCore, type ServerCore } from '../server-core.ts';
import { messageOf } from '../value-kinds.ts';
import { EffectRecorder } from './effect-recorder.ts';
import * as lines from './trace-lines.ts';
import { changesBetween, type TraceView, viewOf } from './trace-view.ts';
import { type OwnLog, StepText, type ToBase64, type TracedOrder } from './traced-values.ts';
import { jsonLine } from './visible-text.ts';

export interface TracingOptions {
  readonly output: TraceOutput;
  /** Milliseconds since 1970, with a fraction. Readers merge the traces of several servers by it. */
  readonly nowMs: () => number;
  readonly base64: ToBase64;
  /** The version of this package. */
  readonly version: string;
  /** The core that takes the steps. Default: the generated core. */
  readonly core?: ServerCore;
  /** True: each line names its server, because one file holds a whole cluster. Default: false. */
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

/** The state of a server whose trace begins in the middle of a life. */
export interface JoinedLife {
  /** Number of steps that the server has taken. */
  readonly steps: number;
  /** The running timers: 'electionTimeout', 'probeRetry/n2'. */
  readonly timers: readonly string[];
  /**
   * How many entries are written, from the end of the log. Steps can only be judged if it is the whole log.
   */
  readonly entries: number;
}

const joinedLife: TypesOf<JoinedLife> = { steps: atLeast(0), timers: 'list', entries: atLeast(0) };

/** Steps that the output did not accept. */
interface Gap {
  dropped: number;
  /** No entry up to this index has changed since the gap began. */
  keptTo: number;
}

const timerOrders = new Set(['startTimer', 'cancelTimer']);

export class TracingCore implements ServerCore {
  private readonly options: TracingOptions;
  private readonly core: ServerCore;
  private recorder: EffectRecorder | null = null;
  private view: TraceView | null = null;
  private steps = 0;
  private gap: Gap | null = null;
  private readonly timers = new Set<unknown>();
  private isOpen = false;
  private named: lines.NamedServer = {};
  #group: string | null = null;

  constructor(options: TracingOptions) {
    refuseOptions('TracingCore', options, tracingOptions);
    this.options = options;
    this.core = options.core ?? generatedCore;
  }

  /** The trace names the group. Throws InvalidOptionsError if it is of another group already. */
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
    this.gap = null;
    this.timers.clear();
    this.writeLife(state, state.log.length);
    const server = this.core.start(state, this.recorder.effects);
    this.note(server, { type: 'Booted' });
    return server;
  }

  /**
   * Begins in the middle of a life, between two steps. The trace then looks as if the server had started with
   * its present state, followed by a gap of `steps` steps.
   */
  join(server: Server, joined: JoinedLife): void {
    refuseOptions('join', joined, joinedLife);
    const { steps, timers, entries } = joined;
    this.isOpen = true;
    this.steps = steps;
    for (const timer of timers) this.timers.add(timer);
    this.view = viewOf(server.role, server);
    this.writeLife(server, entries);
    this.writeGap(server, { dropped: steps, keptTo: lastIndexOf(server) });
  }

  step(server: Server, event: ServerEvent | Timeout, effects: StepEffects): void {
    this.recorder ??= new EffectRecorder(effects);
    this.recorder.target = effects;
    try {
      this.core.step(server, event, this.recorder.effects);
    } catch (cause) {
      this.note(server, event, messageOf(cause));
      throw cause;
    }
    this.note(server, event);
  }

  /** Call it when the server is stopped: no step follows. */
  end(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    const dropped = this.gap?.dropped ?? 0;
    const time = this.options.nowMs();
    const line: lines.EndLine = { kind: 'end', ...this.named, steps: this.steps, dropped, time };
    this.options.output.appendSeries([jsonLine(line)].values());
  }

  /**
   * The line is written at once, because later steps change the state. `entries` is the number of entries
   * from the end of the log.
   */
  private writeLife(state: ServerState, entries: number): void {
    const { nowMs, version, namesServer = false, output } = this.options;
    const { currentTerm, votedFor, snapshot, configurations } = state;
    const omitted = Math.max(0, state.log.length - entries);
    const { index, term } = state.log[omitted - 1] ?? state.logStart;
    const logStart: LogPosition = { index, term };
    this.named = namesServer ? { server: state.id } : {};
    const line: lines.LifeLine = {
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
    output.appendSeries(this.withLog(line, state.log.slice(omitted)));
  }

  private note(server: Server, event: ServerEvent | Timeout | { type: 'Booted' }, threw?: string): void {
    const recorder = this.recorder as EffectRecorder;
    const { orders } = recorder;
    recorder.orders = [];
    const step = this.steps;
    this.steps += 1;
    this.followTimers(event, orders);
    if (this.gap !== null) return this.drop(server, orders);
    const before = this.view;
    const after = viewOf(server.role, server);
    const { base64 } = this.options;
    // A piece of a snapshot may contain secrets anywhere, and the protocol only reads its length.
    const isPiece = event.type === 'InstallSnapshotRequest';
    const text = new StepText(isPiece ? (bytes) => base64(new Uint8Array(bytes.length)) : base64);
    const line: lines.StepLine = {
      kind: 'step',
      ...this.named,
      step,
      time: this.options.nowMs(),
      event: text.event(event),
      orders: text.orders(orders, server),
      after: before === null ? after : changesBetween(before, after),
      ...(threw === undefined ? {} : { threw }),
    };
    this.view = after;
    if (this.options.output.append(jsonLine(line))) return;
    this.gap = { dropped: 0, keptTo: before?.lastLogIndex ?? after.lastLogIndex };
    this.drop(server, orders);
  }

  /** When the output has room again, it gets the whole state, and then the next step. */
  private drop(server: Server, orders: readonly TracedOrder[]): void {
    const gap = this.gap as Gap;
    gap.dropped += 1;
    for (const order of orders) gap.keptTo = Math.min(gap.keptTo, keptBy(order));
    if (!this.options.output.hasRoom) return;
    this.gap = null;
    this.view = viewOf(server.role, server);
    this.writeGap(server, gap);
  }

  private writeGap(server: Server, gap: Gap): void {
    const { base64, nowMs, output } = this.options;
    const keptTo = Math.max(gap.keptTo, server.logStart.index);
    const line: lines.GapLine = {
      kind: 'gap',
      ...this.named,
      dropped: gap.dropped,
      step: this.steps,
      time: nowMs(),
      state: lines.stateOf(server, base64),
      timers: [...this.timers].map(String),
      keptTo,
      lastLogIndex: lastIndexOf(server),
    };
    output.appendSeries(this.withLog(line, server.log.slice(keptTo - server.logStart.index)));
  }

  private withLog(line: lines.LifeLine | lines.GapLine, entries: readonly LogEntry[]): Iterator<string> {
    return joined(jsonLine(line), lines.logLines(entries, this.options.base64, this.named));
  }

  private followTimers(event: object, orders: readonly TracedOrder[]): void {
    if ('timer' in event) this.timers.delete('id' in event ? `${event.timer}/${event.id}` : event.timer);
    for (const { type, given } of orders) {
      if (!timerOrders.has(type)) continue;
      // 'electionTimeout', or 'probeRetry/n2' for a timer of a follower.
      const timer = given.join('/');
      if (type === 'startTimer') this.timers.add(timer);
      else this.timers.delete(timer);
    }
  }
}

const lastIndexOf = ({ logStart, log }: OwnLog) => logStart.index + log.length;

/** The last index that an order leaves unchanged. The state says where the log begins. */
function keptBy({ type, given }: TracedOrder): number {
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
  /** Takes one line, without its end. False: it has no room, and did not take the line. */
  append(line: string): boolean;
  /** Takes lines that are made when they are written, so that many lines need little memory. */
  appendSeries(lines: Iterator<string>): void;
  /** True if a good part of the room is free again after `append` returned false. */
  readonly hasRoom: boolean;
}
