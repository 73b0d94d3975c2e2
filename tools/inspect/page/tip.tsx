/** Tooltips for elements with `data-about`, shown on hover, focus or touch. */

import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';

/** One or two sentences for each subject. */
const subjects: Readonly<Record<string, string>> = {
  follower: 'It follows a leader, and votes in elections.',
  preCandidate:
    'It has not heard from a leader. It asks whether a majority would vote for it, and only then begins a new term.',
  candidate: 'It has begun a new term, and asks the others for their votes. With a majority, it leads.',
  leader: 'It appends client requests to its log, and replicates the entries to the others.',
  halted: 'It has stopped because of an error.',
  down: 'Its process has exited. The log is still on its disk.',
  timer: 'The arc is the time until it stands for election. Each message from the leader resets it.',
  noop: 'It has no command. A leader begins its term with it.',
  configuration: 'The configuration: it names the members of the cluster.',
  committed: 'Committed: a leader has it on a majority, and it is never replaced.',
  open: 'Until it is committed, another leader may replace it.',
  lost: 'It conflicts with a committed entry, so a leader replaces it.',
  alone: 'No running server has it.',
  match: 'Up to here, the leader knows that this log equals its own.',
  next: 'The next entry that the leader will send to this server.',
  request: 'A filled arrow is a request.',
  response: 'A hollow arrow is a response.',
};

/** The hover delay, so that merely moving the pointer across the drawing shows nothing. */
const HOVER_DELAY_MS = 250;

const explained = signal<Element | null>(null);
let timer = 0;

function explain(element: Element | null): void {
  clearTimeout(timer);
  explained.value?.removeAttribute('aria-describedby');
  explained.value = element?.isConnected === true ? element : null;
  element?.setAttribute('aria-describedby', 'tip');
}

const targetAt = (target: unknown) => (target instanceof Element ? target.closest('[data-about]') : null);
const explainFocused = () => explain(targetAt(document.querySelector(':focus-visible')));

addEventListener('pointerover', ({ target, pointerType }) => {
  const element = targetAt(target);
  if (pointerType === 'touch' || (element !== null && element === explained.value)) return;
  explain(null);
  if (element !== null) timer = window.setTimeout(() => explain(element), HOVER_DELAY_MS);
});
// Tapping a button triggers its action instead.
addEventListener('click', ({ target }) =>
  explain(targetAt(target)?.matches('button') ? null : targetAt(target)),
);
addEventListener('focusin', explainFocused);
addEventListener('focusout', () => explain(null));
addEventListener('keydown', ({ key }) => key === 'Escape' && explain(null));
addEventListener('scroll', () => explain(null), { capture: true });
// An element may have been focused before this code loaded.
explainFocused();

export function Tip() {
  const element = explained.value;
  const tip = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void tip.current?.togglePopover(true));
  if (element === null) return null;
  const about = element.getAttribute('data-about')?.split(' ') ?? [];
  return (
    <div ref={tip} id="tip" role="tooltip" popover="manual">
      <strong>{element.ariaLabel}</strong>
      <p>{about.flatMap((subject) => subjects[subject] ?? []).join(' ')}</p>
    </div>
  );
}
