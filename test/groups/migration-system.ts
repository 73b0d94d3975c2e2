/**
 * A model of a merge, for the model checker. Its leaders run the compiled chart, as `migration.ts` does. Its
 * shards have one row, and apply the conditions of `migration-commands.ts`.
 */

import { type AnyEventObject, assign, createMachine, enqueueActions } from 'xstate';
import type { MigrationRole, StepEffects } from '../../generated/migration/role.ts';
import { start, step } from '../../generated/migration/step.ts';
import type { MigrationEvent } from '../../spec/migration.ts';
import { type System, system } from '../../tools/kit/checker/index.ts';

/** Planted faults. The last three are ways to cancel that look right. */
export type Fault =
  | 'the source refuses to seal twice'
  | 'the leader cancels only in the directory'
  | 'the source cancels by raising its epoch'
  | 'a host of the previous release ignores the cancellation';

const NUMBER = 1;
const NO_ROW = -1;
const FAILED = { type: 'StepFailed' };

/** The changes to an actor's context, and the message that it sends. */
type Reaction<Context> = readonly [changes: Partial<Context>, message?: AnyEventObject];
type Handlers<Context> = Record<string, (context: Context, event: AnyEventObject) => Reaction<Context>>;

/** A message without `to` is the response to the event. */
function transitions<Context extends object>(handlers: Handlers<Context>) {
  const actionOf = (handle: Handlers<Context>[string]) =>
    enqueueActions(({ context, event, enqueue }) => {
      const [changes, message] = handle(context as Context, event);
      const { from: to, id } = event as AnyEventObject;
      enqueue.assign(changes);
      if (message !== undefined) enqueue.emit({ to, id, ...message } as AnyEventObject);
    });
  return Object.fromEntries(
    Object.entries(handlers).map(([type, handle]) => [type, { actions: actionOf(handle) }]),
  );
}

/** After a crash, the fields that `disk` lists come back as input. */
function machineOf<Context extends object>(id: string, initial: Context, handlers: Handlers<Context>) {
  const context = ({ input }: { readonly input: unknown }) => ({ ...initial, ...(input as object) });
  return createMachine({ id, context, on: transitions(handlers) });
}

const sourceContext = {
  owns: true,
  epoch: 0,
  row: 0,
  writes: 0,
  isCancelled: false,
  lastToken: 0,
};

/** Each client write adds 1 to the row. */
function sourceWith(fault?: Fault): Handlers<typeof sourceContext> {
  const raisesEpoch = fault === 'the source cancels by raising its epoch';
  return {
    Write: ({ owns, row, writes }) => [owns && writes === 0 ? { row: row + 1, writes: 1 } : {}],
    IssueToken: ({ lastToken }) => [
      { lastToken: lastToken + 1 },
      { type: 'TokenIssued', token: lastToken + 1 },
    ],
    Seal: ({ isCancelled, epoch, row }, { from }) => {
      const isOld = fault === 'a host of the previous release ignores the cancellation' && from === 'deposed';
      if (fault === 'the source refuses to seal twice' && epoch === NUMBER) return [{}, FAILED];
      if (isCancelled && !isOld) return [{}, { type: 'SourceCancelled' }];
      return [epoch < NUMBER ? { owns: false, epoch: NUMBER } : {}, { type: 'SourceSealed', row }];
    },
    Cancel: ({ isCancelled, epoch, row }) =>
      epoch >= NUMBER && !(raisesEpoch && isCancelled)
        ? [{}, { type: 'SourceSealed', row }]
        : [{ isCancelled: true, epoch: raisesEpoch ? NUMBER : epoch }, { type: 'SourceCancelled' }],
    DeleteRows: ({ epoch }) => [epoch === NUMBER ? { row: NO_ROW } : {}, { type: 'RowsDeleted' }],
    RaiseEpoch: () => [{ epoch: NUMBER + 1 }],
  };
}

const targetContext = { owns: false, epoch: 0, row: NO_ROW, writes: 0, token: 0 };

