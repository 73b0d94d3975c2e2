/**
 * A member or the client in `npm run bench -- --machines`. It is also bundled with the library of earlier
 * commits.
 */

import { openMachine } from '../../runtime/entry-points/raftchart.ts';
import { connect } from '../../runtime/node/clients/connect.ts';
import { openNode } from '../../runtime/node/open/open-node.ts';
import { serve, workerOptions } from '../verification/torture/worker-side.ts';
import { type CallLoad, documentOf, makeCalls, measured } from './measured-machine.ts';
import type { MemberOptions } from './with-servers.ts';

const options = workerOptions<MemberOptions | { readonly endpoints: readonly string[] }>();
const node =
  'endpoints' in options
    ? connect(options)
    : await openNode({ ...options, clusterToken: 'bench', machines: [measured] });
const { commands, queries } = openMachine(node, measured);
const { advance } = commands;
const document = documentOf(300);

async function run(load: CallLoad): Promise<void> {
  const store = (key: string) => commands.store({ key, document });
  if (load.name === 'load') await makeCalls({ ...load, calls: load.keys }, store);
  const functions = {
    advance: (key: string) => advance({ key, iterations: load.iterations }),
    store,
    load: (key: string) => queries.load(key),
    rewrite: () => commands.rewrite(load.keys),
  };
  await makeCalls(load, functions[load.name]);
}

const calls = { cpuUsage: () => process.cpuUsage(), run };
export type MachinesCalls = typeof calls;
serve(calls);
