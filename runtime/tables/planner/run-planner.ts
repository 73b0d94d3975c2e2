/** The background loop of a host. On the leader of the directory, it takes the steps of the planner. */

import { defined } from '../../base/assert.ts';
import type { HostContext } from '../host-context.ts';
import { withHost } from '../host-record.ts';
import { closeShard } from '../migration-commands.ts';
import { addMigration, requestCancellation, type TableRecord } from '../table-record.ts';
import type { ClusterView } from './cluster-view.ts';
import { type CancelStep, type DropStep, plan, type Step } from './plan.ts';
import type { MigrationStep } from './plan-migrations.ts';

/** How often the hosts are polled. The planner also runs whenever a record changes. */
const POLL_INTERVAL_MS = 1000;
/** The pause after a step has succeeded, which may have made the next one possible. */
const NEXT_STEP_MS = 10;

/** Runs until the host is closed. */
export async function runPlanner(tables: HostContext): Promise<void> {
  const { monitor, directory } = tables;
  for (let nextPollMs = Number.NEGATIVE_INFINITY; !tables.isClosed; ) {
    const isLeader = directory.node.status().leaderId === directory.node.id;
    if (tables.nowMs() >= nextPollMs) {
      nextPollMs = tables.nowMs() + POLL_INTERVAL_MS;
      const view = tables.view();
      if (!isLeader) monitor.forgetReports();
      // The poll is not awaited, so that a host that hangs does not delay the repair of another.
      else void monitor.poll(view.hosts).then(() => tables.wake());
      monitor.countSilence(view.hosts, view.canFormQuorum(view.voters));
    }
    // If this fails, the next round tries again.
    tables.followSharedGroup().catch(() => undefined);
    const results = isLeader ? await Promise.allSettled(takeSteps(tables)) : [];
    // A step that has failed is planned again, if it is still needed.
    const hasProgressed = results.some(({ status }) => status === 'fulfilled');
    await tables.changed(hasProgressed ? NEXT_STEP_MS : Math.max(1, nextPollMs - tables.nowMs()));
    if (!tables.isClosed) tables.enforceRemovals();
  }
}

function takeSteps(tables: HostContext): readonly Promise<unknown>[] {
  const view = tables.view();
  const steps = tables.monitor.hasPolled(view.hosts) ? plan(view) : [];
  const edits = new Map<string, (CancelStep | MigrationStep)[]>();
  const results: Promise<unknown>[] = [];
  for (const step of steps) {
    if (step.kind === 'cancel' || 'places' in step)
      edits.set(step.table, [...(edits.get(step.table) ?? []), step]);
    else results.push(takeStep(tables, view, step));
  }
  return [...results, ...[...edits].map(([name, own]) => editTable(tables, view, name, own))];
}

function takeStep(
  tables: HostContext,
  view: ClusterView,
  step: Exclude<Step, CancelStep | MigrationStep>,
): Promise<unknown> {
  const { directory } = tables;
  switch (step.kind) {
    case 'reconfigure':
      return directory.node.reconfigure(step.changes);
    case 'transferLeadership':
      return directory.node.transferLeadership(step.host);
    case 'announce':
      // A deposed leader must not redirect the shared group while its successor changes the directory.
      return directory.changeShared((known) =>
        directory.node.status().leaderId === directory.node.id ? step.change : known,
      );
    case 'register':
      return directory.changeHosts((hosts) => withHost(hosts, { name: step.host, address: step.address }));
    case 'remove':
      // The plan may be stale, and `move` may have given the host a shard since. So it is checked again,
      // atomically with the change.
      return directory.changeHosts((hosts) =>
        plan(tables.view()).some((other) => other.kind === 'remove' && other.host === step.host)
          ? withHost(hosts, { name: step.host, state: 'removed' })
          : hosts,
      );
    case 'drop':
      return drop(tables, view, step);
  }
}

/** Starts and cancels the migrations of one table, in one update of its record. */
async function editTable(
  tables: HostContext,
  view: ClusterView,
  name: string,
  steps: readonly (CancelStep | MigrationStep)[],
): Promise<void> {
  const count = steps.filter((step) => step.kind !== 'cancel' && step.to === undefined).length;
  const ids = await tables.directory.newShardIds(count);
  const planned = defined(view.desired.tables.get(name));
  const next = steps.reduce((record, step) => {
    if (step.kind === 'cancel') return requestCancellation(record, step.number);
    const { from, to = defined(ids.shift()), members, places } = step;
    return addMigration(record, { from, to, members, places });
  }, planned);
  await replaceIfCurrent(tables, name, planned, next);
}

/** Shards are closed first. Otherwise a host with a stale record could acknowledge a write after the drop. */
async function drop(tables: HostContext, view: ClusterView, { table, shards }: DropStep): Promise<void> {
  const planned = defined(view.desired.tables.get(table));
  const handovers = planned.handovers + 1;
  await Promise.all(shards.map(async (id) => closeShard((await tables.shard(id)).store, handovers)));
  const next = { ...planned, version: planned.version + 1, handovers, parts: [], underWay: [] };
  await replaceIfCurrent(tables, table, planned, next);
}

/** A deposed leader plans from stale records. Comparing the version leaves its steps without effect. */
function replaceIfCurrent(tables: HostContext, name: string, planned: TableRecord, next: TableRecord) {
  return tables.change(name, (known) => (known?.version === planned.version ? next : known));
}
