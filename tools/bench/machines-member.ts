/**
 * A member or the client in `npm run bench -- --machines`. It is also bundled with the library of earlier
 * commits.
 */

import { openMachine } from '../../runtime/member/machines/open-machine.ts';
import { connect } from '../../runtime/node/clients/connect.ts';
import { openNode } from '../../runtime/node/open/open-node.ts';
import { serve, workerOptions } from '../verification/torture/worker-side.ts';
import { type CallLoad, makeCalls, measured } from './measured-machine.ts';
import type { MemberOptions } from './with-servers.ts';

const options = workerOptions<MemberOptions | { readonly endpoints: readonly string[] }>();
const node =
  'endpoints' in options
    ? connect(options)
    : await openNode({ ...options, clusterToken: 'bench', machines: [measured] });
const { advance } = openMachine(node, measured).commands;

const calls = {
  cpuUsage: () => process.cpuUsage(),
  run: (load: CallLoad) => makeCalls(load, (key) => advance({ key, iterations: load.iterations })),
};
export type MachinesCalls = typeof calls;
serve(calls);
