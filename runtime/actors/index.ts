/// <reference types="node" preserve="true" />
/** raftchart/actors: XState machines whose state, timers and promises outlive their processes. */

export * from './actor-errors.ts';
export { type ActorMetrics, type Actors, type ListedActor, openActors } from './actors.ts';
export type { ActorsOptions, DataOrigin, RetryPolicy, StoredPosition } from './chart.ts';
export type { ActorProblem } from './problems.ts';
export { actorStore } from './store.ts';
export type { ActorWorker, WorkerOptions } from './worker.ts';
