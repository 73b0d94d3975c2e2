/** Finds out at which point of which history a running cluster is backed up. */

import { QueueFullError, RaftError } from '../../base/errors.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import type { HostTables } from '../../tables/host-tables.ts';
import type { History } from '../cluster/history.ts';
import { environmentOf, historyKeeperOf } from '../data-directory/member-parts.ts';
import { historyIn, readHistory } from '../data-directory/stored-history.ts';
import type { Mark } from './backup-headers.ts';
import { withRetries } from './retries.ts';

/**
 * The history of a group of `member`. The groups of a host get their ids at their first backup, because
 * nothing else needs them. Rejects like `read`.
 */
export async function historyOfGroup(member: object, node: RaftNode): Promise<History | null> {
  const keeper = historyKeeperOf(member);
  if (member === node && keeper?.history != null) return keeper.history;
  const stored = historyIn(await node.sharedStore.read(readHistory));
  if (stored !== null) return stored;
  const settle = async () => await keeper?.settle(node);
  const isBusy = (cause: unknown) => cause instanceof QueueFullError && !node.status().diskIsFull;
  await withRetries(environmentOf(member).clock, settle, isBusy).catch((cause: unknown) => {
    // A full disk must not prevent a backup. Without an id, it replaces no file that has one.
    if (!(cause instanceof RaftError && node.status().diskIsFull)) throw cause;
  });
  return historyIn(await node.sharedStore.read(readHistory));
}

/** `atMs` is the Unix time at which the backup has begun. */
export async function markOfTables({ host, directory }: HostTables, atMs: number): Promise<Mark> {
  const history = await historyOfGroup(host, directory.node);
  await directory.refresh();
  return { history, term: 0, index: directory.node.status().lastApplied, atMs };
}
