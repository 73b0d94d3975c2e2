/** The work of the leader of a part: it plans changes of the part, and runs handovers. */

import { NodeStoppedError } from '../raft/errors.ts';
import type { RaftNode } from '../shared/raft-node.ts';
import type { Directory } from './directory.ts';
import { handOver } from './handover.ts';
import { PartPlanner } from './part-planner.ts';
import { beginPart } from './part-state.ts';
import { planPart } from './plan-part.ts';
import { type Handover, handedOver, placesOf } from './table-record.ts';

/** How often the leader looks for work without a change of the directory. */
const LOOK_EVERY_MS = 1000;
const RETRY_MS = 50;

/** A part of which this host has a copy. */
export interface ServedPart {
  /** The name of the table. */
  readonly name: string;
  readonly id: number;
  readonly node: RaftNode;
  readonly tables: Directory;
}

/** Resolves when the node is stopped. */
export async function servePart(part: ServedPart): Promise<void> {
  const { id, node, tables } = part;
  const planner = new PartPlanner();
  for (let hasBegun = false; !node.isStopped; ) {
    const isLeading = leads(node);
    try {
      if (isLeading && !hasBegun) await begin(part);
      hasBegun ||= isLeading;
      if (isLeading && orderOf(part) !== undefined) await carryOut(part);
      else await planPart({ ...part, store: node.sharedStore, planner }, isLeading, tables.nowMs());
    } catch (cause) {
      if (cause instanceof NodeStoppedError) break;
    }
    await tables.changed(isWaiting(part) ? RETRY_MS : LOOK_EVERY_MS);
  }
  tables.writes.delete(id);
}

/** A new part that gets its places by a handover has none yet. */
async function begin({ name, id, node, tables }: ServedPart): Promise<void> {
  const record = tables.record(name);
  if (record !== undefined) await beginPart(node.sharedStore, placesOf(record, id));
}

function leads(node: RaftNode): boolean {
  return !node.isStopped && node.status().leaderId === node.id;
}

/** Whether this host may soon have to continue the work of another one. */
function isWaiting(part: ServedPart): boolean {
  const { node } = part;
  return orderOf(part) !== undefined || (!node.isStopped && node.status().leaderId === null);
}

/** The handover that the leader of the part runs. */
function orderOf({ name, id, tables }: ServedPart): Handover | undefined {
  return tables.record(name)?.underWay.find(({ from }) => from === id);
}

/** The directory has the result at the end, or another leader continues. */
async function carryOut(part: ServedPart): Promise<void> {
  const { name, node, tables } = part;
  const order = orderOf(part);
  if (order === undefined) return;
  const target = (await tables.part(order.to)).store;
  const pause = (ms: number) => tables.changed(ms);
  const isOver = () => !leads(node);
  if (!(await handOver({ order, source: node.sharedStore, target, isOver, pause }))) return;
  await tables.change(name, (record) =>
    record?.underWay.some(({ number }) => number === order.number) ? handedOver(record, order) : record,
  );
}
