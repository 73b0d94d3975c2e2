/** A member in `npm run bench -- --machines`. It is also bundled with the library of earlier commits. */

import { openNode } from '../../runtime/node/open-node.ts';
import { openMachine } from '../../runtime/shared/machines/open-machine.ts';
import { serve, workerOptions } from '../check/torture/worker-side.ts';
import { type LoadOptions, runLoad } from './load.ts';
import { measured } from './measured-machine.ts';
import type { MemberOptions } from './with-servers.ts';

const options = workerOptions<MemberOptions>();
const node = await openNode({ ...options, clusterToken: 'bench', machines: [measured] });
const { advance } = openMachine(node, measured).commands;

const calls = {
  async awaitLeadership() {
    for await (const { leaderId } of node.leaders()) if (leaderId === options.id) return;
  },
  async run(load: LoadOptions, iterations: number) {
    // The first command of a cluster waits for members that are still starting.
    await advance(0);
    const figures = await runLoad(load, (_, done) => void advance(iterations).then(() => done(null), done));
    return { figures, leads: node.status().leaderId === options.id };
  },
};
export type MachinesCalls = typeof calls;
serve(calls);
