/** The migration chart and its generated code. */

import { expect, it } from 'vitest';
import { branches } from '../../generated/migration/branches.ts';
import type { StepEffects } from '../../generated/migration/role.ts';
import { start, step } from '../../generated/migration/step.ts';
import { migrationMachine } from '../../spec/machines/migration.machine.ts';
import type { MigrationEvent, MigrationState } from '../../spec/migration.ts';
import { BranchTable } from '../../tools/lib/chart/branch-table.ts';
import { Lockstep } from '../../tools/paths/lockstep.ts';
import { explore, type Model } from '../../tools/paths/state-graph.ts';
import { transitionsOf } from '../../tools/paths/transitions.ts';
import { reportCoverage } from './chart-coverage.ts';
import { compareEdges } from './compare-steps.ts';
import { replayPaths } from './replay-paths.ts';

const events: readonly MigrationEvent[] = [
  ...[1, 2, 3].map((targetEpoch) => ({ type: 'AttemptStarted', targetEpoch }) as const),
  { type: 'TargetFenced' },
  { type: 'RowsCopied' },
  { type: 'SourceSealed' },
  { type: 'SourceCancelled' },
  { type: 'TargetActivated' },
  { type: 'RowsDeleted' },
  { type: 'OutcomeRecorded' },
  { type: 'CancelRequested' },
  { type: 'StepFailed' },
];

const model: Model<MigrationState, MigrationState> = {
  machine: migrationMachine,
  table: new BranchTable(migrationMachine, branches),
  images: [{ number: 2 }],
  eventsIn: () => events,
  keyOf: (role) => role,
};

const lockstep = new Lockstep<MigrationState, MigrationEvent, StepEffects, MigrationState>(
  { boot: (image) => ({ ...image }), copy: (state) => ({ ...state }) },
  { start, step: (live, event, effects) => step(live as never, event, effects) },
);

it('the generated code behaves like the chart in every state, for every event', () => {
  const edges = [...explore(model, { isBeyond: () => false, statesIn: () => 1000 })];

  expect(new Set(edges.map(({ after }) => after.role)).size).toBe(10);
  expect(compareEdges(lockstep, edges)).toBeNull();
});

it('the generated code behaves like the chart on the @xstate/test paths to every transition', ({ task }) => {
  const coverage = replayPaths(model, lockstep);

  reportCoverage(task.meta, { name: 'migration', transitions: transitionsOf(model.table), coverage });
  expect(coverage.complaints([])).toEqual([]);
});
