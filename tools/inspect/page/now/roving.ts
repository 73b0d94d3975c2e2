/** One tab stop for each group of things in a drawing. The up and down keys move within the group. */

import { useLayoutEffect } from 'preact/hooks';

type Group = 'servers' | 'links' | 'messages' | 'entries' | 'requests';

const thingsOf = (group: Group) => [...document.querySelectorAll<HTMLElement>(`[data-roving=${group}]`)];

/** For the component that renders a group. The tab key reaches the last focused thing, or else the first. */
export function useTabStop(group: Group): void {
  useLayoutEffect(() => {
    const things = thingsOf(group);
    if (things.every(({ tabIndex }) => tabIndex < 0)) things[0]?.setAttribute('tabindex', '0');
  });
}

/** The attributes of a thing in the group. */
export const roving = (group: Group) => ({
  'data-roving': group,
  tabIndex: -1,
  onFocus({ target }: FocusEvent): void {
    for (const thing of thingsOf(group)) thing.tabIndex = thing === target ? 0 : -1;
  },
  onKeyDown: (event: KeyboardEvent) => moveWithin(group, event),
});

/** Left and right move in time. Returns the thing that gets the focus. */
export function moveWithin(group: Group, event: KeyboardEvent): HTMLElement | undefined {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined) return undefined;
  event.preventDefault();
  event.stopPropagation();
  const things = thingsOf(group);
  const next = things.at((things.indexOf(event.target as HTMLElement) + step) % things.length);
  next?.focus();
  return next;
}
