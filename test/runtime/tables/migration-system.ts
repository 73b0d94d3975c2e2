/** The parts of a migration as systems for the model checker, which tries every interleaving. */

import { type AnyEventObject, assign, createMachine, enqueueActions } from 'xstate';
import { type System, system } from '../../../tools/kit/checker/index.ts';
import {
  type Contexts,
  directory,
  FAILED,
  type Handlers,
  initial,
  leaderWith,
  NUMBER,
  source,
  target,
  violations,
} from '../../../tools/verification/search/models/migration-actors.ts';

/** Planted faults. The last three are ways to cancel that look right. */
export type Fault =
  | 'the source refuses to seal twice'
  | 'the leader cancels only in the directory'
  | 'the source cancels by raising its epoch'
  | 'the source lets a deposed leader seal after the cancellation';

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
function machineOf<Context extends object>(id: string, first: Context, handlers: Handlers<Context>) {
  const context = ({ input }: { readonly input: unknown }) => ({ ...first, ...(input as object) });
  return createMachine({ id, context, on: transitions(handlers) });
}

type SourceHandler = Handlers<Contexts['source']>[string];
const [seal, cancelInSource] = [source.Seal, source.Cancel] as [SourceHandler, SourceHandler];
const cancelled = { type: 'SourceCancelled' };

const faults: Readonly<Record<Fault, typeof source>> = {
  'the source refuses to seal twice': {
    Seal: (own, event) => (own.epoch === NUMBER ? [{}, FAILED] : seal(own, event)),
  },
  'the leader cancels only in the directory': { Cancel: () => [{}, cancelled] },
  'the source cancels by raising its epoch': {
    Cancel: (own, event) =>
      own.epoch >= NUMBER && !own.isCancelled
        ? cancelInSource(own, event)
        : [{ isCancelled: true, epoch: NUMBER }, cancelled],
  },
  'the source lets a deposed leader seal after the cancellation': {
    Seal: (own, event) => seal(event.from === 'deposed' ? { ...own, isCancelled: false } : own, event),
  },
};

const sourceWith = (fault?: Fault) => (fault === undefined ? source : { ...source, ...faults[fault] });

function actorsWith(fault?: Fault) {
  return {
    source: machineOf('source', initial.source, sourceWith(fault)),
    target: machineOf('target', initial.target, target),
    directory: machineOf('directory', initial.directory, directory),
    leader: machineOf('leader', initial.leader, leaderWith()),
  };
}

type Now = { readonly [Name in keyof Contexts]: { readonly context: Contexts[Name] } };

const never = Object.fromEntries(
  Object.entries(violations).map(([name, holds]) => [
    name,
    (now: Now) =>
      holds({ source: now.source.context, target: now.target.context, directory: now.directory.context }),
  ]),
);

const write = { type: 'Write' };
const elected = { type: 'Elected' };
const cancel = { type: 'CancelRequested' };
const laterMigrations = ['source', 'target'].map((shard) => ({ type: 'MigrateOtherRange', shard }));
const outside = { source: [write], target: [write], directory: laterMigrations };
/** The shards and the directory are Raft groups, so a crash takes nothing from them. */
const disk = {
  source: Object.keys(initial.source),
  target: Object.keys(initial.target),
  directory: Object.keys(initial.directory),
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
  ...initial,
  /** The request or response that is on its way. */
  message: null as AnyEventObject | null,
};
type Cluster = typeof clusterContext;

/** Only the leader's latest request is kept. `withCrashes` covers the late arrival of the others. */
function deliver(cluster: Cluster, event: AnyEventObject, fault?: Fault): Cluster {
  const groups = {
    source: sourceWith(fault),
    target,
    directory,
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
