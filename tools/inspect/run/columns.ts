/** Aggregates a run into pixel columns, so that a long run fits the width of the timeline. */

import { firstFrom, firstNumberFrom } from '../timeline/sorted.ts';
import type { ServerRecord } from './server-record.ts';
import type { ClientRequest, Columns, Period, Role, ServerColumns } from './what-happened.ts';

const importance: Readonly<Record<Role, number>> = {
  other: 0,
  follower: 1,
  preCandidate: 2,
  candidate: 3,
  halted: 4,
  leader: 5,
};

/** Column `c` shows the moments from edges[c] to edges[c + 1] - 1. The edges must not decrease. */
export function columnsOf(
  edges: ArrayLike<number>,
  servers: Iterable<ServerRecord>,
  requests: readonly ClientRequest[],
): Columns {
  const columns = [...servers].map((record) => [record.server, serverColumns(record, edges)] as const);
  const taken = requests.filter(({ outcome }) => outcome !== 'refused');
  return { edges, requests: countIn(taken, edges, ({ arrivedIn }) => arrivedIn), servers: new Map(columns) };
}

function serverColumns({ log, contacts, periods }: ServerRecord, edges: ArrayLike<number>): ServerColumns {
  const isHeard = new Uint8Array(columnCount(edges));
  for (let column = 0; column < isHeard.length; column += 1) {
    const next = contacts[firstNumberFrom(contacts, edges[column] as number)];
    if (next !== undefined && next < (edges[column + 1] as number)) isHeard[column] = 1;
  }
  return {
    entries: countIn(log.all, edges, ({ appendedIn }) => appendedIn),
    isHeard,
    periods: periodsIn(periods, edges),
  };
}

function periodsIn(periods: readonly Period[], edges: ArrayLike<number>): readonly (Period | null)[] {
  const start = firstFrom(periods, edges[0] as number, ({ until }) => until ?? Number.POSITIVE_INFINITY);
  const shown: (Period | null)[] = [];
  for (let column = 0, first = start; column < columnCount(edges); column += 1) {
    const [begin, end] = [edges[column] as number, edges[column + 1] as number];
    while ((periods[first]?.until ?? Number.POSITIVE_INFINITY) <= begin) first += 1;
    let best: Period | null = null;
    for (let position = first; (periods[position]?.since ?? end) < end; position += 1) {
      const period = periods[position] as Period;
      if (best === null || rankOf(period) >= rankOf(best)) best = period;
    }
    // An empty column repeats the previous one.
    shown.push(best ?? (begin === end ? (shown[column - 1] ?? null) : null));
  }
  return shown;
}

const rankOf = ({ role, availability }: Period) => (availability === 'down' ? 0 : importance[role]);

function countIn<Item>(
  items: readonly Item[],
  edges: ArrayLike<number>,
  momentOf: (item: Item) => number,
): Uint32Array {
  const counts = new Uint32Array(columnCount(edges));
  let before = firstFrom(items, edges[0] as number, momentOf);
  for (let column = 0; column < counts.length; column += 1) {
    const position = firstFrom(items, edges[column + 1] as number, momentOf);
    counts[column] = position - before;
    before = position;
  }
  return counts;
}

const columnCount = (edges: ArrayLike<number>) => Math.max(0, edges.length - 1);
