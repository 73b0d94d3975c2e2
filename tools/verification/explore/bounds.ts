/** The bounds of an exploration: the size of the cluster, and how often each kind of event may occur. */

import { combinationsOf, unlimited } from './engine/spending.ts';

/** Events that are counted over a whole run, each up to its bound. */
export const allowances = [
  'requests',
  'elections',
  'timeouts',
  'heartbeats',
  'drops',
  'duplicates',
  'restarts',
  'slowWrites',
  'slowApplies',
  'changes',
  'compactions',
  'transfers',
  'reads',
  'retries',
  'newEvents',
] as const;

export type Allowance = (typeof allowances)[number];

/** The index by which `Spending` knows the allowance. */
export const budgetOf = (name: Allowance): number => allowances.indexOf(name);

export const mostCounted = 15;

export const mostServers = 5;

/** `replace` adds one server and removes another in a single change. */
export const changeKinds = [
  'addLearner',
  'addVoter',
  'promote',
  'remove',
  'replace',
  'addFutureVoter',
] as const;

export type ChangeKind = (typeof changeKinds)[number];

export interface Bounds extends Readonly<Record<Allowance, number>> {
  /** 1 to 5. */
  readonly servers: number;
  /** The number of servers in the first configuration. The others start with an empty configuration. */
  readonly voters: number;
  /** The allowed kinds of membership changes. */
  readonly kinds: readonly ChangeKind[];
  /** The number of chunks per snapshot: 1 to 3. */
  readonly pieces: number;
  /** The number of entries that compaction keeps in the log before the snapshot's last index. */
  readonly kept: number;
  /** A state with a higher term is checked, but not explored further. */
  readonly term: number;
  /**
   * Clients send commands only to a server whose log has fewer entries than this. A new leader appends its
   * noop regardless.
   */
  readonly log: number;
  /** The maximum number of entries in one message. */
  readonly batch: number;
  /**
   * The initial log of each server, given as the terms of its entries. Servers that are not listed have empty
   * logs. All servers start in the highest term of any entry, with their vote cast for the first server that
   * has an entry of that term.
   */
  readonly disks: readonly (readonly number[])[];
  /**
   * The leadership priority of each server; 0 for those not listed. All servers are configured with the same
   * priorities.
   */
  readonly priorities: readonly number[];
}

/**
 * The bounds that may be `unlimited`. The state space stays finite, because such events are not counted in
 * the state, and terms and distinct messages are bounded.
 */
const mayBeUnlimited: ReadonlySet<string> = new Set([
  'elections',
  'timeouts',
  'duplicates',
  'slowWrites',
  'slowApplies',
]);

/** Throws an Error that describes the invalid bound. */
export function checkBounds(bounds: Bounds): void {
  const { servers, voters, term, log } = bounds;
  checkRange('servers', servers, [1, mostServers]);
  checkRange('voters', voters, [1, servers]);
  checkRange('pieces', bounds.pieces, [1, 3]);
  checkRange('kept', bounds.kept, [0, 1000]);
  checkRange('term', term, [0, 1000]);
  checkRange('log', log, [0, 1000]);
  checkRange('batch', bounds.batch, [1, 1000]);
  checkRange('the number of disks', bounds.disks.length, [0, servers]);
  checkRange('the number of priorities', bounds.priorities.length, [0, servers]);
  for (const name of allowances) {
    const most = bounds[name];
    if (most === unlimited && mayBeUnlimited.has(name)) continue;
    checkRange(name, most, [0, mostCounted]);
  }
  const combinations = combinationsOf(limitsOf(bounds));
  if (combinations > 2 ** 31) {
    throw new Error(
      `Cannot explore ${combinations} combinations of event counts: they must fit in 31 bits. Lower a bound.`,
    );
  }
  if (bounds.timeouts === unlimited && bounds.duplicates !== unlimited) {
    throw new Error(
      'Cannot explore unlimited timeouts: each sends messages, so they would pile up. ' +
        'Give a number, or let duplicates be unlimited: identical messages in flight are then merged.',
    );
  }
}

function checkRange(name: string, value: number, [least, most]: readonly [number, number]): void {
  if (Number.isInteger(value) && value >= least && value <= most) return;
  throw new Error(
    `Cannot explore with ${name} = ${value}: it must be a whole number from ${least} to ${most}.`,
  );
}

/** The bound for each of `allowances`, in the same order. */
export const limitsOf = (bounds: Bounds): readonly number[] => allowances.map((name) => bounds[name]);
