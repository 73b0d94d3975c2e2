/** What the leaders of parts need of the tables of their host. */

import type { SharedStore } from '../shared/shared-store.ts';
import type { NewPart } from './handover-orders.ts';
import type { HostLoad } from './host-load.ts';
import type { PartClient } from './part-client.ts';
import type { TableRecord } from './table-record.ts';

export interface OpenPart {
  readonly store: SharedStore;
  readonly client: PartClient;
}

export interface Directory {
  /** True when the host is closed. */
  readonly isClosed: boolean;
  /** The time on the clock of the host. */
  nowMs(): number;
  /** The latest record that this host knows. */
  record(name: string): TableRecord | undefined;
  /** Replaces the record by the result. Resolves with the new record, which this host then knows. */
  change(
    name: string,
    next: (record: TableRecord | undefined) => TableRecord | undefined,
  ): Promise<TableRecord | undefined>;
  /** The hosts of the cluster, in order. */
  readonly hosts: readonly string[];
  /** The parts of all tables on all hosts. */
  readonly load: HostLoad;
  /** The writes of the last minute to each part that this host leads. */
  readonly writes: Map<number, number>;
  /** New parts, each on `copies` hosts, with numbers that no part of any table has had. */
  newParts(count: number, copies: number): Promise<readonly NewPart[]>;
  /** The part, which must be one of a known record. */
  part(id: number): Promise<OpenPart>;
  /** Resolves with the next change of a record, or after this time. */
  changed(ms: number, signal?: AbortSignal): Promise<void>;
}
