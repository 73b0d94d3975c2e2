/**
 * The parts of a migration, as pure functions. Its leaders run the compiled chart, as runtime/tables does.
 * Its shards have one row, and apply the conditions of `migration-commands.ts`.
 */

import type { AnyEventObject } from 'xstate';
import { chartEvents } from '../../../../generated/event-fields.ts';
import type { MigrationRole, StepEffects } from '../../../../generated/migration/role.ts';
import { start, step } from '../../../../generated/migration/step.ts';
import type { MigrationEvent } from '../../../../spec/migration.ts';

export const NUMBER = 1;
const NO_ROW = -1;
export const FAILED = { type: 'StepFailed' };

/** The changes to an actor's context, and the message that it sends. One without `to` is a response. */
export type Reaction<Context> = readonly [changes: Partial<Context>, message?: AnyEventObject];
export type Handlers<Context> = Record<
  string,
  (context: Context, event: AnyEventObject) => Reaction<Context>
>;

export const initial = {
  source: { owns: true, epoch: 0, row: 0, writes: 0, isCancelled: false, lastToken: 0 },
  target: { owns: false, epoch: 0, row: NO_ROW, writes: 0, token: 0 },
  directory: { outcome: null as string | null },
  leader: {
    name: 'leader',
    /** The number of attempts. It survives a crash only so that responses to earlier ones are dropped. */
    attempts: 0,
    role: null as MigrationRole | null,
    wasAskedToCancel: false,
    token: 0,
    targetEpoch: 0,
    /** The request of the current effect. */
    request: null as AnyEventObject | null,
  },
};
export type Contexts = typeof initial;
type Leader = Contexts['leader'];

/** Each client write adds 1 to the row. */
const shard: Handlers<{ owns: boolean; epoch: number; row: number; writes: number }> = {
  Write: ({ owns, row, writes }) => [owns && writes === 0 ? { row: row + 1, writes: 1 } : {}],
  RaiseEpoch: () => [{ epoch: NUMBER + 1 }],
};

export const source: Handlers<Contexts['source']> = {
  ...shard,
  IssueToken: ({ lastToken }) => [
    { lastToken: lastToken + 1 },
    { type: 'TokenIssued', token: lastToken + 1 },
  ],
  Seal: ({ isCancelled, epoch, row }) =>
    isCancelled
      ? [{}, { type: 'SourceCancelled' }]
      : [epoch < NUMBER ? { owns: false, epoch: NUMBER } : {}, { type: 'SourceSealed', row }],
  Cancel: ({ epoch, row }) =>
    epoch >= NUMBER
      ? [{}, { type: 'SourceSealed', row }]
      : [{ isCancelled: true }, { type: 'SourceCancelled' }],
  DeleteRows: ({ epoch }) => [epoch === NUMBER ? { row: NO_ROW } : {}, { type: 'RowsDeleted' }],
};

export const target: Handlers<Contexts['target']> = {
  ...shard,
  ReadEpoch: ({ epoch }) => [{}, { type: 'AttemptStarted', targetEpoch: epoch }],
  Fence: (own, { token, epoch }) =>
    token > own.token && epoch === own.epoch
      ? [{ token, row: NO_ROW }, { type: 'TargetFenced' }]
      : [{}, FAILED],
  Copy: (own, { token }) =>
    token === own.token ? [own.row === NO_ROW ? { row: 0 } : {}, { type: 'RowsCopied' }] : [{}, FAILED],
  Activate: (own, { token, epoch, row }) =>
    token === own.token && epoch === own.epoch
      ? [{ owns: true, epoch: NUMBER, row: row === 0 ? own.row : row }, { type: 'TargetActivated' }]
      : [{}, FAILED],
};

/** After a cancellation, the shards are free, and a later migration may raise the epoch of either. */
export const directory: Handlers<Contexts['directory']> = {
  Record: (own, { outcome }) => [own.outcome === null ? { outcome } : {}],
  MigrateOtherRange: ({ outcome }, { shard: to }) =>
    outcome === 'cancelled' ? [{}, { type: 'RaiseEpoch', to }] : [{}],
};

/** `took` gets the transitions that the chart takes. */
export function leaderWith(took: StepEffects['took'] = () => {}): Handlers<Leader> {
  // As in `migrate`, the result of an abandoned effect is dropped.
  const isCurrent = ({ request }: Leader, { id }: AnyEventObject) => request !== null && id === request.id;
  const onResult: Handlers<Leader>[string] = (leader, event) =>
    isCurrent(leader, event) ? runChart(leader, event, took) : [{}];
  return {
    ...Object.fromEntries(chartEvents.migration.map((type) => [type, onResult])),
    Elected: (leader) => (leader.role === null ? runChart(leader, null, took) : [{}]),
    TokenIssued: (leader, event) => {
      const request = { to: 'target', type: 'ReadEpoch', id: `${event.id} read` };
      return isCurrent(leader, event) ? [{ token: event.token, request }, request] : [{}];
    },
    CancelRequested: (leader, event) => {
      if (leader.role === null || leader.wasAskedToCancel) return [{}];
      const [changes, ...message] = runChart(leader, event, took);
      return [{ ...changes, wasAskedToCancel: true }, ...message];
    },
  };
}

/** Starts the chart, or gives it an event, and sends the request of its effect. */
function runChart(leader: Leader, event: AnyEventObject | null, took: StepEffects['took']): Reaction<Leader> {
  const { token, name } = leader;
  let { attempts } = leader;
  const { targetEpoch: epoch = leader.targetEpoch, row = 0 } = (event ?? {}) as AnyEventObject;
  let request: AnyEventObject | undefined;
  const ask = (to: string, type: string, fields = {}) => {
    request = { to, type, id: `${name} ${attempts} ${type}`, ...fields };
  };
  const effects: StepEffects = {
    startAttempt: () => {
      attempts += 1;
      ask('source', 'IssueToken');
    },
    fenceTarget: () => ask('target', 'Fence', { token, epoch }),
    copyRows: () => ask('target', 'Copy', { token }),
    sealSource: () => ask('source', 'Seal'),
    cancelInSource: () => ask('source', 'Cancel'),
    activateTarget: () => ask('target', 'Activate', { token, epoch, row }),
    deleteRows: () => ask('source', 'DeleteRows'),
    recordOutcome: (outcome) => ask('directory', 'Record', { outcome }),
    startTimer: () => {},
    cancelTimer: () => {},
    took,
  };
  const chart =
    event === null
      ? start({ number: NUMBER }, effects)
      : { number: NUMBER, role: leader.role as MigrationRole };
  if (event !== null) step(chart, event as MigrationEvent, effects);
  if (request === undefined) return [{ role: chart.role }];
  return [{ attempts, role: chart.role, targetEpoch: epoch, request }, request];
}

/** What users would see. */
export const violations: Readonly<Record<string, (now: Omit<Contexts, 'leader'>) => boolean>> = {
  'two shards own the range': (now) => now.source.owns && now.target.owns,
  'the owner lacks an acknowledged write': (now) =>
    [now.source, now.target].some(({ owns, row }) => owns && row !== now.source.writes + now.target.writes),
  'the directory names a shard that does not own the range': ({ directory: { outcome }, ...now }) =>
    (outcome === 'cancelled' && !now.source.owns) || (outcome === 'completed' && !now.target.owns),
};
