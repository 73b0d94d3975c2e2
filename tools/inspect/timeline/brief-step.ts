/**
 * The summary that the timeline keeps of a server's step, besides its trace line. It is plain data, so that a
 * worker can compute it and post it to the main thread.
 */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import type { TracedMessage } from '../../trace/message-key.ts';
import { type SentMessage, sentMessage } from './brief-message.ts';
import { type TimerChange, timerChangesIn } from './running-timers.ts';
import { factsOf, type StepFacts } from './step-facts.ts';
import { type LogChange, logChangesIn } from './traced-log.ts';

export interface BriefStep {
  readonly server: string;
  readonly event: BriefEvent;
  /** The server that sent the event. Null if the event came from a timer, the disk or a client. */
  readonly from: string | null;
  /** The message that arrived; null: none. */
  readonly arrived: SentMessage | null;
  readonly sent: readonly { readonly to: string; readonly message: SentMessage }[];
  readonly timers: readonly TimerChange[];
  readonly log: readonly LogChange[];
  /** Null if the step has no requests, responses or votes. */
  readonly facts: StepFacts | null;
  /** The fields of the state that changed. */
  readonly after: StepLine['after'];
}

export interface BriefEvent {
  readonly type: string;
  readonly timer?: string;
  readonly id?: string;
  readonly peer?: string;
}

const none: readonly never[] = [];

export function briefStep(line: StepLine, server: string): BriefStep {
  const event = line.event as TracedMessage;
  const from = typeof event.from === 'string' ? event.from : null;
  return {
    server,
    event: briefEvent(event),
    from,
    arrived: from === null ? null : sentMessage(event),
    sent: sendingsIn(line),
    timers: timerChangesIn(line),
    log: logChangesIn(line),
    facts: factsOf(line),
    after: line.after,
  };
}

function sendingsIn({ orders }: StepLine): BriefStep['sent'] {
  const sent = orders.filter(([effect]) => effect.startsWith('send'));
  if (sent.length === 0) return none;
  return sent.map(([, to, message]) => ({
    to: to as string,
    message: sentMessage(message as TracedMessage),
  }));
}

/** Keeps only the fields that are displayed. */
function briefEvent({ type, timer, id, peer }: TracedMessage): BriefEvent {
  return {
    type,
    ...(timer === undefined ? {} : { timer: timer as string }),
    ...(id === undefined ? {} : { id: id as string }),
    ...(peer === undefined ? {} : { peer: peer as string }),
  };
}
