/** Makes a request to each group of a host, without waking all of them at once. */

import type { RaftHost } from '../../groups/raft-host.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { isTransient } from './retries.ts';

export const GROUPS_AT_A_TIME = 32;

/** Resolves with the errors of the groups that have failed twice, or for a reason that does not pass. */
export async function visitGroups(
  host: RaftHost,
  groups: ReadonlyMap<string, RaftNode>,
  visit: (node: RaftNode, name: string) => Promise<unknown>,
  atATime = GROUPS_AT_A_TIME,
): Promise<readonly unknown[]> {
  const failures: unknown[] = [];
  const visitOne = async ([name, node]: readonly [string, RaftNode]) => {
    const wasResting = host.isResting(name);
    await visit(node, name)
      .catch((cause: unknown) => (isTransient(cause) ? visit(node, name) : Promise.reject(cause)))
      .catch((cause: unknown) => failures.push(cause));
    if (wasResting) host.restSoon(name);
  };
  const waiting = groups.entries();
  const leaderless: Promise<void>[] = [];
  const work = async () => {
    for (const group of waiting) {
      const [, node] = group;
      // Such a group is awake already, and would hold up the others until its requests time out.
      if (node.isRunning && node.status().leaderId === null) leaderless.push(visitOne(group));
      else await visitOne(group);
    }
  };
  await Promise.all(Array.from({ length: Math.min(atATime, groups.size) }, work));
  await Promise.all(leaderless);
  return failures;
}
