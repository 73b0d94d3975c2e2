/**
 * Each step restores its actors from data, so a listener that an earlier step has added would be lost. So
 * would an actor that is not a child.
 */

import type { Actor, AnyActorLogic } from 'xstate';
import { installTrap, listens, type Replacement, reportImpurity } from './sandbox.ts';

/** XState itself subscribes once to a child whose snapshots it sends to the parent. */
const subscribe: Replacement = (name, actor, proceed) => {
  const { _syncSnapshot, observers } = actor as { _syncSnapshot?: boolean; observers: Set<unknown> };
  return _syncSnapshot && observers.size === 0 ? proceed() : listens(name);
};

const start: Replacement = (_, actor, proceed) => {
  if ('isDisconnected' in (actor as Actor<AnyActorLogic>).system) return proceed();
  reportImpurity(
    'starts an actor that is not its child',
    'Start it with spawn(), spawnChild() or `invoke`, instead of createActor().',
  );
  return actor;
};

/** Takes the prototype of `Actor`, because the project may have its own copy of XState. */
export function trapActors(prototype: object): void {
  installTrap(['actor.', prototype, ['subscribe'], subscribe]);
  installTrap(['actor.', prototype, ['on'], listens]);
  installTrap(['actor.', prototype, ['start'], start]);
}
