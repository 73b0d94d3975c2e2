/** Code and pictures that are loaded when the page first needs them, but never before the first servers. */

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

/** The returned function gives null until the value is loaded. Its component then renders again. */
export function lazy<Value>(load: () => Promise<Value>): () => Value | null {
  const loaded = signal<Value | null>(null);
  let isAsked = false;
  return () => {
    if (!isAsked) void serversAreShown().then(async () => (loaded.value = await load()));
    isAsked = true;
    return loaded.value;
  };
}

/** Until its code is loaded, the component renders `Place`. */
export function lazyComponent<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  Place: ComponentType<Props> = () => null,
): ComponentType<Props> {
  const loaded = lazy(load);
  return (props) => {
    const Part = loaded() ?? Place;
    return <Part {...props} />;
  };
}
