/** The logs beside the servers, in one grid with a column per index. */

import './logs.css';
import { computed } from '@preact/signals';
import { entryText, isServerCommand } from '../../run/entry-text.ts';
import { entryAt, type TracedEntry } from '../../timeline/traced-log.ts';
import { pixels } from '../lanes/pixels.ts';
import { lazy } from '../lazy-component.tsx';
import { termStyle } from '../palette.ts';
import { actorInView, timeline } from '../view-state.ts';
import { cluster, roleWords, type ServerNow, voteWords } from './cluster-now.ts';
import { roving, useTabStop } from './roving.ts';
import { positionOf, shortened, stage, textWidth } from './stage.ts';

/** The first render does without the comparison of the logs. */
const comparison = lazy(() => import('../../run/entry-fate.ts'));

/**
 * The oldest index that fits. It advances in jumps, so that a growing log does not shift with every entry.
 */
const firstFitting = computed(() => {
  const { servers, lastIndex } = cluster.value;
  const { width, logLeft, isSlim } = stage.value;
  // `older` is the space for 'snapshot to 120'.
  const [margin, padding, older] = isSlim ? [20, 17, 56] : [44, 30, 104];
  let space = width - logLeft - margin;
  let first = lastIndex + 1;
  for (; first > 1; first -= 1) {
    const entries = servers.flatMap((server) => entryAt(server.last, first - 1) ?? []);
    space -= Math.max(26, ...entries.map((entry) => textWidth(labelOf(entry)) + padding));
    if (space < (first === 2 ? 0 : older)) break;
  }
  const step = Math.max(1, Math.round((lastIndex - first) / 4));
  return first === 1 ? 1 : Math.min(lastIndex, Math.ceil((first - 1) / step) * step + 1);
});

const isHousekeeping = ({ base64 }: TracedEntry) => isServerCommand(base64 ?? '');
const labelOf = (entry: TracedEntry) => (isHousekeeping(entry) ? '…' : shortened(entryText(entry)));

/** The committed housekeeping before the first change by a user is folded away, with the older entries. */
const firstShown = computed(() => {
  const { servers, commitIndex } = cluster.value;
  let first = firstFitting.value;
  for (let index = first; index <= commitIndex; index += 1) {
    const entries = servers.flatMap((server) => entryAt(server.last, index) ?? []);
    if (entries.some((entry) => !isHousekeeping(entry) && !/^(no-op|config)$/.test(entryText(entry)))) break;
    if (entries.some(isHousekeeping)) first = index + 1;
  }
  return first;
});

/** The grid column of a log index. The first column stands for all entries before `firstShown`. */
const columnOf = (index: number) => Math.max(1, index - firstShown.value + 2);
const inColumn = (index: number) => ({ gridColumn: columnOf(index) });

/** Below this row height, the markers under the logs have no labels. */
const DENSE_PITCH = 82;

export function Logs() {
  useTabStop('entries');
  const { servers, lastIndex, commitIndex } = cluster.value;
  const first = firstShown.value;
  // A phone has no space for a label to the right of the commit line.
  const notYet = stage.value.isSlim ? '' : 'not yet';
  const indexes = Array.from({ length: lastIndex + 1 - first }, (_, offset) => first + offset);
  return (
    // One more column than entries, for the next one that the leader will send.
    <div
      class={stage.value.pitch < DENSE_PITCH ? 'logs is-dense' : 'logs'}
      style={{ '--columns': columnOf(lastIndex + 1) }}
    >
      <div class="log-header">
        {indexes.map((index) => (
          <span key={index} style={inColumn(index)}>
            {index.toLocaleString('en')}
          </span>
        ))}
        <div class="commit-line" style={inColumn(commitIndex)} hidden={lastIndex === 0}>
          <span>{commitIndex === 0 ? '' : 'committed'}</span>
          <span>{commitIndex === 0 ? 'not yet committed' : notYet}</span>
        </div>
      </div>
      {servers.map((server) => logOf(server, indexes))}
    </div>
  );
}

