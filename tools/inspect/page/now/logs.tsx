/** The logs beside the servers, in one grid: equal indexes are below each other. */

import './logs.css';
import { entryText } from '../../run/entry-text.ts';
import { entryAt, type TracedEntry } from '../../timeline/traced-log.ts';
import { pixels } from '../lanes/pixels.ts';
import { termStyle } from '../palette.ts';
import { ask } from '../why/asked-question.ts';
import {
  type ClusterNow,
  hasEntry,
  isOnlyOn,
  noteOnEntries,
  roleWords,
  type ServerNow,
  voteWords,
} from './cluster-now.ts';
import { moveWithin, signProps, tabStopOf } from './roving.ts';
import type { NodesProps } from './server-node.tsx';
import { type StageLayout, shortened, widthInCharacters } from './stage-layout.ts';

export function Logs({ cluster, layout, chosen }: NodesProps) {
  const { servers, lastIndex } = cluster;
  const { logLeft, width, height, pitch, entryHeight, zoom } = layout;
  const first = firstShown(cluster, layout);
  // One more than the last entry, for the next one that the leader will send.
  const indexes = Array.from({ length: lastIndex + 2 - first }, (_, place) => first + place);
  const [top = 0] = [...layout.servers.values()].map(({ y }) => y - pitch / 2);
  const keys = servers.flatMap(({ id, view }) =>
    indexes.filter((index) => index <= (view?.lastLogIndex ?? 0)).map((index) => `${id} ${index}`),
  );
  const tabStop = tabStopOf('entries', keys);
  return (
    <div
      class={`logs${layout.isSlim ? ' is-slim' : ''}${layout.isDense ? ' is-dense' : ''}`}
      style={{
        ...pixels({ left: logLeft, width: width - logLeft, height, '--entry': entryHeight }),
        zoom,
        gridTemplate: `${top}px / repeat(${indexes.length + 1}, max-content) 1fr`,
        gridAutoRows: `${pitch}px`,
      }}
    >
      <Header cluster={cluster} indexes={indexes} />
      {servers.map((server) => (
        <Log
          key={server.id}
          server={server}
          cluster={cluster}
          indexes={indexes}
          isChosen={server.id === chosen}
          tabStop={tabStop}
        />
      ))}
    </div>
  );
}

/** For 'snapshot to 120'. */
const OLDER_WIDTH = 104;
const SLIM_OLDER_WIDTH = 56;

/** The oldest index that fits. It changes in steps, so that a growing log does not move with every entry. */
function firstShown({ servers, lastIndex }: ClusterNow, { width, logLeft, isSlim }: StageLayout): number {
  const [perCharacter, padding, older] = isSlim ? [7.2, 17, SLIM_OLDER_WIDTH] : [7.4, 29, OLDER_WIDTH];
  let space = width - logLeft - (isSlim ? 20 : 44);
  let first = lastIndex + 1;
  for (; first > 1; first -= 1) {
    const entries = servers.flatMap((server) => entryAt(server.last, first - 1) ?? []);
    const lengths = entries.map((entry) => widthInCharacters(shortened(entryText(entry))));
    space -= Math.max(26, ...lengths.map((length) => length * perCharacter + padding));
    if (space < (first === 2 ? 0 : older)) break;
  }
  const step = Math.max(1, Math.round((lastIndex - first) / 4));
  return first === 1 ? 1 : Math.min(lastIndex, Math.ceil((first - 1) / step) * step + 1);
}

/** The first column has all older entries. */
const columnOf = (index: number, [first = 1]: readonly number[]) => Math.max(1, index - first + 2);

interface HeaderProps {
  readonly cluster: ClusterNow;
  readonly indexes: readonly number[];
}

function Header({ cluster: { commitIndex, lastIndex }, indexes }: HeaderProps) {
  if (lastIndex === 0) return <div />;
  return (
    <div class="log-header">
      {indexes.slice(0, -1).map((index) => (
        <span key={index} style={{ gridColumn: columnOf(index, indexes) }}>
          {index.toLocaleString('en')}
        </span>
      ))}
      <div class="commit-line" style={{ gridColumn: columnOf(commitIndex, indexes) }}>
        <span>{commitIndex === 0 ? '' : 'committed'}</span>
        <span>{commitIndex === 0 ? 'not yet committed' : 'not yet'}</span>
      </div>
    </div>
  );
}

interface LogProps extends HeaderProps {
  readonly server: ServerNow;
  readonly isChosen: boolean;
  /** The entry or mark that the tab key reaches. */
  readonly tabStop: string | undefined;
}

