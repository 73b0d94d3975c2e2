/** A sign with `data-about` explains itself: under the pointer, with the focus, after a touch. */

import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';

/** One or two sentences for each subject. */
const subjects: Readonly<Record<string, string>> = {
  follower: 'It follows a leader, and votes in elections.',
  preCandidate:
    'It has not heard from a leader. It asks whether a majority would vote for it, and only then begins a new term.',
  candidate: 'It has begun a new term, and asks the others for their votes. With a majority, it leads.',
  leader: 'It takes the requests of clients into its log, and sends the entries to the others.',
  halted: 'It has stopped because of an error.',
  down: 'Its process has ended. The log is still on its disk.',
  timer: 'The arc is the time until it stands for election. Each message of the leader starts it again.',
  noop: 'It has no command. A leader begins its term with it.',
  configuration: 'The configuration: it names the members of the cluster.',
  committed: 'Committed: a leader has it on a majority, and it is never replaced.',
  open: 'Until it is committed, another leader may replace it.',
  alone: 'Only this server has it, and its process has ended.',
  match: 'Up to here, the leader knows that this log equals its own.',
  next: 'The next entry that the leader will send to this server.',
  request: 'A filled arrow is a request.',
  response: 'A hollow arrow is a response.',
};

/** Moving the pointer over the drawing shows nothing. */
const REST_MS = 250;

const explained = signal<Element | null>(null);
let timer = 0;

function explain(sign: Element | null): void {
  clearTimeout(timer);
  explained.value?.removeAttribute('aria-describedby');
  explained.value = sign?.isConnected === true ? sign : null;
  sign?.setAttribute('aria-describedby', 'tip');
}

const signAt = (target: unknown) => (target instanceof Element ? target.closest('[data-about]') : null);
const explainFocused = () => explain(signAt(document.querySelector(':focus-visible')));

addEventListener('pointerover', ({ target, pointerType }) => {
  const sign = signAt(target);
  if (pointerType === 'touch' || (sign !== null && sign === explained.value)) return;
  explain(null);
  if (sign !== null) timer = window.setTimeout(() => explain(sign), REST_MS);
});
// A touch of a button does what the button is for.
addEventListener('click', ({ target }) => explain(signAt(target)?.matches('button') ? null : signAt(target)));
addEventListener('focusin', explainFocused);
addEventListener('focusout', () => explain(null));
addEventListener('keydown', ({ key }) => key === 'Escape' && explain(null));
addEventListener('scroll', () => explain(null), { capture: true });
// A sign can have the focus before this code is loaded.
explainFocused();

export function Tip() {
  const sign = explained.value;
  const tip = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void tip.current?.togglePopover(true));
  if (sign === null) return null;
  const about = sign.getAttribute('data-about')?.split(' ') ?? [];
  return (
    <div ref={tip} id="tip" role="tooltip" popover="manual">
      <strong>{sign.ariaLabel}</strong>
      <p>{about.flatMap((subject) => subjects[subject] ?? []).join(' ')}</p>
    </div>
  );
}
