/// <reference types="node" preserve="true" />
/** raftchart/actors: XState machines whose state, timers and promises outlive their processes. */

export { type ActorMetrics, type Actors, type ListedActor, openActors } from '../actors/actors.ts';
export type { ActorsOptions, DataOrigin, RetryPolicy, StoredPosition } from '../actors/chart.ts';
export type { ActorProblem } from '../actors/problems.ts';
export { actorStore } from '../actors/store.ts';
export type { ActorWorker, WorkerOptions } from '../actors/worker.ts';

// Errors.

export {
  ActorFinishedError,
  ActorStuckError,
  ChartChangedError,
  NoSuchActorError,
  NotDurableError,
} from '../actors/actor-errors.ts';
