/** Wraps the core of each simulated server, so that its steps are traced. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import { TracingCore } from '../../../runtime/raft/trace/tracing-core.ts';
import { toBase64 } from '../../trace/base64.ts';
import type { TracedMoment, TraceLine } from '../protocol/inspection.ts';
import { ServerTrace } from '../protocol/server-trace.ts';

export interface TracedCoresOptions {
  /** The core to trace; the generated core if absent. */
  readonly core?: ServerCore | undefined;
  readonly nowMs: () => number;
  /** Called before each step and each start. */
  readonly beforeStep: () => void;
  readonly onLine: (server: NodeId, line: TraceLine) => void;
  readonly onMoment: (one: TracedMoment) => void;
}

export class TracedCores {
  readonly #options: TracedCoresOptions;
  /** A server keeps its trace across restarts. */
  readonly #traces = new Map<NodeId, ServerTrace>();

  constructor(options: TracedCoresOptions) {
    this.#options = options;
  }

  coreOf(id: NodeId): ServerCore {
    const { core = generatedCore, nowMs, beforeStep } = this.#options;
    const output = {
      append: (line: string) => {
        this.#take(id, line);
        return true;
      },
      appendSeries: (lines: Iterator<string>) => {
        for (let next = lines.next(); next.done !== true; next = lines.next()) this.#take(id, next.value);
      },
      hasRoom: true,
    };
    const tracing = new TracingCore({ output, nowMs, base64: toBase64, version: 'playground', core });
    return {
      start(state, effects) {
        beforeStep();
        return tracing.start(state, effects);
      },
      step(server, event, effects) {
        beforeStep();
        tracing.step(server, event, effects);
      },
    };
  }

  #take(id: NodeId, text: string): void {
    const line = JSON.parse(text) as TraceLine;
    this.#options.onLine(id, line);
    const trace = this.#traces.get(id) ?? new ServerTrace(id);
    this.#traces.set(id, trace);
    for (const one of trace.take(line)) this.#options.onMoment(one);
  }
}
