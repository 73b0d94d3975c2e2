/** A member in `npm run bench -- --machines`. It is also bundled with the library of earlier commits. */

import { openNode } from '../../runtime/node/open-node.ts';
import { openMachine } from '../../runtime/shared/machines/open-machine.ts';
import { type LoadFigures, type LoadOptions, runLoad } from './load.ts';
import { measured } from './measured-machine.ts';

export type MachinesRequest = { kind: 'load'; load: LoadOptions; iterations: number };
export type MachinesReport = { kind: 'leading' } | { kind: 'figures'; figures: LoadFigures; leads: boolean };

const report = (message: MachinesReport) => process.send?.(message);
process.on('disconnect', () => process.exit());

const options = JSON.parse(process.argv[2] ?? '');
const node = await openNode({ ...options, clusterToken: 'bench', machines: [measured] });
const { advance } = openMachine(node, measured).commands;

process.on('message', async ({ load, iterations }: MachinesRequest) => {
  // The first command of a cluster waits for members that are still starting.
  await advance(0);
  const figures = await runLoad(load, (_, done) => void advance(iterations).then(() => done(null), done));
  report({ kind: 'figures', figures, leads: node.status().leaderId === options.id });
});
for await (const { leaderId } of node.leaders()) if (leaderId === options.id) report({ kind: 'leading' });
