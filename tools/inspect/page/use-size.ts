/** The size of an element, measured again whenever it changes. */

import { type Signal, signal, useSignal } from '@preact/signals';
import type { RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

type Size = Signal<{ width: number; height: number }>;

export const useSize = (element: RefObject<Element | null>) =>
  useMeasuring(element, useSignal({ width: 0, height: 0 }));

/** Keeps the size in a signal that other components read. */
export function useMeasuring(element: RefObject<Element | null>, size: Size): Size {
  useLayoutEffect(() => {
    if (element.current === null) return;
    const take = ({ width, height }: DOMRectReadOnly) => {
      if (width !== size.value.width || height !== size.value.height) size.value = { width, height };
    };
    take(element.current.getBoundingClientRect());
    const observer = new ResizeObserver(([entry]) => entry && take(entry.contentRect));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return size;
}

const query = matchMedia('(max-width: 700px)');
export const isNarrow = signal(query.matches);
query.addEventListener('change', () => (isNarrow.value = query.matches));
