/** Sends the web app its messages in batches: in the order of time, and rarely while the cluster is idle. */

import type { Inspection, TracedStep } from '../protocol/inspection.ts';
import type { PageSocket } from './page-connection.ts';

/** How long a step waits for earlier ones. Each server streams its own, so a response may come first. */
export const REORDER_MS = 100;
/** How long heartbeats wait. The browser redraws the page for each batch. */
const IDLE_MS = 2000;

type Message = Inspection | TracedStep;

export class BatchingSocket implements PageSocket {
  readonly #socket: PageSocket;
  readonly #waiting: { readonly message: Message; readonly sinceMs: number }[] = [];

  constructor(socket: PageSocket) {
    this.#socket = socket;
  }

  get bufferedAmount(): number {
    return this.#socket.bufferedAmount;
  }

  send(text: string, sinceMs = performance.now()): void {
    const whole = JSON.parse(text) as Inspection;
    // Of the messages about a Raft server, the web app needs only the steps that they carry.
    const message = 'raft' in whole ? whole.raft : whole;
    if (message == null) return;
    const previous = this.#waiting.findLastIndex((other) => !overtakes(message, other.message));
    this.#waiting.splice(previous + 1, 0, { message, sinceMs });
  }

  sendDue(nowMs = performance.now()): void {
    if (this.#waiting.every(({ message, sinceMs }) => isIdle(message) && nowMs - sinceMs < IDLE_MS)) return;
    const last = this.#waiting.findLastIndex(({ sinceMs }) => nowMs - sinceMs >= REORDER_MS);
    const batch = this.#waiting.splice(0, last + 1).map(({ message }) => message);
    if (batch.length > 0) this.#socket.send(JSON.stringify(batch));
  }
}

const isStep = (message: Message) => message.type === '@raftchart.step';

/** Nothing overtakes a step of the same server, or a note other than a response, whatever the clocks say. */
function overtakes(one: Message, other: Message): boolean {
  // The response to the client may arrive before the trace of the steps that led to it.
  if (other.type === '@raftchart.note' && other.note.kind === 'client')
    return other.note.isResponse && isStep(one) && one.timeMs < other.timeMs;
  if (!isStep(other)) return false;
  // The peers of a killed server may react before the inspector notices that it is down.
  if (one.type === '@raftchart.note' && (one.note.kind === 'down' || one.note.kind === 'disconnected'))
    return one.note.server !== other.server && one.timeMs - REORDER_MS < other.timeMs;
  return isStep(one) && one.server !== other.server && one.timeMs < other.timeMs;
}

/** True for a heartbeat or a probe that changes only what the leader knows about its followers. */
function isIdle(message: Message): boolean {
  const line = isStep(message) ? message.lines.at(-1) : undefined;
  if (line?.kind !== 'step') return false;
  const isPeriodic = /Timeout$|^AppendEntries|^Peer/.test((line.event as { readonly type: string }).type);
  return isPeriodic && Object.keys(line.after).every((field) => ['answeredBy', 'followers'].includes(field));
}
