/** Waits until a page shows a value. */

import { expect } from 'vitest';

type Promised = { toBe(value: unknown): Promise<void>; toContain(value: string): Promise<void> } & {
  toMatch(pattern: RegExp): Promise<void>;
  toBeGreaterThan(value: number): Promise<void>;
  readonly not: { toBe(value: unknown): Promise<void> };
};

export function eventually(look: () => unknown): Promised {
  return expect.poll(look) as unknown as Promised;
}