function Log({ server, cluster, indexes, isChosen, tabStop }: LogProps) {
  const { id, role, view, term, isKnown } = server;
  const last = view?.lastLogIndex ?? 0;
  const { matchIndex = 0, nextIndex = 0 } = cluster.leader?.view?.followers?.[id] ?? {};
  const isSame = columnOf(nextIndex, indexes) === columnOf(matchIndex, indexes);
  const marks = [
    { name: 'match', index: matchIndex },
    { name: 'next', index: isSame && matchIndex > 0 ? 0 : nextIndex },
  ];
  return (
    <div class={isChosen ? 'log is-chosen' : 'log'} data-log={id}>
      <p class={role === 'down' || !isKnown ? 'words is-down' : 'words'}>
        <b>{id}</b>
        <span class="role">{roleWords(server, cluster)}</span>
        {view === null ? null : <span>{`term ${term}`}</span>}
        {view === null ? null : <span>{voteWords(server)}</span>}
      </p>
      <OlderEntries server={server} indexes={indexes} />
      {indexes.map((index) =>
        index <= (view?.logStart.index ?? 0) || index > last ? null : (
          <Entry
            key={index}
            server={server}
            cluster={cluster}
            index={index}
            column={columnOf(index, indexes)}
            tabStop={tabStop}
          />
        ),
      )}
      {cluster.lastIndex === 0 ? null : (
        <i class="commit-line" style={{ gridColumn: columnOf(cluster.commitIndex, indexes) }} />
      )}
      <small style={{ gridColumn: `${columnOf(last + 1, indexes)} / -1` }}>
        {noteOnEntries(server, cluster)}
      </small>
      {marks.map(({ name, index }) =>
        index < 1 ? null : (
          <span
            key={name}
            class={`mark ${name}`}
            style={{ gridColumn: columnOf(index, indexes) }}
            {...signProps(`${id} ${name}`, tabStop, `${id}, ${name}`, name)}
          >
            <span>{name}</span>
          </span>
        ),
      )}
    </div>
  );
}

/** The entries before the first index, and those that only a snapshot contains. */
function OlderEntries({ server: { view }, indexes }: Pick<LogProps, 'server' | 'indexes'>) {
  const snapshot = view?.logStart.index ?? 0;
  const count = Math.min((indexes[0] ?? 1) - 1, view?.lastLogIndex ?? 0) - snapshot;
  if (snapshot === 0 && count <= 0) return null;
  return (
    <span class="older" style={{ gridColumn: `1 / ${columnOf(snapshot, indexes) + 1}` }}>
      {snapshot > 0 ? <span>{`snapshot to ${snapshot.toLocaleString('en')}`}</span> : null}
      {count > 0 ? <span>{`${count.toLocaleString('en')} more`}</span> : null}
    </span>
  );
}

interface EntryProps extends Pick<LogProps, 'server' | 'cluster' | 'tabStop'> {
  readonly index: number;
  readonly column: number;
}

/** Filled if it is committed, dashed if only a stopped server has it. */
function Entry({ server, cluster, index, column, tabStop }: EntryProps) {
  const { id, role } = server;
  const entry = entryAt(server.last, index);
  const term = entry?.term ?? 0;
  const isCommitted = index <= cluster.commitIndex && (entry === null || isKept(entry, server, cluster));
  const isAlone = entry !== null && role === 'down' && !isCommitted && isOnlyOn(server, index, term, cluster);
  const text = entry === null ? '?' : entryText(entry);
  const state = isCommitted ? 'committed' : isAlone ? 'open alone' : 'open';
  const words = `${id}, entry ${index}: ${text}, term ${term}, ${isCommitted ? '' : 'not '}committed`;
  const askAbout = isCommitted ? undefined : () => void askWhyOpen(entry);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the explanation has the same question as a button.
    <span
      onClick={askAbout}
      class={`entry ${state} ${entry?.kind ?? 'unknown'}`}
      {...signProps(`${id} ${index}`, tabStop, words, `${entry?.kind} ${state}`)}
      onKeyDown={(event) => {
        if (event.key === 'Enter') askAbout?.();
        moveWithin(event);
      }}
      style={{ gridColumn: column, ...termStyle(term) }}
    >
      {shortened(text)}
    </span>
  );
}

async function askWhyOpen(entry: TracedEntry | null): Promise<void> {
  if (entry === null) return;
  const { askedEntry } = await import('../../why/questions/open-questions.ts');
  ask({ kind: 'entry', ...askedEntry(entry) });
}

/** False if the committed entry of this index is another one, or may be: the others have it in a snapshot. */
function isKept({ index, term }: TracedEntry, own: ServerNow, { servers }: ClusterNow): boolean {
  if ((own.view?.commitIndex ?? 0) >= index) return true;
  const others = servers.filter(({ view }) => (view?.commitIndex ?? 0) >= index);
  const known = others.find(({ view }) => (view?.logStart.index ?? 0) < index);
  return known !== undefined && hasEntry(known, index, term);
}
