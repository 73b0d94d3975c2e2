/** The interface through which the workload uses a server or a host. Short labels stand in for the values. */

export type Outcome<Result> =
  | { readonly kind: 'ok'; readonly answer: Result }
  /** The call had no effect, and never will. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** The call may have taken effect, or may still do so. */
  | { readonly kind: 'unknown'; readonly reason: string };

export function mapped<From, To>(outcome: Outcome<From>, map: (response: From) => To): Outcome<To> {
  return outcome.kind === 'ok' ? { kind: 'ok', answer: map(outcome.answer) } : outcome;
}

/** A unique number and a size in bytes, such as `17/4096`. Null: the key does not exist. */
export type Label = string | null;

export interface Change {
  /** All keys are set to the same value, atomically. */
  readonly keys: readonly string[];
  readonly label: Label;
  /** If present, the change takes effect only if the keys have this value. */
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
  /** True if the scan that has just ended must have seen each change completely or not at all. */
  wasScanAtomic?(): boolean;
}

/** Up to `accepted`, a call must succeed. From `refused` on, it must be rejected with this error. */
export interface Limit {
  readonly accepted: number;
  readonly refused: number;
  readonly error: RegExp;
}

export interface Limits {
  /**
   * The size limit for one value. The actual limit applies to the whole request, so either outcome is valid
   * just below it.
   */
  readonly valueBytes: Limit;
  readonly keysPerChange: Limit;
  /** Absent if only the size of the request limits a key. */
  readonly keyBytes?: Limit;
  /** As in KeyShape. */
  readonly splitsByRange: boolean;
}

export const sizeOf = (label: Label): number => Number(label?.split('/')[1] ?? 0);

/** The size is raised if the number would not fit into the value. */
export const labelFor = (number: number, bytes: number): string =>
  `${number}/${Math.max(Math.ceil(bytes), `${number} `.length)}`;

/** The value for a label: its number repeated up to its size, so that bytes of another value are detected. */
export const valueWith = (label: string): string =>
  ''.padEnd(sizeOf(label), `${Number.parseInt(label, 10)} `);

/** Recovers the label of a value. A truncated or corrupt value gets a label that no client has written. */
export function labelOf(value: string): string {
  const label = `${Number.parseInt(value, 10)}/${value.length}`;
  return value === valueWith(label) ? label : `damaged: ${label}`;
}
