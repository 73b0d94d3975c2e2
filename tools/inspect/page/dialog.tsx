/** A dialog that is open for as long as it is rendered. */

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Button } from './button.tsx';

interface DialogProps {
  readonly class?: string;
  readonly title: string;
  /** Beside the title. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
  onClose(): void;
}

export function Dialog({ title, tools, children, ...rest }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  const close = () => dialog.current?.close();
  // Otherwise the global shortcuts would act on the cluster behind the dialog.
  const takeKey = (event: KeyboardEvent) => (event.key === '?' ? close() : event.stopPropagation());
  return (
    <dialog ref={dialog} aria-label={title} closedby="any" onKeyDown={takeKey} {...rest}>
      <header class="heading">
        <h2>{title}</h2>
        {tools}
        <Button onClick={close}>Close</Button>
      </header>
      {children}
    </dialog>
  );
}
