/**
 * Events in Jepsen's formats. An operation has an invocation, and usually a completion by the same process.
 */
import type { Edn } from './edn.ts';
import { MalformedHistory } from './malformed-history.ts';

const types = [':invoke', ':ok', ':fail', ':info'] as const;

export type EventType = (typeof types)[number];

export const isEventType = (value: unknown): value is EventType => types.includes(value as EventType);

/** Keywords are in canonical EDN form, with their colon. */
export interface RecordedEvent {
  readonly line: number;
  readonly process: string;
  readonly type: EventType;
  /** `:read`, `:write`, `:cas`, `:get`, `:put` or `:append`. */
  readonly action: string;
  /** The field `:key`, if the event has it. */
  readonly key: Edn | undefined;
  /** `nil` if the event has no value. */
  readonly value: Edn;
}

export interface RecordedOperation {
  readonly invocation: RecordedEvent;
  /** Undefined if the history ends before the operation completes. Its outcome is then unknown. */
  readonly completion: RecordedEvent | undefined;
}

/** Actions that change the state. After an `:info`, they may have taken effect. */
const changes: ReadonlySet<string> = new Set([':write', ':cas', ':put', ':append']);

/**
 * Pairs each invocation with its completion. The events must be in time order. As in Knossos, the outcome
 * after an `:info` is unknown, unless the same process completes the operation later with `:ok` or `:fail`.
 */
export function pairEvents(events: readonly RecordedEvent[]): readonly RecordedOperation[] {
  const latest = new Map<string, { invocation: RecordedEvent; completion: RecordedEvent | undefined }>();
  const operations: RecordedOperation[] = [];
  for (const event of events) {
    const current = latest.get(event.process);
    const isOpen = current !== undefined && (current.completion?.type ?? ':info') === ':info';
    if (event.type === ':invoke') {
      if (isOpen && current.completion === undefined) throw secondInvocation(event, current.invocation);
      const operation = { invocation: event, completion: undefined };
      operations.push(operation);
      latest.set(event.process, operation);
    } else if (isOpen && current.invocation.action === event.action) {
      current.completion = event;
    } else if (event.type !== ':info' || changes.has(event.action)) {
      throw completionOfNothing(event, isOpen ? current.invocation : undefined);
    }
  }
  return operations;
}

function secondInvocation({ process, line }: RecordedEvent, first: RecordedEvent): MalformedHistory {
  const fact = `process ${process} invokes an operation, but its operation in line ${first.line} is not completed`;
  return new MalformedHistory(
    line,
    fact,
    'Record the completion, or use another process for the new operation',
  );
}

function completionOfNothing(event: RecordedEvent, open: RecordedEvent | undefined): MalformedHistory {
  const { process, type, action, line } = event;
  const other = open === undefined ? '' : `: line ${open.line} invokes ${open.action}`;
  const fact = `process ${process} completes ${action} with ${type}, but has not invoked it${other}`;
  return new MalformedHistory(line, fact, 'Judge the whole file, from its first line');
}