function logOf(server: ServerNow, indexes: readonly number[]) {
  const { id, role, view, term, isKnown, snapshotIndex, lastIndex } = server;
  const { commitIndex, leader, moment } = cluster.value;
  const { matchIndex = 0, nextIndex = 0 } = leader?.view?.followers?.[id] ?? {};
  const note = (leader && comparison()?.noteOnEntries(timeline.value, moment, id, leader.id)) ?? '';
  // The commit line is omitted where it would cross the note.
  const hasLine = cluster.value.lastIndex > 0 && (note === '' || commitIndex <= lastIndex);
  const isNextHidden = matchIndex > 0 && columnOf(nextIndex) === columnOf(matchIndex);
  return (
    <div
      key={id}
      class={id === actorInView.value ? 'log is-chosen' : 'log'}
      data-log={id}
      style={isKnown ? pixels({ '--server-x': positionOf(id).x }) : {}}
    >
      <p class={role === 'down' || !isKnown ? 'words is-down' : 'words'}>
        <b>{id}</b>
        <span class="role">{roleWords(server)}</span>
        {view === null ? null : <span>{`term ${term}`}</span>}
        {view === null ? null : <span>{voteWords(server)}</span>}
      </p>
      {olderEntriesOf(server)}
      {indexes
        .filter((index) => snapshotIndex < index && index <= lastIndex)
        .map((at) => entryOf(server, at))}
      {hasLine && <i class="commit-line" style={inColumn(commitIndex)} />}
      <small style={{ gridColumn: `${columnOf(lastIndex + 1)} / -1` }}>{note}</small>
      {markOf(id, 'match', matchIndex)}
      {isNextHidden ? null : markOf(id, 'next', nextIndex)}
    </div>
  );
}

/** The attributes of a symbol with a tooltip: see `tip.tsx`. */
const sign = (label: string, about: string) =>
  ({ role: 'img', 'aria-label': label, 'data-about': about, ...roving('entries') }) as const;

/** The marker for the leader's matchIndex or nextIndex in a follower's log. */
const markOf = (id: string, name: 'match' | 'next', index: number) =>
  index < 1 ? null : (
    <span class={`mark ${name}`} style={inColumn(index)} {...sign(`${id}, ${name}`, name)}>
      <span>{name}</span>
    </span>
  );

/** One box for the entries before `firstShown`, and for those that were compacted into a snapshot. */
function olderEntriesOf({ snapshotIndex, lastIndex }: ServerNow) {
  const count = Math.min(firstShown.value - 1, lastIndex) - snapshotIndex;
  if (snapshotIndex === 0 && count <= 0) return null;
  return (
    <span class="older" style={{ gridColumn: `1 / ${columnOf(snapshotIndex) + 1}` }}>
      {snapshotIndex > 0 ? <span>{`snapshot to ${snapshotIndex.toLocaleString('en')}`}</span> : null}
      {count > 0 ? <span>{`${count.toLocaleString('en')} older`}</span> : null}
    </span>
  );
}

/** Draws an entry: filled if it is committed, or else dashed if no running server has it. */
function entryOf(server: ServerNow, index: number) {
  const { moment } = cluster.value;
  const entry = entryAt(server.last, index);
  const { term = 0, kind = 'unknown' } = entry ?? {};
  const isCommitted =
    index <= server.commitIndex || (timeline.value.commits.momentOf({ index, term }) ?? Infinity) <= moment;
  const mark = entry && comparison()?.markAt(timeline.value, moment, entry);
  const { fate = '', isAlone = false, words: fateWords = '' } = mark ?? {};
  const state = isCommitted ? 'committed' : isAlone ? 'open alone' : 'open';
  const text = entry === null ? '?' : entryText(entry);
  const words = `${server.id}, entry ${index}: ${text}, term ${term}${fateWords}`;
  const askAbout = () => (isCommitted || entry === null ? null : askWhyOpen(entry));
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the explanation has the same question as a button.
    <span
      key={index}
      class={`entry ${state} ${kind}`}
      style={{ ...inColumn(index), ...termStyle(term) }}
      onClick={askAbout}
      onKeyPress={({ key }) => key === 'Enter' && askAbout()}
      {...sign(words, `${kind} ${fate}${isAlone ? ' alone' : ''}`)}
    >
      {entry === null ? text : labelOf(entry)}
    </span>
  );
}

async function askWhyOpen(entry: TracedEntry): Promise<void> {
  (await import('../why/questions.tsx')).askAbout(entry);
}
