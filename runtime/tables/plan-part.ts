/** Begins the changes that the planner of a part wants. */

import type { SharedStore } from '../shared/shared-store.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Directory } from './directory.ts';
import { mergeOrder, moveOrder, type NewPart, splitOrder } from './handover-orders.ts';
import { canMerge, type PartPlanner } from './part-planner.ts';
import { leastParts, placeAfter, splitPlace } from './places.ts';
import { firstOfRows, latestWrites, middleOfRows } from './split-place.ts';
import {
  type HandoverOrder,
  isBusy,
  type PartRecord,
  type Places,
  placesOf,
  type TableRecord,
  withHandover,
} from './table-record.ts';

export interface PlannedPart {
  /** The name of the table. */
  readonly name: string;
  readonly id: number;
  readonly store: SharedStore;
  readonly tables: Directory;
  readonly planner: PartPlanner;
}

/** To be called about every second on each host that has a copy of the part. Only the leader changes it. */
export async function planPart(part: PlannedPart, isLeading: boolean, atMs: number): Promise<void> {
  const { name, id, store, tables, planner } = part;
  const record = tables.record(name);
  const own = record?.parts.find((each) => each.id === id);
  if (record === undefined || own === undefined) return;
  const isMinute = planner.observe({ atMs, bytes: store.liveBytes, revision: store.revision }, record);
  tables.writes.set(id, isLeading ? planner.writes : 0);
  if (!isLeading || isBusy(record, id)) return;
  await mark(part, own, planner.isSmall(atMs));
  const place = await placeToSplit(part, record, isMinute);
  if (planner.isLarge && place === undefined) planner.keepWhole(atMs);
  if (place !== undefined) {
    const [added] = await tables.newParts(1, own.members.length);
    await beginHandover(part, (known) => splitOrder(known, place, added as NewPart));
  } else if (isMinute && canMerge(record, id, leastParts(record, tables.hosts.length)))
    await beginHandover(part, (known) => mergeOrder(known, own.start));
  else if (isMinute) await spread(part, own);
}

/** Undefined if the part need not or cannot be split. */
async function placeToSplit(
  { id, store, tables, planner }: PlannedPart,
  record: TableRecord,
  isMinute: boolean,
): Promise<ByteString | undefined> {
  const places = placesOf(record, id) as Places;
  const hostWrites = () => [...tables.writes.values()].reduce((sum, writes) => sum + writes, 0);
  let place: ByteString | undefined;
  if (planner.isLarge) place = await middleOfLargePart(store, record, places);
  else if (isMinute) place = planner.middleOfWrites(hostWrites(), () => latestWrites(store, places));
  const nearest = place && splitPlace(record, place);
  return nearest !== undefined && nearest > places.start ? nearest : undefined;
}

/** If the keys that are kept together with the middle one begin the shard, it is split after them. */
async function middleOfLargePart(
  store: SharedStore,
  record: TableRecord,
  places: Places,
): Promise<ByteString | undefined> {
  const middle = await middleOfRows(store, places);
  if (middle === undefined || splitPlace(record, middle) > places.start) return middle;
  return await firstOfRows(store, { start: placeAfter(record, middle), end: places.end });
}

/** Neighbours learn from the record that the part is small. */
async function mark({ name, id, tables }: PlannedPart, own: PartRecord, isSmall: boolean): Promise<void> {
  if ((own.isSmall ?? false) === isSmall) return;
  await tables.change(name, (known) => {
    if (known === undefined) return known;
    const parts = known.parts.map((each) => (each.id === id ? { ...each, isSmall } : each));
    return { ...known, version: known.version + 1, parts };
  });
}

/** One part at a time moves to a host that has fewer. */
async function spread(part: PlannedPart, own: PartRecord): Promise<void> {
  const { tables } = part;
  const members = tables.load.fairer(own);
  if (members === null) return;
  const [added] = await tables.newParts(1, members.length);
  const moved: NewPart = { id: (added as NewPart).id, members };
  await beginHandover(part, (known) =>
    known.underWay.length > 0 ? null : moveOrder(known, own.start, moved),
  );
}

/** Does nothing if the parts are busy, or have changed. */
export async function beginHandover(
  { name, id, tables }: Pick<PlannedPart, 'name' | 'id' | 'tables'>,
  orderFor: (record: TableRecord) => HandoverOrder | null,
): Promise<void> {
  await tables.change(name, (known) => {
    const order = known && orderFor(known);
    if (!known || !order || order.from !== id || isBusy(known, order.from, order.to)) return known;
    return withHandover(known, order);
  });
}
