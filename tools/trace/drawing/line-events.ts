/** Converts the lines of a trace file to diagram events. tools/trace/README.md describes the lines. */

import { z } from 'zod';
import { TRACE_VERSION } from '../../../runtime/raft/trace/trace-lines.ts';
import { type DecodedLine, type DecodedStep, decodeLine } from '../decode-line.ts';
import { isOfCluster } from '../line-kinds.ts';
import { fieldError, MalformedTrace } from '../malformed.ts';
import {
  type DiagramEvent,
  eventWithoutMessages,
  type SentMessage,
  type TracedState,
} from './diagram-event.ts';
import { describeEvent } from './traced-event.ts';

const view = z.object({
  role: z.string().exactOptional(),
  currentTerm: z.number().exactOptional(),
  votedFor: z.string().nullable().exactOptional(),
  lastLogIndex: z.number().exactOptional(),
  commitIndex: z.number().exactOptional(),
});

type LineOf<Kind extends DecodedLine['kind']> = Extract<DecodedLine, { readonly kind: Kind }>;

/** Reads the lines of one file in order. */
export class LineEvents {
  #cluster: LineOf<'cluster'> | null = null;
  #server: string | null;
  /** Servers that have started, and neither stopped nor crashed since. */
  readonly #alive = new Set<string>();

  /**
   * `server` names the server for a file that begins in the middle of its trace. If it is null, each line
   * must name its server, or follow a line that does.
   */
  constructor(server: string | null = null) {
    this.#server = server;
  }

  /** The first line of the trace of a whole cluster. Null if the file has the trace of one server. */
  get cluster(): LineOf<'cluster'> | null {
    return this.#cluster;
  }

  /** `value` is null for a torn line. Throws MalformedTrace. */
  read(value: unknown): readonly DiagramEvent[] {
    if (value === null) return [];
    const line = decodeLine(value);
    this.#cluster ??= headerBefore(line);
    if (line.kind !== 'cluster') return this.#eventsOf(line).map((event) => this.#withStep(event));
    this.#cluster = line;
    return [];
  }

  /** If the trace counts steps instead of time, `time` is the number of a step. */
  #withStep(event: DiagramEvent): DiagramEvent {
    return this.#cluster?.clock === 'steps' ? { ...event, time: null, step: event.time } : event;
  }

  #eventsOf(line: Exclude<DecodedLine, { readonly kind: 'cluster' }>): readonly DiagramEvent[] {
    switch (line.kind) {
      case 'life':
        return this.#begin(line);
      case 'log':
        return [];
      case 'step':
        return stepEvents(this.#serverOf(line), line);
      case 'gap':
        return [gapEvent(this.#serverOf(line), line)];
      case 'end':
        return this.#end(this.#serverOf(line), line);
      case 'crash': {
        const { server, text, time } = line;
        this.#alive.delete(server);
        return [eventWithoutMessages({ time, server, kind: 'crash', text })];
      }
      case 'lost': {
        const { time, from, to: server, message } = line;
        const { text, key } = describeEvent(message, bytesIn);
        return [eventWithoutMessages({ time, server, kind: 'loss', from, text, key })];
      }
      default: {
        const text = incidentText(line);
        return text === null
          ? []
          : [eventWithoutMessages({ time: line.time, server: null, kind: 'aside', text })];
      }
    }
  }

  #serverOf({ server }: { readonly server?: string | undefined }): string {
    const name = this.#cluster === null ? this.#server : server;
    if (name === undefined)
      throw new MalformedTrace('in the trace of a cluster, each line names its server.');
    if (name !== null) return name;
    throw new MalformedTrace('no line before this one names a server. Give the whole file.');
  }

  #begin({ server, time }: LineOf<'life'>): readonly DiagramEvent[] {
    if (this.#cluster === null && this.#server !== null && this.#server !== server)
      throw new MalformedTrace(
        `the file has steps of ${this.#server} and ${server}. Use one file per server.`,
      );
    this.#server = server;
    const wasKilled = this.#alive.has(server);
    this.#alive.add(server);
    const text = 'was killed some time before';
    return wasKilled ? [eventWithoutMessages({ time, server, kind: 'crash', text })] : [];
  }

  #end(server: string, { time, dropped }: LineOf<'end'>): readonly DiagramEvent[] {
    this.#alive.delete(server);
    const end = eventWithoutMessages({ time, server, kind: 'end', text: 'stops' });
    const text = `${dropped} steps are missing`;
    return dropped === 0 ? [end] : [eventWithoutMessages({ time, server, kind: 'aside', text }), end];
  }
}

/**
 * Synthesizes the header that the tail of a cluster trace lacks. Only cluster traces name the server in each
 * step.
 */
function headerBefore(line: DecodedLine): LineOf<'cluster'> | null {
  if (!isOfCluster(line)) return null;
  const writer = 'simulator or the explorer';
  return { kind: 'cluster', format: 'raftchart-trace', version: TRACE_VERSION, writer, clock: 'simulated' };
}

function gapEvent(server: string, { time, dropped, state, lastLogIndex }: LineOf<'gap'>): DiagramEvent {
  const text = `${dropped} steps are missing`;
  return eventWithoutMessages({ time, server, kind: 'aside', text, state: { ...state, lastLogIndex } });
}

/** Returns null if the line has no human-readable text. */
function incidentText(
  line: LineOf<'replaced'> | LineOf<'links'> | LineOf<'violation'> | LineOf<'note'>,
): string | null {
  switch (line.kind) {
    case 'replaced':
      return `${line.server} is replaced by ${line.by}, with an empty disk`;
    case 'links':
      return line.cut.length === 0 ? 'no link is cut' : `cut links: ${line.cut.join(', ')}`;
    case 'violation':
      return `VIOLATION ${line.id}${line.server === null ? '' : ` on ${line.server}`}: ${line.text}`;
    case 'note':
      return line.text ?? null;
  }
}

function stepEvents(
  server: string,
  { time, event, orders, after, threw }: DecodedStep,
): readonly DiagramEvent[] {
  const { type, from, text, key } = describeEvent(event, bytesIn);
  const sent = orders.filter(([effect]) => effect.startsWith('send')).map(sentBy);
  const state = stateIn(after);
  const fields = { time, server, sent, state };
  const failure =
    threw === undefined ? [] : [eventWithoutMessages({ time, server, kind: 'crash', text: threw })];
  if (type === 'Booted')
    return [eventWithoutMessages({ ...fields, kind: 'start', text: 'starts' }), ...failure];
  const kind = from === null ? 'event' : 'arrival';
  return [eventWithoutMessages({ ...fields, kind, from, text, key }), ...failure];
}

function sentBy([effect, to, message, byteCount]: DecodedStep['orders'][number]): SentMessage {
  if (typeof to !== 'string') throw new MalformedTrace(`${effect} has no receiver.`);
  // `sendPiece` has only the number of bytes, because they are read from the disk later.
  const length = effect === 'sendPiece' ? () => Number(byteCount) : bytesIn;
  const { text, key } = describeEvent(message, length);
  return { to, text, key };
}

function stateIn(after: DecodedStep['after']): TracedState {
  const { success, data, error } = view.safeParse(after);
  if (success) return data;
  throw new MalformedTrace(`after.${fieldError(error, after)}.`);
}

function bytesIn(data: unknown): number {
  const { base64 } = (data ?? {}) as { base64?: unknown };
  return typeof base64 === 'string' ? Buffer.byteLength(base64, 'base64') : 0;
}
