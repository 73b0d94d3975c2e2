/** The SVG layer of the lanes: messages, logs, heartbeats and client requests. */

import type { ClientRequest, DrawnMessage } from '../../run/what-happened.ts';
import type { Flight } from '../../timeline/flights.ts';
import { lineColourOfTerm } from '../palette.ts';
import { nextAttempt } from '../time/followed-request.ts';
import { type Drawing, laneOf, MIN_DISTANCE } from './frame.ts';

type Point = readonly [along: number, across: number];

export const line = ([x, y]: Point, [toX, toY]: Point) =>
  `M${x.toFixed(1)} ${y.toFixed(1)}L${toX.toFixed(1)} ${toY.toFixed(1)}`;

/** Merges all lines of the same style into one path, because there may be thousands. */
class Lines {
  readonly all = new Map<string, { readonly kind: string; readonly term: number; d: string }>();

  add(kind: string, term: number, d: string): void {
    const key = `${kind} ${term}`;
    const found = this.all.get(key) ?? { kind, term, d: '' };
    this.all.set(key, found);
    found.d += d;
  }
}

export function Marks({ drawing }: { readonly drawing: Drawing }) {
  const lines = new Lines();
  const isCompact = drawing.layout.log === 0;
  if (!drawing.isZoomedOut) addMessages(lines, drawing);
  if (!isCompact) (drawing.isZoomedOut ? addCounts : addLogs)(lines, drawing);
  addRequests(lines, drawing);
  return (
    <>
      {!isCompact && <Folds {...drawing} />}
      {[...lines.all].map(([key, { kind, term, d }]) => (
        <path key={key} class={kind} d={d} style={{ color: lineColourOfTerm(term) }} />
      ))}
    </>
  );
}

const MIN_FOLD_PIXELS = 8;
/**
 * The minimum width of a drawn fold when zoomed out, where many narrow folds would form a distracting
 * pattern.
 */
const FAR_FOLD_PIXELS = 30;

function Folds({ frame, isZoomedOut }: Drawing) {
  const least = (isZoomedOut ? FAR_FOLD_PIXELS : MIN_FOLD_PIXELS) / frame.pixelsPerStep;
  const folds = frame.scale.folds.filter(
    ({ from, to }) => to > frame.range.from && from < frame.range.to && to - from > least,
  );
  return folds.map(({ from, to }) => {
    const width = (to - from) * frame.pixelsPerStep;
    return <rect key={from} class="fold" x={frame.ofPosition(from)} width={width} height="100%" />;
  });
}

function addMessages(lines: Lines, drawing: Drawing): void {
  const { frame, layout, history } = drawing;
  for (const message of withoutRoutine(history.messagesBetween(frame.firstMoment, frame.lastMoment))) {
    const { kind, isResponse, isRejection, flight } = message;
    if (layout.log === 0 && (kind !== 'vote' || isRejection || flight.isLost)) continue;
    const content = kind === 'entries' || kind === 'heartbeat' ? 'entries' : 'election';
    const style = `${content} ${isResponse ? 'response' : 'request'}${isRejection ? ' rejection' : ''}`;
    const path = flightPath(drawing, flight, kind === 'entries');
    lines.add(style, flight.message.term ?? 0, path);
    // The cross goes at the end of the path.
    if (flight.isLost && path !== '') lines.add('lost', 0, `M${path.split('L')[1]}m-3 -3l6 6m0 -6l-6 6`);
  }
}

/** A log is a line below the lane, which is dotted until its last entry is committed. */
function addLogs(lines: Lines, drawing: Drawing): void {
  const { frame, layout, history } = drawing;
  for (const server of layout.servers) {
    const lane = laneOf(layout, server) ?? 0;
    addHeartbeats(lines, drawing, server, history.heartbeatsOf(server));
    const entries = frame.visible(history.entriesOf(server), ({ appendedIn }) => appendedIn);
    for (const [index, entry] of entries.entries()) {
      const ends = [entries[index + 1]?.appendedIn, entry.removedIn].filter((moment) => moment != null);
      const begin = frame.limited(entry.appendedIn);
      const end = frame.limited(ends.length === 0 ? null : Math.min(...ends));
      const committedIn = history.commitOf(entry);
      const turn = committedIn === null ? end : Math.max(begin, Math.min(frame.limited(committedIn), end));
      const across = lane + layout.log;
      lines.add('log-line uncommitted', entry.term, line([begin, across], [turn, across]));
      lines.add('log-line', entry.term, line([turn, across], [end, across]));
    }
  }
}

/** Small ticks where heartbeats arrive, so that their absence is visible. */
function addHeartbeats(lines: Lines, drawing: Drawing, server: string, moments: readonly number[]): void {
  const { frame, layout, timeline } = drawing;
  const top = (laneOf(layout, server) ?? 0) - 11;
  for (const moment of frame.ticksOf(moments)) {
    const term = timeline.snapshotAt(server, moment)?.view?.currentTerm ?? 0;
    lines.add('heartbeat', term, `M${frame.of(moment).toFixed(1)} ${top}v6`);
  }
}

