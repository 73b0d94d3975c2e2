/**
 * Admission may bar a server from campaigning, because its cluster is not founded yet, or because its log may
 * not be the one that its name stands for. The admission chart decides that, and the server's chart obeys it
 * for every trigger of an election. A leader goes on: it was elected before. @paper §5.2
 */

import type { CampaignBarred } from '../events.ts';
import type { ServerState } from '../state.ts';
import { isMajority } from './quorum.ts';

/** Admission does not bar this server from campaigning. @paper §5.2 */
export function mayCampaign({ campaignBar }: ServerState): boolean {
  return campaignBar === null;
}

/** @paper §5.2 */
export function barCampaign(state: ServerState, { reason, peers }: CampaignBarred): void {
  state.campaignBar = { reason, peers };
}

/** @paper §5.2 */
export function allowCampaign(state: ServerState): void {
  state.campaignBar = null;
}

/** The server needs no other vote, so it cannot split the votes, and needs no random timeout. @paper §5.2 */
export function isOnlyVoter({ id, configuration }: ServerState): boolean {
  return isMajority(configuration, new Set([id]));
}
