/** Searches events and their commands. The results are marked on the timeline. */

import './search-field.css';
import { computed, signal } from '@preact/signals';
import { LIVE_COMMAND_BYTES } from '../../run/command-contents.ts';
import { Button, setting } from '../button.tsx';
import { run } from '../run-state.ts';
import { selectStep, shownMoment, source } from '../view-state.ts';
import { textOf, timeTextOf } from './moment-output.tsx';
import { hasClients, isZoomedOut, lookAt } from './range.ts';

export const searchText = signal('');

/** The moments of the results, in order. */
export const found = computed<readonly number[]>(() => {
  const text = searchText.value.trim();
  return text === '' ? [] : run.value.find(text);
});

const isListOpen = signal(false);
/** The list shows the results around the selected moment. */
const LISTED = 12;

export function SearchField() {
  const results = found.value;
  const isSearching = searchText.value.trim() !== '';
  return (
    <search class="search row">
      <input
        id="search"
        type="search"
        placeholder={hasClients.value ? 'Find: votes, x=1, killed' : 'Find an event'}
        aria-label="Find events"
        value={searchText.value}
        onInput={({ currentTarget }) => {
          searchText.value = currentTarget.value;
          isListOpen.value = true;
        }}
        onFocus={setting(isListOpen, true)}
        onBlur={setting(isListOpen, false)}
        onKeyDown={takeKey}
      />
      {isSearching && <output class="quiet">{positionText(results)}</output>}
      {isSearching && [resultButton(-1, 'Previous result', '↑'), resultButton(1, 'Next result', '↓')]}
      {isSearching && isListOpen.value && <ResultList results={results} />}
    </search>
  );
}

function takeKey(event: KeyboardEvent): void {
  if (event.key === 'Enter') {
    toResult(event.shiftKey ? -1 : 1);
    // Closes the list, which would cover the servers' state at the selected result.
    isListOpen.value = false;
  }
  if (event.key !== 'Escape') return;
  searchText.value = '';
  (event.currentTarget as HTMLInputElement).blur();
}

/** '3 of 12' */
function positionText(results: readonly number[]): string {
  const index = results.indexOf(shownMoment.value);
  const count = results.length === 0 ? 'none' : results.length.toLocaleString('en');
  return index === -1 ? `${count} found` : `${(index + 1).toLocaleString('en')} of ${count}`;
}

/** Wraps around after the last result. */
function toResult(direction: 1 | -1): void {
  const results = found.value;
  const at = shownMoment.value;
  const next =
    direction === 1
      ? (results.find((moment) => moment > at) ?? results[0])
      : (results.findLast((moment) => moment < at) ?? results.at(-1));
  if (next !== undefined) showResult(next);
}

/** From far away, the summary of the run would cover the result's explanation. */
const showResult = (moment: number) => (isZoomedOut.value ? lookAt(moment) : selectStep(moment));

const resultButton = (direction: 1 | -1, label: string, sign: string) => (
  <Button
    class="plain"
    aria-label={label}
    disabled={found.value.length === 0}
    onClick={() => toResult(direction)}
  >
    {sign}
  </Button>
);

function ResultList({ results }: { readonly results: readonly number[] }) {
  if (results.length === 0)
    return (
      <p class="results">
        No event matches. Search for a key, a value, a server, or what happened: “n2 votes”, “x=1”, “term 4”.
        {source.value?.kind === 'live' &&
          ` Only the first ${LIVE_COMMAND_BYTES} bytes of a command are searched.`}
      </p>
    );
  const next = results.findIndex((moment) => moment >= shownMoment.value);
  const middle = next === -1 ? results.length : next;
  const start = Math.max(0, Math.min(middle - LISTED / 2, results.length - LISTED));
  return (
    <ol class="results">
      {results.slice(start, start + LISTED).map((moment) => (
        <li key={moment}>
          {/* Otherwise the press would blur the field, and close the list before the click. */}
          <Button
            class="bare"
            aria-current={moment === shownMoment.value ? 'step' : undefined}
            onPointerDown={(event) => event.preventDefault()}
            onClick={() => showResult(moment)}
          >
            <small>{timeTextOf(moment)}</small>
            <span>{textOf(moment)}</span>
          </Button>
        </li>
      ))}
    </ol>
  );
}
