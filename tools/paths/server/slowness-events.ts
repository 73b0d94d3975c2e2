/** A server with an express connection, whose disk may lag and whose leader may seem to have died. */

import type { BootImage } from '../../../spec/boot.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { configurationWith } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { allSaved, append, appendResponse, grants } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { bootImages, entryAt, voters } from './images.ts';

const [n1, n2, n3] = voters(3) as [NodeId, NodeId, NodeId];
const first = bootImages(3)[0] as BootImage;
const leaseLimits = { minimumElectionTimeoutMs: 10, clockDrift: 0 };

export const laggingImages: readonly BootImage[] = [
  { ...first, flowLimits: { ...first.flowLimits, hasExpressConnection: true } },
];

/** The leader's disk never completes a write, while the followers acknowledge everything. */
export function laggingEvents(role: string, state: ServerState): readonly Draft[] {
  if (role.startsWith('candidate')) return [allSaved(state), ...grants(state, n2)];
  if (!role.startsWith('leader')) return [{ type: 'ElectionRequested' }];
  const acknowledgements = [n2, n3].map((from) => appendResponse(state, from, lastLogIndex(state)));
  // Followers that are behind cannot take over.
  const readiness = state.followers.get(n2)?.readiness === 'behind' ? 'behind' : 'ready';
  return [
    ...acknowledgements.map((response) => ({ ...response, readiness }) as const),
    ...(state.commitIndex === 0 ? [{ ...appendResponse(state, n2, 0), readiness: 'behind' } as const] : []),
    { type: 'HeartbeatRequested' },
  ];
}

/** The server is n2, so that one peer has a lower id and one a higher. It is a voter, or a learner. */
export const hintImages: readonly BootImage[] = [
  first.configuration,
  configurationWith([n1, n3], [n2], []),
].map((configuration) => ({ ...first, id: n2, configuration, currentTerm: 1 as Term, leaseLimits }));

const emptyLog = { lastLogIndex: 0 as LogIndex, lastLogTerm: 0 as Term };

export function hintEvents(role: string, state: ServerState): readonly Draft[] {
  const term = (state.currentTerm + 1) as Term;
  const position = { lastLogIndex: lastLogIndex(state), lastLogTerm: state.log.at(-1)?.term ?? (0 as Term) };
  const ask = (from: NodeId) =>
    ({ type: 'PreVoteRequest', from, candidateId: from, term, ...position }) as const;
  if (role.startsWith('preCandidate'))
    return [
      ask(n3),
      ask(n1),
      { ...ask(n1), ...emptyLog },
      { ...ask(n1), ...emptyLog, term: state.currentTerm },
    ];
  return [
    { type: 'PeerGone', peer: n1, uptimeMs: 10 },
    { type: 'PeerGone', peer: n1, uptimeMs: 9 },
    { type: 'PeerGone', peer: n3, uptimeMs: 10 },
    ...[[], [entryAt(1, 1)]].map(
      (entries) => ({ ...append(state, n1, 0, entries), leaseWish: 'no' }) as const,
    ),
    allSaved(state),
    { type: 'MachineLagChanged', isBehind: true },
    { type: 'DiskFilled' },
  ];
}
