/** The options that place a member in its cluster. */

import { requireOptions } from '../raft/option-checks.ts';

/** Throws InvalidOptionsError. */
export function requireMemberOptions(call: string, options: object): void {
  const example = "{ id: 'n1', dataDir: './data', clusterToken: 'shop', peers: { n1: '10.0.0.1:2380', … } }";
  requireOptions(call, options, ['id', 'dataDir', 'clusterToken', 'peers'], example);
}
