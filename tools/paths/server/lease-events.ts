/** One server of a three-server cluster with leader leases. */

import type { BootImage } from '../../../spec/boot.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { configurationWith } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { basicEvents, chunkResponse, successAt } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { bootImages } from './images.ts';
import { termsAround, voteEvents } from './vote-events.ts';

const n2 = 'n2' as NodeId;

/** With these limits, a leader lease lasts 6.67 ms. */
const leaseLimits = { minimumElectionTimeoutMs: 10, clockDrift: 0.2 };

const images = bootImages(3);

/** An image in which the server is a learner. */
const learning = images
  .slice(0, 1)
  .map((image) => ({ ...image, configuration: configurationWith(['n2', 'n3'] as NodeId[], [image.id], []) }));

export const leaseImages: readonly BootImage[] = [...images, ...learning].map((image) => ({
  ...image,
  leaseLimits,
}));

export function leaseEvents(role: string, state: ServerState): readonly Draft[] {
  return [
    ...reads(state),
    ...basicEvents(role, state),
    ...voteEvents(state, [n2]),
    ...responses(state),
    { type: 'TransferRequested', token: 400 + lastLogIndex(state), target: n2 },
    { type: 'HeartbeatRequested' },
  ];
}

/**
 * Reads that arrive when a leader lease begins, just before it expires and just after, and a read without an
 * arrival time.
 */
function reads(state: ServerState): readonly Draft[] {
  const token = 200 + lastLogIndex(state);
  const untimed = { type: 'ClientRead', token, count: 1 } as const;
  const began = state.roundBeganMs ?? 0;
  return [untimed, ...[began, began + 6, began + 7].map((atMs) => ({ ...untimed, atMs }))];
}

/** Responses in an older, the current and a newer term, both to read round 0 and to the latest round. */
function responses(state: ServerState): readonly Draft[] {
  const drafts = [successAt(state, n2, lastLogIndex(state)), chunkResponse(state, n2, 1, 0)];
  const terms = termsAround(state).filter((term) => term > 0);
  return [0, state.readRound].flatMap((readRound) =>
    terms.flatMap((term) => drafts.map((draft) => ({ ...draft, term, readRound }))),
  );
}
