/** Writes the steps of all servers of a cluster into one file. For programs that run the whole cluster. */

import { jsonLine } from '../../base/visible-text.ts';
import { generatedCore, type ServerCore } from '../server-core.ts';
import { type ClusterLine, type IncidentLine, TRACE_VERSION } from './trace-lines.ts';
import { plain } from './traced-values.ts';
import { type TraceOutput, TracingCore, type TracingOptions } from './tracing-core.ts';

export interface ClusterTraceOptions
  extends Pick<TracingOptions, 'nowMs' | 'base64' | 'version'>,
    Pick<ClusterLine, 'writer' | 'clock'> {
  /** Receives one line, without the newline. */
  readonly writeLine: (line: string) => void;
}

type WithoutTime<Line> = Line extends unknown ? Omit<Line, 'time'> : never;

export class ClusterTrace {
  readonly #options: ClusterTraceOptions;
  readonly #output: TraceOutput;
  #isStepping = false;
  /** Incidents during a step. They are written after the line of that step. */
  #waiting: string[] = [];

  constructor(options: ClusterTraceOptions) {
    const { writeLine, writer, clock } = options;
    this.#options = options;
    this.#output = {
      append(line) {
        writeLine(line);
        return true;
      },
      appendSeries(lines) {
        for (let next = lines.next(); next.done !== true; next = lines.next()) writeLine(next.value);
      },
      hasRoom: true,
    };
    const line: ClusterLine = {
      kind: 'cluster',
      format: 'raftchart-trace',
      version: TRACE_VERSION,
      writer,
      clock,
    };
    writeLine(jsonLine(line));
  }

  /** Returns a core for one server that wraps `core` and traces every step. */
  coreOf(core: ServerCore = generatedCore): ServerCore {
    const { nowMs, base64, version } = this.#options;
    const options = { output: this.#output, nowMs, base64, version, core, namesServer: true };
    const tracing = new TracingCore(options);
    return {
      start: (state, effects) => this.#during(() => tracing.start(state, effects)),
      step: (server, event, effects) => this.#during(() => tracing.step(server, event, effects)),
    };
  }

  /** Writes an incident: an event that is not a step of any server. */
  add(incident: WithoutTime<IncidentLine>): void {
    const { kind, ...fields } = incident;
    const { writeLine, nowMs, base64 } = this.#options;
    const content = { kind, time: nowMs(), ...fields };
    const line = jsonLine(plain(content, (bytes) => ({ base64: base64(bytes) })));
    if (this.#isStepping) this.#waiting.push(line);
    else writeLine(line);
  }

  #during<Result>(step: () => Result): Result {
    this.#isStepping = true;
    try {
      return step();
    } finally {
      this.#isStepping = false;
      for (const line of this.#waiting) this.#options.writeLine(line);
      this.#waiting = [];
    }
  }
}