const targetHandlers: Handlers<typeof targetContext> = {
  Write: ({ owns, row, writes }) => [owns && writes === 0 ? { row: row + 1, writes: 1 } : {}],
  ReadEpoch: ({ epoch }) => [{}, { type: 'AttemptStarted', targetEpoch: epoch }],
  Fence: (own, { token, epoch }) => {
    return token > own.token && epoch === own.epoch
      ? [{ token, row: NO_ROW }, { type: 'TargetFenced' }]
      : [{}, FAILED];
  },
  Copy: (own, { token }) =>
    token === own.token ? [own.row === NO_ROW ? { row: 0 } : {}, { type: 'RowsCopied' }] : [{}, FAILED],
  Activate: (own, { token, epoch, row }) =>
    token === own.token && epoch === own.epoch
      ? [{ owns: true, epoch: NUMBER, row: row === 0 ? own.row : row }, { type: 'TargetActivated' }]
      : [{}, FAILED],
  RaiseEpoch: () => [{ epoch: NUMBER + 1 }],
};

/** After a cancellation, the shards are free, and a later migration may raise the epoch of either. */
const directoryContext = { outcome: null as string | null };
const directoryHandlers: Handlers<typeof directoryContext> = {
  Record: (own, { outcome }) => [own.outcome === null ? { outcome } : {}],
  MigrateOtherRange: ({ outcome }, { shard: to }) =>
    outcome === 'cancelled' ? [{}, { type: 'RaiseEpoch', to }] : [{}],
};

const leaderContext = {
  name: 'leader',
  /** The number of attempts. It survives a crash only so that responses to earlier ones are dropped. */
  attempts: 0,
  role: null as MigrationRole | null,
  wasAskedToCancel: false,
  token: 0,
  targetEpoch: 0,
  /** The request of the current effect. */
  request: null as AnyEventObject | null,
};
type Leader = typeof leaderContext;

/** Starts the chart, or gives it an event, and sends the request of its effect. */
function runChart(leader: Leader, event: AnyEventObject | null, fault?: Fault): Reaction<Leader> {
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
    cancelInSource: () =>
      fault === 'the leader cancels only in the directory'
        ? effects.recordOutcome('cancelled')
        : ask('source', 'Cancel'),
    activateTarget: () => ask('target', 'Activate', { token, epoch, row }),
    deleteRows: () => ask('source', 'DeleteRows'),
    recordOutcome: (outcome) => ask('directory', 'Record', { outcome }),
    startTimer: () => {},
    cancelTimer: () => {},
    took: () => {},
  };
  const chart =
    event === null
      ? start({ number: NUMBER }, effects)
      : { number: NUMBER, role: leader.role as MigrationRole };
  if (event !== null) step(chart, event as MigrationEvent, effects);
  if (request === undefined) return [{ role: chart.role }];
  return [{ attempts, role: chart.role, targetEpoch: epoch, request }, request];
}

function leaderWith(fault?: Fault): Handlers<Leader> {
  // As in `migrate`, the result of an abandoned effect is dropped.
  const isCurrent = ({ request }: Leader, { id }: AnyEventObject) => request !== null && id === request.id;
  const onResult: Handlers<Leader>[string] = (leader, event) =>
    isCurrent(leader, event) ? runChart(leader, event, fault) : [{}];
  const results = ['AttemptStarted', 'TargetFenced', 'RowsCopied', 'SourceSealed', 'SourceCancelled'];
  results.push('TargetActivated', 'RowsDeleted', 'StepFailed');
  return {
    ...Object.fromEntries(results.map((type) => [type, onResult])),
    Elected: (leader) => (leader.role === null ? runChart(leader, null, fault) : [{}]),
    TokenIssued: (leader, event) => {
      const request = { to: 'target', type: 'ReadEpoch', id: `${event.id} read` };
      return isCurrent(leader, event) ? [{ token: event.token, request }, request] : [{}];
    },
    CancelRequested: (leader, event) => {
      if (leader.role === null || leader.wasAskedToCancel) return [{}];
      const [changes, ...message] = runChart(leader, event, fault);
      return [{ ...changes, wasAskedToCancel: true }, ...message];
    },
  };
}

function actorsWith(fault?: Fault) {
  return {
    source: machineOf('source', sourceContext, sourceWith(fault)),
    target: machineOf('target', targetContext, targetHandlers),
    directory: machineOf('directory', directoryContext, directoryHandlers),
    leader: machineOf('leader', leaderContext, leaderWith(fault)),
  };
}

