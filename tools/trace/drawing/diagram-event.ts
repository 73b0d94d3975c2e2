/** One event of a trace, with the fields that a diagram shows. */

/** The state of a server after an event. A missing field has not changed. */
export interface TracedState {
  /** The path of the active state in the chart, or 'down'. */
  readonly role?: string;
  readonly currentTerm?: number;
  readonly votedFor?: string | null;
  readonly lastLogIndex?: number;
  readonly commitIndex?: number;
}

export interface SentMessage {
  readonly to: string;
  readonly text: string;
  /** The key of a message is the same when it is sent and when it arrives. */
  readonly key: string;
}

export interface DiagramEvent {
  /** The number in the trace. Null if the trace has no numbers; then the reader counts the steps. */
  readonly step: number | null;
  /** In milliseconds, real or simulated. Null if the trace has no clock. */
  readonly time: number | null;
  /** Null if the event concerns the whole cluster. */
  readonly server: string | null;
  /** 'loss' is a message to this server that never arrives. 'aside' is a remark; it is not a step. */
  readonly kind: 'start' | 'crash' | 'end' | 'event' | 'arrival' | 'loss' | 'aside';
  /** The sender, if the event is a message. */
  readonly from: string | null;
  readonly text: string;
  /** The key of the message, see SentMessage. Empty for other events. */
  readonly key: string;
  readonly sent: readonly SentMessage[];
  readonly state: TracedState;
}

export function eventWithoutMessages(
  fields: Pick<DiagramEvent, 'time' | 'server' | 'kind' | 'text'> & Partial<DiagramEvent>,
): DiagramEvent {
  return { step: null, from: null, key: '', sent: [], state: {}, ...fields };
}
