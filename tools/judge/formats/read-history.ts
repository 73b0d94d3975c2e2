/** Recognises the format of a history file, and reads it. */

import { EdnError, EdnReader } from './edn.ts';
import { readEdnEvents } from './edn-events.ts';
import type { History } from './history-file.ts';
import { ednInitial } from './initial-value.ts';
import { MalformedHistory } from './malformed-history.ts';
import { readNdjsonHistory } from './ndjson-history.ts';
import type { EventType, RecordedEvent } from './recorded-event.ts';
import { readRecordedHistory } from './recorded-history.ts';

export interface ReadingOptions {
  /**
   * The value of registers before the first write, as given to `--initial`. By default, they have no value.
   */
  readonly initial?: string;
}

/**
 * Parses a history. The lines of `text` must end in `\n`, as in the result of `decodeText`.
 *
 * @throws MalformedHistory if the text is invalid, or has no operations and so would prove nothing.
 */
export function readHistory(text: string, { initial }: ReadingOptions = {}): History {
  const start = text.search(/\S/);
  if (start < 0) throw new MalformedHistory(0, 'the file is empty', 'Record a history before judging it');
  const head = text.slice(start, start + 200);
  if (/^\{\s*"/.test(head)) return readNdjsonHistory(text.split('\n'), initial);
  const events = readEvents(text, head);
  if (events.length > 0)
    return readRecordedHistory(events, initial === undefined ? undefined : ednInitial(initial));
  throw new MalformedHistory(0, 'the file has no operations', 'Record a history before judging it');
}

function readEvents(text: string, head: string) {
  if (/^\[\s*\{\s*"/.test(head)) {
    const fix = 'Write each object on its own line, without the brackets and commas around them';
    throw new MalformedHistory(1, 'the file is a JSON array', fix);
  }
  // A leading `[` starts EDN only if whitespace or an EDN delimiter follows it, because a log may also begin
  // with one: "[main] INFO".
  if (/^([{(;^#]|\[(\s*$|\s*[[\]{(;^#]|\s+))/.test(head)) return readEdnEvents(text);
  if (hasLogEvents(text)) return readLogEvents(text);
  const fix = 'Use a Jepsen log, EDN, or the NDJSON format in node_modules/raftchart/docs/commands.md';
  throw new MalformedHistory(1, 'no known format begins like this', fix);
}

/** The type of an event in a log. */
const type = /[ \t](:(?:invoke|ok|fail|info))(?:[ \t]|$)/;

/**
 * Reads the events of a Jepsen log or history.txt, such as `0 :invoke :write 3`. A logger may write text
 * before them. An error message may follow the value, and does not have to be EDN. Skips other messages and
 * the events of the nemesis. Throws MalformedHistory.
 */
function readLogEvents(text: string): readonly RecordedEvent[] {
  const events: RecordedEvent[] = [];
  let line = 0;
  for (let start = 0; start <= text.length; ) {
    const lineBreak = text.indexOf('\n', start);
    const end = lineBreak < 0 ? text.length : lineBreak;
    line += 1;
    const event = eventOf(text.slice(start, end), line);
    if (event !== undefined) events.push(event);
    start = end + 1;
  }
  return events;
}

/** True if the text has an event of a client or of the nemesis. */
function hasLogEvents(text: string): boolean {
  return /(?:^|[ \t])(?:\d+|:nemesis)[ \t]+:(?:invoke|ok|fail|info)[ \t]/m.test(text);
}

function eventOf(text: string, line: number): RecordedEvent | undefined {
  const found = type.exec(text);
  if (found === null) return undefined;
  const process = /(?:^|[ \t])(\d+)$/.exec(
    text.slice(Math.max(0, found.index - 40), found.index).trimEnd(),
  )?.[1];
  if (process === undefined) return undefined;
  const reader = new EdnReader(text, found.index + found[0].length);
  try {
    const action = reader.next();
    const value = reader.next();
    if (typeof action === 'string' && action.startsWith(':') && value !== undefined) {
      return { line, process, type: found[1] as EventType, action, key: undefined, value };
    }
  } catch (cause) {
    if (!(cause instanceof EdnError)) throw cause;
    throw new MalformedHistory(
      line,
      `it is not EDN: ${cause.message}`,
      'Correct it, or remove it if it was cut off',
    );
  }
  const fact = `${found[1]} is not followed by an action and a value`;
  throw new MalformedHistory(line, fact, 'Correct or remove the line');
}
