/** Runtime type checks for the options of `openNode` and `openNodeInThread`. */

import type { TypesOf } from '../raft/option-checks.ts';
import { MAX_TIMER_MS, numericOptions, versionRange } from '../raft/option-ranges.ts';
import { quotaBytesRange } from '../shared/store-quota.ts';
import { clientPortOptions } from './clients/open-client-port.ts';
import { deprecatedNodeOptions } from './deprecated-options.ts';
import type { OpenNodeOptions } from './open-node.ts';
import { tlsOptions } from './tls/tls-options.ts';

export const openNodeOptions: TypesOf<OpenNodeOptions> = {
  ...numericOptions,
  ...deprecatedNodeOptions,
  id: 'any',
  dataDir: 'any',
  clusterToken: 'any',
  peers: 'any',
  seeds: 'list',
  joinExisting: 'flag',
  forceNewCluster: 'flag',
  listen: 'text',
  tls: { options: tlsOptions },
  clients: { options: clientPortOptions },
  stateMachine: 'any',
  machines: 'list',
  quotaBytes: quotaBytesRange,
  machineVersion: versionRange,
  machineVersionDelayMs: { least: 0, most: MAX_TIMER_MS, whole: false },
  priorities: 'object',
  onLeader: 'function',
  onReachable: 'function',
  onProblem: 'function',
  onPeerQuery: 'function',
  onFailure: 'function',
  core: 'object',
  wrapTransport: 'function',
};
