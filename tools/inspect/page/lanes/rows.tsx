/** The lanes: the roles of each server, the entries of its log, and notes about what it did. */

import { visibleText } from '../../../../runtime/base/visible-text.ts';
import type { LoggedEntry, Period } from '../../run/what-happened.ts';
import { termStyle } from '../palette.ts';
import { type Drawing, laneOf, withoutOverlap } from './frame.ts';
import { type Note, notesOf } from './lane-notes.ts';
import { pixels } from './pixels.ts';

/** Compact lanes are labelled only up to this number of servers. */
const MAX_NAMES = 10;

export function Rows({ drawing }: { readonly drawing: Drawing }) {
  const { layout, isZoomedOut } = drawing;
  const isCompact = layout.log === 0;
  const notes = isCompact ? [] : notesOf(drawing);
  const isNamed = !isCompact || layout.servers.length <= MAX_NAMES;
  return (
    <>
      {layout.servers.map((server) => (
        <div key={server} class="server-lane" style={pixels({ top: laneOf(layout, server) ?? 0 })}>
          {isNamed && <b class="lane-name">{server}</b>}
          {periodsOf(drawing, server)}
          {(isCompact || !isZoomedOut) && entriesOf(drawing, server)}
          {textsOf(drawing, server, notes)}
        </div>
      ))}
      {!isNamed && <b class="lane-name">{`${layout.servers.length} lanes`}</b>}
      {layout.client !== null && (
        <div class="server-lane client-lane" style={pixels({ top: layout.client })}>
          <span class="lane-name">client</span>
        </div>
      )}
    </>
  );
}

/** The thickness shows the role, the colour the term. The text is hidden if it does not fit. */
function periodsOf({ frame, history }: Drawing, server: string) {
  const [first, last] = [frame.firstMoment, frame.lastMoment];
  const periods = history
    .periodsOf(server)
    .filter(({ since, until }) => since <= last && (until ?? last) >= first);
  return periods.map((period, index) => {
    const { since, until, role, term, availability } = period;
    const [left, end] = [frame.limited(since), frame.limited(until)];
    const isNew = availability !== (periods[index - 1] ?? period).availability && frame.isVisible(since);
    return (
      <div
        key={since}
        class={`period ${role} ${availability}${isNew ? ' is-new' : ''}`}
        style={{ ...pixels({ left, width: end - left }), ...termStyle(term) }}
      >
        <span>{labelOf(period, server)}</span>
      </div>
    );
  });
}

function labelOf({ role, term, state }: Period, server: string): string {
  if (role === 'leader') return `${server} leads term ${term}`;
  return role === 'follower' || role === 'halted' ? '' : visibleText(state);
}

/** Each entry is drawn where it was appended. Its label is clipped at the next entry. */
function entriesOf({ frame, layout, history, followed }: Drawing, server: string) {
  const isFollowed = ({ index, term }: LoggedEntry) => index === followed?.index && term === followed.term;
  const entries = frame
    .visible(history.entriesOf(server), ({ appendedIn }) => appendedIn)
    .filter((entry) => (layout.log > 0 || isFollowed(entry)) && frame.isVisible(entry.appendedIn));
  const moments = [...new Set(entries.map(({ appendedIn }) => appendedIn))];
  return moments.map((moment, index) => {
    const left = frame.of(moment);
    const maxWidth = frame.limited(moments[index + 1] ?? null) - left - 2;
    return (
      <span key={moment} class="entries" data-moment={moment} style={pixels({ left, maxWidth })}>
        {entries
          .filter(({ appendedIn }) => appendedIn === moment)
          .map((entry) => entryMark(entry, history.commitOf(entry) !== null, isFollowed(entry)))}
      </span>
    );
  });
}

export const entryMark = (
  { index, term, text }: Pick<LoggedEntry, 'index' | 'term' | 'text'>,
  isCommitted: boolean,
  isFollowed = false,
) => (
  <span
    key={index}
    class={`entry-mark${isCommitted ? '' : ' open'}${isFollowed ? ' followed' : ''}`}
    style={termStyle(term)}
    data-index={index}
    data-term={term}
    title={`Entry ${index} of term ${term}: ${text}, ${isCommitted ? 'committed' : 'not committed'}`}
  >
    {text}
  </span>
);

const NOTE_SPACE = 76;

function textsOf({ frame }: Drawing, server: string, notes: readonly Note[]) {
  const own = notes.filter((note) => note.server === server);
  return withoutOverlap(own, NOTE_SPACE, frame.width).map(({ moment, text, along, width, length }) => (
    <>
      {length !== undefined && <i class="bracket" style={pixels({ left: along, width: length })} />}
      <span class="lane-note" data-moment={moment} style={pixels({ left: along, maxWidth: width })}>
        {text}
      </span>
    </>
  ));
}
