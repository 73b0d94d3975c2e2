/** The action bar for the selected server and the client. Each action runs a scenario command. */

import './actions.css';
import { jsonLine } from '../../../../runtime/base/visible-text.ts';
import { Button } from '../button.tsx';
import { cluster } from '../now/cluster-now.ts';
import { run } from '../run-state.ts';
import {
  actorInView,
  chosenActor,
  goTo,
  selectedMoment,
  shownMoment,
  source,
  timeline,
} from '../view-state.ts';
import { type Action, dueOf, linkActions, serverActions } from './action-table.ts';
import { isLinkCut, othersThan, toggleLink } from './cut-off.ts';
import { areActionsPossible, perform, putText } from './user-commands.ts';

const MORE = 'more-actions';

/** Opens the "More" menu and focuses the command field. */
export function typeCommand(): void {
  // Clicks the button, because the browser anchors a popover to its button only if that button opened it.
  document.querySelector<HTMLElement>(`[popovertarget=${MORE}]:not(:has(+ :popover-open))`)?.click();
  document.getElementById('command')?.focus();
}

export function Actions() {
  const id = actorInView.value ?? '';
  // Recorded traces and other XState programs cannot be controlled.
  if (source.value?.kind === 'trace' || !timeline.value.isServer(id)) return null;
  const hasLinks = othersThan([id]).length > 0;
  const actions = hasLinks ? [...serverActions, ...linkActions] : serverActions;
  return (
    <fieldset class="actions row" aria-label="Actions" disabled={!areActionsPossible()}>
      <strong>{id}</strong>
      {actions.filter(({ isRare }) => !isRare).map(buttonOf)}
      <Button popovertarget={MORE}>More</Button>
      <div id={MORE} class="menu more-panel" popover="auto">
        {actions.filter(({ isRare }) => isRare).map(buttonOf)}
        <LinksOf id={id} />
        <CommandForm />
      </div>
      {hasLinks ? <span class="hint">or click a link</span> : null}
      <ClientForm chosen={id} />
      <output class="client-answer" aria-label="Response">
        {run.value.ownRequestAt(shownMoment.value)?.text}
      </output>
      <Note />
    </fieldset>
  );
}

/** A toggle button reserves space for both of its labels, so that the buttons after it do not shift. */
function buttonOf(action: Action) {
  const { key, does, isPossible, undo } = action;
  const due = dueOf(action);
  return (
    <Button
      key={does}
      class={undo && 'switch'}
      data-other={(due === action ? undo : action)?.name}
      title={key === undefined ? does : `${does} (${key})`}
      disabled={isPossible?.() === false}
      onClick={() => {
        document.getElementById(MORE)?.hidePopover();
        due.act();
      }}
    >
      {due.name}
    </Button>
  );
}

/**
 * One button per link of the server. The drawn links are too close together to tap on a phone, and the Time
 * view does not draw them.
 */
const LinksOf = ({ id }: { readonly id: string }) => (
  <fieldset class="links-of row">
    <legend>Cut its link to</legend>
    {othersThan([id]).map((to) => (
      <Button key={to} aria-pressed={isLinkCut(id, to)} onClick={() => toggleLink(id, to)}>
        {to}
      </Button>
    ))}
  </fieldset>
);

function CommandForm() {
  const example = source.value?.kind === 'live' ? 'transfer n1 n2' : 'timeout n1 electionTimeout';
  return (
    <form
      class="row"
      onSubmit={(event) => {
        event.preventDefault();
        perform(event.currentTarget.command.value);
        event.currentTarget.reset();
      }}
    >
      <input id="command" aria-label="Command" placeholder={example} />
      <button type="submit">Run</button>
    </form>
  );
}

/**
 * The put goes to the current leader. It goes to the selected server instead if that server considers itself
 * leader. Without a leader, it goes to a server that runs, preferably the selected one. A read goes to the
 * server that the user has selected, or else where a put would go.
 */
function ClientForm({ chosen }: { readonly chosen: string }) {
  const { servers, leader } = cluster.value;
  const isLeading = servers.some(({ id, role }) => id === chosen && role === 'leader');
  const running = servers.filter(({ role, isKnown }) => isKnown && role !== 'down').map(({ id }) => id);
  const fallback = running.includes(chosen) ? chosen : (running[0] ?? chosen);
  const server = isLeading ? chosen : (leader?.id ?? fallback);
  const reader = chosenActor.value ?? server;
  const read = () => perform(`read ${reader} ${jsonLine(putText.value.split('=', 1)[0])}`);
  const put = (event: Event) => {
    event.preventDefault();
    const text = putText.value;
    perform(`propose ${server} ${jsonLine(text)}`);
    if (text.includes('=')) putText.value = withHigherNumber(text);
  };
  return (
    <form class="put row" onSubmit={put}>
      <label>
        client
        <input
          aria-label="Key and value"
          placeholder="key=value"
          value={putText.value}
          onInput={({ currentTarget }) => {
            putText.value = currentTarget.value;
          }}
        />
      </label>
      <button type="submit" title={`Send it to ${server} (p)`}>
        Put
      </button>
      <Button class="read" title={`Read the key on ${reader} (r)`} onClick={read}>
        Read
      </Button>
    </form>
  );
}

/** 'x=1' becomes 'x=2', and 'x=blue' becomes 'x=blue2', so that repeated puts differ. */
const withHigherNumber = (text: string) =>
  text.replace(/\d*$/, (number) =>
    number === '' ? '2' : String(BigInt(number) + 1n).padStart(number.length, '0'),
  );

/** Explains how to enable actions, or what an action does when a past moment is selected. */
function Note() {
  if (!areActionsPossible())
    return (
      <p class="note">
        To act on these servers, start them and the inspector with <code>--allow-faults</code>.
      </p>
    );
  const { last } = timeline.value;
  const kind = source.value?.kind;
  // A tour always shows the past, and has its own "Next" button.
  if (selectedMoment.value >= last || kind === 'tour') return null;
  return (
    <p class="note row past">
      This is the past. An action {kind === 'live' ? 'acts on the present' : 'starts a new run from here'}.
      <Button onClick={() => goTo(last)}>Back to the newest moment</Button>
    </p>
  );
}
