/** The interface through which these clients use a server or a host. Short labels stand in for the values. */

import type { Outcome } from '../gateway.ts';

/** A unique number and a size in bytes, such as `17/4096`. Null: the key does not exist. */
export type Label = string | null;

export interface Change {
  /** All keys are set to the same value, atomically. */
  readonly keys: readonly string[];
  readonly label: Label;
  /** If present, the change takes effect only if the last key has this value. */
  readonly expected?: Label;
}

/** Without `to`, the range has no end. */
export interface KeyRange {
  readonly from?: string;
  readonly to?: string;
}

export type Entry = readonly [key: string, label: string];

export interface Store {
  readonly name: string;
  read(key: string): Promise<Outcome<Label>>;
  /** Returns false if the key did not have the expected value. */
  change(change: Change): Promise<Outcome<boolean>>;
  scan(range: KeyRange): Promise<Outcome<readonly Entry[]>>;
}

/** Up to `accepted`, a call must succeed. From `refused` on, it must be rejected with this error. */
export interface Limit {
  readonly accepted: number;
  readonly refused: number;
  readonly error: RegExp;
}

export interface Guarantees {
  /**
   * The size limit for one value. The actual limit applies to the whole request, so either outcome is valid
   * just below it.
   */
  readonly valueBytes: Limit;
  readonly keysPerChange: Limit;
  /** Absent if only the size of the request limits a key. */
  readonly keyBytes?: Limit;
  /** True if a scan reads all keys atomically. */
  readonly hasAtomicScans: boolean;
}

export const sizeOf = (label: Label): number => Number(label?.split('/')[1] ?? 0);

/**
 * The value for a label: the label repeated up to its size, so that bytes from another value or another
 * offset are detected.
 */
export const valueWith = (label: string): string => `${label} `.padEnd(sizeOf(label), `${label} `);

/** Recovers the label of a value. A corrupt value gets a label that no client has written. */
export function labelOf(value: string): string {
  // Copy the prefix through a Buffer, because in V8 a substring keeps the whole value in memory.
  const [label = ''] = Buffer.from(value.slice(0, 40)).toString().split(' ');
  return /^\d+\/\d{1,8}$/.test(label) && value === valueWith(label) ? label : `damaged: ${label}`;
}
