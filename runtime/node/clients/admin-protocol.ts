/** The requests of `raftchart admin`, and what a member sends while it runs one. */

import type { BackupSink } from '../backup/backup-file.ts';

export type AdminRequest =
  /** With `atLeader`, another member rejects, because only the leader knows how far the followers are. */
  | { readonly command: 'status'; readonly atLeader: boolean }
  /** @compat 0.6.0 It sends no backup that lacks a group, unless the request has `checksGroups`. */
  | { readonly command: 'backup'; readonly checksGroups: true }
  | { readonly command: 'list' }
  | ({ readonly command: 'actors' } & ActorStoreCall)
  | ({ readonly command: 'get' } & EntriesRequest)
  | { readonly command: 'add-member'; readonly id: string; readonly address: string }
  | { readonly command: 'remove-member' | 'retire-host'; readonly id: string }
  | { readonly command: 'remove-host'; readonly id: string; readonly allowDataLoss: boolean };

/** `entry` and `chunk` wait for a slow operator, and reject once the connection is closed. */
export interface AdminOutput {
  /** Aborted if the operator cancels the command. */
  readonly signal: AbortSignal;
  readonly progress: (line: string) => void;
  readonly entry: (entry: Entry) => Promise<void>;
  readonly chunk: BackupSink;
}

export interface ActorStoreCall {
  readonly kind: 'commands' | 'queries';
  readonly name: string;
  readonly argument: unknown;
}

export interface Collection {
  readonly kind: 'map' | 'machine' | 'table';
  /** For a machine, its name and that of the map, as in 'inventory.stock'. */
  readonly name: string;
  /** Null for a table, which would have to be scanned. */
  readonly keys: number | null;
}

export interface EntriesRequest extends Omit<Collection, 'keys'> {
  /** Without it, all keys that start with `prefix`. */
  readonly key: string | undefined;
  readonly prefix: string;
  readonly limit: number;
}

export interface Entry {
  readonly key: string;
  readonly value: unknown;
}

/** A `chunk` starts with its offset in the file, as a double. */
export const OFFSET_BYTES = 8;