/** A column and the space after it, in pixels. */
const COLUMN_PIXELS = 3;
const MAX_BAR_HEIGHT = 22;

/** When zoomed out, bars show how many entries were appended to each log. */
function addCounts(lines: Lines, drawing: Drawing): void {
  const { frame, layout, history } = drawing;
  const edges = Array.from({ length: Math.ceil(frame.width / COLUMN_PIXELS) + 1 }, (_, index) =>
    frame.scale.firstFrom(frame.positionAt(index * COLUMN_PIXELS)),
  );
  const { servers } = history.columnsOf(edges);
  const counts = [...servers.values()].flatMap(({ entries }) => [...entries].filter((count) => count > 0));
  // Scales to the 97th percentile, so that a server that catches up does not flatten all other bars.
  const usual = counts.sort((one, other) => one - other)[Math.floor(counts.length * 0.97)] ?? 1;
  const most = Math.min(MAX_BAR_HEIGHT, layout.pitch - 50);
  for (const [server, { entries, isHeard, periods }] of servers) {
    const lane = laneOf(layout, server);
    if (lane === null) continue;
    const heard = edges.filter((_, index) => isHeard[index] === 1);
    addHeartbeats(lines, drawing, server, heard);
    for (const [index, count] of entries.entries()) {
      if (count === 0) continue;
      const height = Math.max(1.5, Math.min(1, count / usual) * most);
      const foot = `M${index * COLUMN_PIXELS + 1} ${lane + 16 + most}`;
      lines.add('count', periods[index]?.term ?? 0, `${foot}v${-height.toFixed(1)}`);
    }
  }
}

/** The CSS classes of a request. 'failed' means that it was rejected, or that its outcome is unknown. */
const classOf = ({ outcome }: ClientRequest) =>
  `client-put ${outcome === null ? 'waiting' : outcome === 'done' ? 'done' : 'failed'}`;

/**
 * A line from the client to the server, and one back for the response. Only a tick when zoomed out or
 * compact.
 */
function addRequests(lines: Lines, { frame, layout, history, isZoomedOut }: Drawing): void {
  const { client } = layout;
  if (client === null) return;
  const last = new Map<string, number>();
  for (const request of frame.visible(history.requests, ({ arrivedIn }) => arrivedIn)) {
    const [along, style, lane] = [
      frame.of(request.arrivedIn),
      classOf(request),
      laneOf(layout, request.server),
    ];
    if (along - (last.get(style) ?? -Infinity) < MIN_DISTANCE || nextAttempt(request) !== null) continue;
    last.set(style, along);
    const isTick = isZoomedOut || layout.log === 0 || lane === null;
    lines.add(
      style,
      0,
      isTick ? line([along, client - 5], [along, client + 5]) : line([along, client], [along, lane]),
    );
    if (isTick || request.respondedIn === null) continue;
    const respondedAt = frame.of(request.respondedIn);
    lines.add(style, 0, line([respondedAt, lane], [respondedAt + 9, client]));
  }
}

/**
 * The fraction of its path that a lost message is drawn for. It ends early, to keep other messages readable.
 */
const LOST_PART = 0.35;

/**
 * The SVG path of a message: from the sender's log to the receiver's if it carries entries, or else from lane
 * to lane. Empty if the trace lacks the send, or if a server has no lane.
 */
export function flightPath({ frame, layout }: Drawing, flight: Flight, hasEntries: boolean): string {
  const { from, to, sentIn, endedIn, isLost } = flight;
  const [begin, end] = [laneOf(layout, from), laneOf(layout, to)];
  if (sentIn === null || begin === null || end === null) return '';
  const top = begin + (hasEntries ? layout.log : 0);
  // A message without an end is still in flight.
  const [sent, ended] = [frame.of(sentIn), frame.of(endedIn ?? frame.scale.last)];
  const part = isLost ? LOST_PART : 1;
  return line([sent, top], [sent + (ended - sent) * part, top + (end - begin) * part]);
}

/**
 * Omits heartbeats and their responses, which are shown as ticks. Responses to entries and to heartbeats are
 * indistinguishable, so a response is drawn only if entries arrived before it.
 */
function withoutRoutine(messages: readonly DrawnMessage[]): readonly DrawnMessage[] {
  const waiting = new Map<string, number[]>();
  for (const { kind, isResponse, flight } of messages) {
    if (kind !== 'entries' || isResponse || flight.isLost || flight.endedIn === null) continue;
    const link = `${flight.to} ${flight.from}`;
    waiting.set(link, [...(waiting.get(link) ?? []), flight.endedIn]);
  }
  return messages.filter(({ kind, isResponse, isRejection, flight }) => {
    if (kind !== 'heartbeat' || isRejection) return true;
    const arrivals = waiting.get(`${flight.from} ${flight.to}`) ?? [];
    const [arrival = Number.POSITIVE_INFINITY] = arrivals;
    if (!isResponse || (flight.sentIn ?? -1) < arrival) return false;
    arrivals.shift();
    return true;
  });
}
