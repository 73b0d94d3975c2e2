/** Buttons, and what most of them do. */

import type { Signal } from '@preact/signals';
import type { JSX } from 'preact';

/** It does not send the form around it. */
export const Button = (props: JSX.IntrinsicElements['button']) => <button type="button" {...props} />;

/** For `onClick`. */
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
