/** The replicated state of the key-value machine. */

import { AuthState } from './auth/auth-state.ts';
import type { ByteString } from './byte-string.ts';
import { KeyValueStore } from './key-value-store.ts';
import type { Announcement } from './results.ts';

/** The announcements of servers, by id. */
export type Announced = Map<ByteString, Announcement>;

export interface MachineState {
  readonly store: KeyValueStore;
  readonly announced: Announced;
  /** The ids of the servers with a NOSPACE alarm, as unsigned 64-bit integers. */
  readonly alarms: Set<bigint>;
  readonly auth: AuthState;
}

/** The oldest snapshot format that can represent this state, so that a rollback stays possible. */
export function formatOf(
  { store, alarms, auth }: Omit<MachineState, 'announced'>,
  listed: readonly number[] = store.listed.upTo(store.readView.revision),
): number {
  if (listed.length > 0) return 5;
  if (auth.isUsed) return 4;
  if (store.leases.isUsed) return 3;
  return alarms.size > 0 ? 2 : 1;
}

export function emptyState(): MachineState {
  return { store: new KeyValueStore(), announced: new Map(), alarms: new Set(), auth: new AuthState() };
}
