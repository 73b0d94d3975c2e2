/** How a host reads and changes the directory's keys for the names of groups. Calls are sent as JSON. */

import { keyOfText, prefixOf } from '../calls/store-keys.ts';
import type { ByteString } from '../store/byte-string.ts';

/** The prefix of the map that has the records of each name. */
export const NAMES = prefixOf('map', 'groups');

export const keyOfName = (name: string) => (NAMES + keyOfText(name)) as ByteString;

/** The key of that map that has the `Roll`. No group of the application can have this name. */
export const ROLL = 'raftchart/hosts';

/** Says which hosts have stored their records. Until all have, a name that seems free may be taken. */
export interface Roll {
  /** Final: a host that is added afterwards has no groups of an earlier release. */
  readonly isComplete: boolean;
  /** Each host that has stored its records, with the hosts that it knows. */
  readonly hosts: readonly (readonly [host: string, known: readonly string[]])[];
}

export interface NameEntry {
  readonly name: string;
  /** The revision at which the key was last written. 0 if it does not exist. */
  readonly revision: number;
  readonly value?: unknown;
}

export type NameCall =
  /** Returns a page of the keys after `after` that were written later than the revision `since`. */
  | { readonly kind: 'list'; readonly since: number; readonly after: string; readonly mayBeStale: boolean }
  /** Writes the entries that have a value, if all keys are at these revisions. Returns the present ones. */
  | { readonly kind: 'swap'; readonly entries: readonly NameEntry[] };

export interface NameResult {
  /** For `list`: whether this is the last page. For `swap`: whether the revisions were current. */
  readonly isDone: boolean;
  /** The revision of the store. */
  readonly revision: number;
  readonly entries: readonly NameEntry[];
  /** All hosts that have ever joined the directory, and those of them that were removed. */
  readonly hosts: readonly string[];
  readonly removed: readonly string[];
  /** The internal groups that the responding host has. None if they store nothing but names. */
  readonly internalGroups: readonly string[];
}

/** Why the directory has not served a call, and what to do. A `swap` may take effect all the same. */
export interface Outage {
  readonly problem: string;
  /** Set by a host that has a replica of the directory. */
  readonly exists?: true;
}

export interface NameStore {
  /** With `mayFound`, the hosts found the directory if there is none. Never rejects. */
  call(call: NameCall, mayFound: boolean): Promise<NameResult | Outage>;
}
