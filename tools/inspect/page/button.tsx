/** Buttons, and a helper for their most common handler. */

import type { Signal } from '@preact/signals';
import type { JSX } from 'preact';

/** Does not submit the surrounding form. */
export const Button = (props: JSX.IntrinsicElements['button']) => <button type="button" {...props} />;

/** Returns an event handler that sets the signal to this value. */
export const setting =
  <Value,>(state: Signal<Value>, value: Value) =>
  () => {
    state.value = value;
  };

export const CloseButton = ({ label, onClick }: { readonly label: string; onClick(): void }) => (
  <Button class="plain" aria-label={label} onClick={onClick}>
    ✕
  </Button>
);
