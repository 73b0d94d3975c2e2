/** Evaluates a guard of the chart on a real or hypothetical state, to find out what is missing. */

import type { Server } from '../../../../generated/server/role.ts';
import { serverMachine } from '../../../../spec/machines/server.machine.ts';
import { majority } from '../../../../spec/rules/quorum.ts';
import type { Configuration, NodeId } from '../../../../spec/vocabulary.ts';

type Guard = (given: { readonly context: unknown; readonly event: unknown }) => boolean;

/** False if an edited specification has no such guard. */
export function guardHolds(name: string, state: Server): boolean {
  const guards = serverMachine.implementations.guards as Readonly<Record<string, Guard>>;
  return guards[name]?.({ context: state, event: { type: '' } }) ?? false;
}

export interface Support {
  /** The voters that count towards the majority, in the order of the configuration. */
  readonly supporters: ReadonlySet<string>;
  /** '2 of 5', or '2 of 3 old and 1 of 3 new' during a membership change. */
  readonly share: string;
  /** '3 are needed' */
  readonly needed: string;
}

/**
 * Evaluates a quorum guard once per voter, in a configuration with only that voter. A single voter is its own
 * majority, so the guard holds exactly if that voter counts.
 */
export function supportFor(guard: string, state: Server): Support {
  const { configuration } = state;
  const { voters, oldVoters } = configuration;
  const supporters = new Set<string>(
    [...voters, ...oldVoters].filter((voter) => guardHolds(guard, asOnlyVoter(state, voter))),
  );
  const countOf = (group: readonly NodeId[]) => group.filter((voter) => supporters.has(voter)).length;
  const shareOf = (group: readonly NodeId[]) => `${countOf(group)} of ${group.length}`;
  if (oldVoters.length === 0) return { supporters, share: shareOf(voters), needed: neededText(voters) };
  return {
    supporters,
    share: `${shareOf(oldVoters)} old and ${shareOf(voters)} new`,
    needed: `${majority(oldVoters)} old and ${majority(voters)} new ones are needed`,
  };
}

/** '2 of 5 servers have' */
export const supportersText = ({ share }: Support) =>
  `${share} servers ${/^1 of \d+$/.test(share) ? 'has' : 'have'}`;

function neededText(voters: readonly NodeId[]): string {
  const count = majority(voters);
  return `${count} ${count === 1 ? 'is' : 'are'} needed`;
}

function asOnlyVoter(state: Server, voter: NodeId): Server {
  const configuration: Configuration = { ...state.configuration, voters: [voter], oldVoters: [] };
  return { ...state, configuration };
}
