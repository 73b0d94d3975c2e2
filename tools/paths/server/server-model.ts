/** The model of a server, for comparing the chart with the generated code. */

import { connect } from '../../../generated/server/connect.ts';
import type { StepEffects, Timeout } from '../../../generated/server/role.ts';
import { start, step } from '../../../generated/server/step.ts';
import { type BootImage, bootServerState } from '../../../spec/boot.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { copyServerState, type ServerState } from '../../../spec/state.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { followerTable, serverTable } from '../../trace/server-chart.ts';
import { Lockstep, type Subject } from '../lockstep.ts';
import type { Bounds, Model } from '../state-graph.ts';
import { type Transition, transitionsOf } from '../transitions.ts';
import { appendEvents } from './append-events.ts';
import { finishApplyingFirst } from './application-events.ts';
import { keyOfServer, relevantPeers } from './equivalent-states.ts';
import { completed, type Draft, type Drafts } from './event-draft.ts';
import { bootImages } from './images.ts';
import { ownEvents } from './own-events.ts';
import { voteEvents } from './vote-events.ts';

export type ServerSubject = Subject<ServerState, ServerEvent | Timeout, StepEffects>;

/** The generated code in the repository. */
export const generatedServer = { start, step, connect } as ServerSubject;

/** The transitions of the server chart and of the follower progress chart. */
export const serverTransitions: readonly Transition[] = [
  ...transitionsOf(serverTable),
  ...transitionsOf(followerTable, 'follower'),
];

export function serverLockstep(subject: ServerSubject = generatedServer) {
  return new Lockstep<ServerState, ServerEvent | Timeout, StepEffects, BootImage>(
    { boot: bootServerState, copy: copyServerState },
    subject,
  );
}

/** A cluster from the view of one server. With four or more servers, symmetric peers are treated as one. */
export function serverModel(clusterSize: number): Model<ServerState, BootImage> {
  const isReduced = clusterSize > 3;
  const drafts = finishApplyingFirst((role, state) =>
    serverEvents(role, state, relevantPeers(state, isReduced)),
  );
  return modelWith(bootImages(clusterSize), drafts, isReduced);
}

export function serverEvents(role: string, state: ServerState, peers: readonly NodeId[]): readonly Draft[] {
  return [...voteEvents(state, peers), ...appendEvents(role, state, peers), ...ownEvents(state)];
}

/** A model for one topic, with its own boot images and events. */
export function modelWith(
  images: readonly BootImage[],
  drafts: Drafts,
  isReduced = false,
): Model<ServerState, BootImage> {
  const eventsIn = (role: string, state: ServerState) => completed(drafts(role, state), state);
  const keyOf = (role: string, state: ServerState) => keyOfServer(role, state, isReduced);
  return { machine: serverMachine, table: serverTable, images, eventsIn, keyOf };
}

/**
 * States beyond these bounds are reached, but not expanded. Leader roles get a larger quota, because they
 * have the most states.
 */
export function serverBounds(maxTerm: number, maxLog: number, statesPerRole: number): Bounds<ServerState> {
  const isBeyond = ({ currentTerm, log, readRound, pendingReads, followers }: ServerState) =>
    currentTerm > maxTerm ||
    log.length > maxLog ||
    readRound > 1 ||
    pendingReads.length > 1 ||
    // The leader has started a new replication session with one follower. The steps after that repeat those
    // for a new follower, so they are not explored.
    new Set([...followers.values()].map(({ session }) => session)).size > 1;
  return { isBeyond, statesIn: (role) => (role.startsWith('leader') ? 6 : 1) * statesPerRole };
}