interface Now {
  readonly source: { readonly context: typeof sourceContext };
  readonly target: { readonly context: typeof targetContext };
  readonly directory: { readonly context: typeof directoryContext };
}

const never = {
  'two shards own the range': ({ source, target }: Now) => source.context.owns && target.context.owns,
  'the owner lacks an acknowledged write': ({ source, target }: Now) =>
    [source, target].some(
      ({ context }) => context.owns && context.row !== source.context.writes + target.context.writes,
    ),
  'the directory names a shard that does not own the range': ({ source, target, directory }: Now) =>
    (directory.context.outcome === 'cancelled' && !source.context.owns) ||
    (directory.context.outcome === 'completed' && !target.context.owns),
};

const write = { type: 'Write' };
const elected = { type: 'Elected' };
const cancel = { type: 'CancelRequested' };
const laterMigrations = ['source', 'target'].map((shard) => ({ type: 'MigrateOtherRange', shard }));
const outside = { source: [write], target: [write], directory: laterMigrations };
/** The shards and the directory are Raft groups, so a crash takes nothing from them. */
const disk = {
  source: Object.keys(sourceContext),
  target: Object.keys(targetContext),
  directory: Object.keys(directoryContext),
  leader: ['attempts'],
};

/** The actors are built from tables of handlers, so their types say nothing that `system` could check. */
const untyped = (definition: object) => system(definition as System);

/** A deposed leader goes on beside the new one. Either may stop at any step. */
export function withTwoLeaders(fault?: Fault): System {
  return untyped({
    actors: { ...actorsWith(fault), deposed: actorsWith(fault).leader },
    input: { deposed: { name: 'deposed' } },
    outside: { ...outside, deposed: [elected], leader: [elected, cancel] },
    never,
  });
}

/** One leader, which crashes and starts over while its earlier requests are still on their way. */
export function withCrashes(crashes: number): System {
  return untyped({
    actors: actorsWith(),
    crashes,
    disk,
    outside: { ...outside, leader: [elected, cancel] },
    never,
  });
}

const clusterContext = {
  source: sourceContext,
  target: targetContext,
  directory: directoryContext,
  leader: leaderContext,
  /** The request or response that is on its way. */
  message: null as AnyEventObject | null,
};
type Cluster = typeof clusterContext;

/** Only the leader's latest request is kept. `withCrashes` covers the late arrival of the others. */
function deliver(cluster: Cluster, event: AnyEventObject, fault?: Fault): Cluster {
  const groups = {
    source: sourceWith(fault),
    target: targetHandlers,
    directory: directoryHandlers,
    leader: leaderWith(),
  };
  const name = event.to as keyof typeof groups;
  const [changes, next] = groups[name][event.type]?.(cluster[name] as never, event) ?? [{}];
  const message = next === undefined ? cluster.message : { to: 'leader', id: event.id, ...next };
  return { ...cluster, [name]: { ...cluster[name], ...changes }, message };
}

/**
 * For liveness: the whole cluster as one actor, whose timer delivers the next message. With a network that
 * loses messages, the leader would have to retry, and each retry multiplies the states.
 */
export function withReliableNetwork(crashes: number, fault?: Fault): System {
  const advance = (cluster: Cluster) =>
    deliver({ ...cluster, message: null }, cluster.message ?? { ...elected, to: 'leader' }, fault);
  const cluster = createMachine({
    id: 'cluster',
    context: ({ input }) => ({ ...clusterContext, ...(input as Partial<Cluster>) }),
    initial: 'running',
    states: {
      running: {
        after: {
          1: {
            target: 'running',
            reenter: true,
            actions: assign(({ context }) => advance(context as Cluster)),
          },
        },
      },
    },
    on: {
      CancelRequested: {
        actions: assign(({ context }) => deliver(context as Cluster, { ...cancel, to: 'leader' })),
      },
    },
  });
  const hasEnded = (now: { readonly cluster: { readonly context: Cluster } }) =>
    now.cluster.context.directory.outcome !== null;
  return untyped({
    actors: { cluster },
    crashes,
    disk: { cluster: ['source', 'target', 'directory'] },
    outside: { cluster: [cancel] },
    leadsTo: { 'the migration ends': [() => true, hasEnded] },
  });
}
