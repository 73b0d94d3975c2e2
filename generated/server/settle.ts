// Generated from spec/machines/server.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import { candidateAlways } from './candidate.ts';
import { leaderSupportedAlways, leaderSupportedTransferringAlways } from './leader.ts';
import { preCandidateAlways } from './pre-candidate.ts';
import type { ConnectedEffects, Server, Settling } from './role.ts';
import { serverAlways } from './server.ts';

/** Takes the first enabled eventless transition of the active state, if there is one. */
export function settleOnce(server: Server, effects: ConnectedEffects): Settling {
  switch (server.role) {
    case 'follower.silent':
    case 'follower.hearing':
      return serverAlways(server, effects);
    case 'preCandidate':
      return preCandidateAlways(server, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateAlways(server, effects);
    case 'leader.supported.heartbeat':
      return leaderSupportedAlways(server, effects);
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedTransferringAlways(server, effects);
    default:
      return 'at rest';
  }
}
