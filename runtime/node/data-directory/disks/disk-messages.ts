/** The JSON query with which a server describes its disk to a peer, and the response. */

import type { DiskDescription, DiskLoss, RememberedDisk } from '../../../../generated/disk-vocabulary.ts';
import { fromJson, toJson, type Unchecked } from '../../base/json.ts';

export interface DiskQuery {
  readonly ask: 'rememberDisk';
  /** The id of the sender. */
  readonly from: string;
  readonly disk: DiskDescription;
  /**
   * True for the query that precedes the first Raft message on a new connection. False for later progress
   * reports. Raft messages may overtake such a report, so it may be out of date when it arrives, and cannot
   * prove data loss.
   */
  readonly isIntroduction: boolean;
}

export interface DiskResponse {
  /**
   * The kind of data loss that the responding server detected on the sender's disk; null if there is none.
   */
  readonly loss: DiskLoss | null;
}

const losses: readonly unknown[] = [
  'everything',
  'start',
  'term',
  'entries',
  null,
] satisfies (DiskLoss | null)[];

export const encodeJson: (message: DiskResponse | DiskQuery) => Uint8Array = toJson;

/** Returns null for any other kind of query, including one from a later release. */
export function decodeDiskQuery(bytes: Uint8Array): DiskQuery | null {
  const { ask, from, disk, isIntroduction = true }: Partial<DiskQuery> = Object(fromJson(bytes));
  if (ask !== 'rememberDisk' || typeof from !== 'string') return null;
  return isDescription(disk) ? { ask, from, disk, isIntroduction } : null;
}

/** Returns null if the response is malformed. */
export function decodeDiskResponse(bytes: Uint8Array): DiskResponse | null {
  const { loss }: DiskResponse = Object(fromJson(bytes));
  return losses.includes(loss) ? { loss } : null;
}

export function isRememberedDisk(value: unknown): value is RememberedDisk {
  if (typeof value !== 'object' || value === null) return false;
  const { diskId, start, startCount, currentTerm, heldIndex }: Unchecked<RememberedDisk> = value;
  return (
    typeof diskId === 'string' &&
    typeof start === 'string' &&
    [startCount, currentTerm, heldIndex].every(Number.isSafeInteger)
  );
}

function isDescription(value: unknown): value is DiskDescription {
  if (typeof value !== 'object' || value === null) return false;
  const { diskId, startCount, starts, currentTerm, lastLogIndex, heldIndex }: Unchecked<DiskDescription> =
    value;
  return (
    typeof diskId === 'string' &&
    Array.isArray(starts) &&
    starts.length > 0 &&
    starts.every((start) => typeof start === 'string') &&
    [startCount, currentTerm, lastLogIndex, heldIndex].every(Number.isSafeInteger)
  );
}
