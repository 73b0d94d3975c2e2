/** Finds a path of a server to a state or a transition. */

import type { BootImage } from '../../../spec/boot.ts';
import { followerProgressMachine } from '../../../spec/machines/follower-progress.machine.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { findPath, targetNamed } from '../find-path.ts';
import { server } from '../machines.ts';
import type { TestPath } from '../test-model.ts';
import { serverTransitions } from './server-model.ts';

const charts = { machines: [serverMachine, followerProgressMachine], transitions: serverTransitions };

/** Returns null if the graphs have no such path. For an unknown name, throws an Error with suggestions. */
export function pathToTarget(name: string): TestPath<BootImage> | null {
  const { graphs, fallbacks = [] } = server;
  const isReached = targetNamed(name, charts);
  const withAllEvents = () => fallbacks.map((fallback) => fallback([]));
  return findPath(graphs, isReached) ?? findPath(withAllEvents(), isReached);
}
