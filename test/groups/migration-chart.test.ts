/** The migration chart: its compiled code, and every interleaving of its leaders within small bounds. */

import { describe, expect, it } from 'vitest';
import { branches } from '../../generated/migration/branches.ts';
import type { StepEffects } from '../../generated/migration/role.ts';
import { start, step } from '../../generated/migration/step.ts';
import { migrationMachine } from '../../spec/machines/migration.machine.ts';
import type { MigrationEvent, MigrationState } from '../../spec/migration.ts';
import { exploreSystem } from '../../tools/kit/checker/explore-system.ts';
import { BranchTable } from '../../tools/lib/chart/branch-table.ts';
import { Lockstep } from '../../tools/paths/lockstep.ts';
import { explore, type Model } from '../../tools/paths/state-graph.ts';
import { compareEdges } from '../model/compare-steps.ts';
import { withCrashes, withReliableNetwork, withTwoLeaders } from './migration-system.ts';

const limits = { maxStates: 200_000 };

it('the generated code behaves like the chart in every state, for every event', () => {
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

  const edges = [...explore(model, { isBeyond: () => false, statesIn: () => 1000 })];

  expect(new Set(edges.map(({ after }) => after.role)).size).toBe(10);
  expect(compareEdges(lockstep, edges)).toBeNull();
});

describe('the model checker finds', () => {
  it('no violation if a deposed leader goes on while the new one cancels', () => {
    expect(exploreSystem(withTwoLeaders(), limits)).toMatchObject({ verdict: 'safe', violation: null });
  });

  it('no violation if the leader crashes at any step', () => {
    expect(exploreSystem(withCrashes(1), limits)).toMatchObject({ verdict: 'safe', violation: null });
  });

  it('that every migration ends, in spite of crashes and requests to cancel it', () => {
    expect(exploreSystem(withReliableNetwork(2), limits)).toMatchObject({
      verdict: 'safe',
      coverage: { vacuous: [] },
    });
  });

  it('that a migration may never end if the source refuses to seal twice', () => {
    const { violation } = exploreSystem(withReliableNetwork(1, 'the source refuses to seal twice'), limits);

    expect(JSON.stringify(violation)).toContain('the migration ends');
  });

  it.each([
    ['the leader cancels only in the directory', 'the directory names a shard that does not own the range'],
    ['the source cancels by raising its epoch', 'the owner lacks an acknowledged write'],
    [
      'a host of the previous release ignores the cancellation',
      'the directory names a shard that does not own the range',
    ],
  ] as const)('that if %s, %s', (fault, property) => {
    expect(JSON.stringify(exploreSystem(withTwoLeaders(fault), limits).violation)).toContain(property);
  });
});
