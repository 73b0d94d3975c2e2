/** Roving tabindex: one tab stop per group of elements in a drawing. The up and down keys move within it. */

import { useLayoutEffect } from 'preact/hooks';

type Group = 'servers' | 'links' | 'messages' | 'entries' | 'requests';

const elementsOf = (group: Group) => [...document.querySelectorAll<HTMLElement>(`[data-roving=${group}]`)];

/** For the component that renders a group. Tab reaches the last focused element, or else the first. */
export function useTabStop(group: Group): void {
  useLayoutEffect(() => {
    const elements = elementsOf(group);
    if (elements.every(({ tabIndex }) => tabIndex < 0)) elements[0]?.setAttribute('tabindex', '0');
  });
}

/** The attributes of an element in the group. */
export const roving = (group: Group) => ({
  'data-roving': group,
  tabIndex: -1,
  onFocus({ target }: FocusEvent): void {
    for (const element of elementsOf(group)) element.tabIndex = element === target ? 0 : -1;
  },
  onKeyDown: (event: KeyboardEvent) => moveWithin(group, event),
});

/** Left and right are reserved for moving in time. Returns the element that gets the focus. */
export function moveWithin(group: Group, event: KeyboardEvent): HTMLElement | undefined {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined) return undefined;
  event.preventDefault();
  event.stopPropagation();
  const elements = elementsOf(group);
  const next = elements.at((elements.indexOf(event.target as HTMLElement) + step) % elements.length);
  next?.focus();
  return next;
}
