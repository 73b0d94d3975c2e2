/** Lazy loading of code and diagrams. Nothing is fetched before the servers are first rendered. */

import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';

let shown: Promise<void> | null = null;

/** Resolves when the first servers are on the screen. Do not call it before the first render. */
export function serversAreShown(): Promise<void> {
  shown ??= new Promise((resolve) => {
    requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve)));
  });
  return shown;
}

/**
 * The returned function yields null until the value has loaded, and then re-renders the calling component.
 */
export function lazy<Value>(load: () => Promise<Value>): () => Value | null {
  const loaded = signal<Value | null>(null);
  let isRequested = false;
  return () => {
    if (!isRequested) void serversAreShown().then(async () => (loaded.value = await load()));
    isRequested = true;
    return loaded.value;
  };
}

/** Renders `Placeholder` until the component's code has loaded. */
export function lazyComponent<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  Placeholder: ComponentType<Props> = () => null,
): ComponentType<Props> {
  const loaded = lazy(load);
  return (props) => {
    const Component = loaded() ?? Placeholder;
    return <Component {...props} />;
  };
}
