/** Two inspectors with --allow-faults control the same servers. */

import { expect, it } from 'vitest';
import { CutLinks, type FaultRequest } from '../../../runtime/node/base/faults.ts';
import { LiveControls } from '../../../tools/inspect/controls/live-controls.ts';
import type { ControlledServer } from '../../../tools/inspect/controls/server-requests.ts';
import { isCut } from '../../../tools/inspect/protocol/cut-links.ts';
import type { Inspection, Partition } from '../../../tools/inspect/protocol/inspection.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { serve } from '../../runtime/server/api/served.ts';
import { startInspector } from './started-inspector.ts';
import { watchedNode } from './watched-server.ts';
import { WatchingPage } from './watching-page.ts';

const names = ['n1', 'n2', 'n3'];
const links = names.flatMap((from) => names.flatMap((to) => (from === to ? [] : [{ from, to }])));
/** As for a member that was added later. */
const ids = new Map([['n3', '765aae86292ea276']]);

async function startServer(name: string, reportsCuts = true) {
  const cuts = new CutLinks();
  const obey = async (given: FaultRequest) => {
    if (given.order === 'cut') cuts.replace(given.to, given.from);
  };
  const { url } = await serve({ faults: reportsCuts ? { obey, cuts: () => cuts.current } : { obey } });
  return { name, endpoint: url, ids, cuts, isUp: true };
}

function controllerOf(servers: readonly ControlledServer[]) {
  let drawn: Partition = { sides: [], cuts: [] };
  const controls = new LiveControls({
    servers: () => servers,
    processes: null,
    notify: (note) => {
      if (note.kind === 'partition') drawn = note;
    },
  });
  return { controls, drawn: () => links.filter(({ from, to }) => isCut(drawn, from, to)) };
}

it.each([1, 2, 3])('both draw the links that the servers cut, seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const servers = await Promise.all(names.map((name) => startServer(name)));
  const both = [controllerOf(servers), controllerOf(servers)];

  for (let round = 0; round < 12; round += 1) {
    const { from, to } = random.pick(links);
    const commands = [`cut ${from}->${to}`, `mend ${from}->${to}`, `partition ${from} | ${to}`, 'heal'];
    const { controls } = random.pick(both);
    // The response to this query is older than the command, and must not undo it.
    const query = controls.refreshCuts();
    await Promise.resolve();
    await Promise.all([controls.perform(random.pick(commands)), query]);
    for (const other of both) if (other.controls !== controls) await other.controls.refreshCuts();

    const cut = links.filter(({ from, to }) =>
      servers[names.indexOf(from)]?.cuts.current.to.includes(ids.get(to) ?? to),
    );
    expect(both.map(({ drawn }) => drawn())).toEqual([cut, cut]);
  }
});

it.each(['have restarted', 'do not report cuts'])('a cut stays drawn if its servers %s', async (reason) => {
  const servers = await Promise.all(names.map((name) => startServer(name, reason === 'have restarted')));
  const { controls, drawn } = controllerOf(servers);
  await controls.perform('cut n1->n2');

  for (const server of reason === 'have restarted' ? servers.slice(0, 2) : []) {
    server.cuts.replace([], []);
    server.isUp = false;
  }
  await controls.refreshCuts();

  expect(drawn()).toEqual([{ from: 'n1', to: 'n2' }]);
});

it('a cut that only one end reports is drawn with the name of the other', async () => {
  const servers = await Promise.all(names.map((name) => startServer(name)));
  const { controls, drawn } = controllerOf(servers.map((one) => ({ ...one, isUp: one.name !== 'n3' })));
  await controllerOf(servers).controls.perform('cut n1->n3');

  await controls.refreshCuts();

  expect(drawn()).toEqual([{ from: 'n1', to: 'n3' }]);
});

it('an inspector stops drawing its cut after another one has healed it', async () => {
  const nodes = await Promise.all(['n1', 'n2'].map((name) => watchedNode(0, null, name)));
  const servers = nodes.map(({ url }, at) => ({ name: `n${at + 1}`, endpoint: url }));
  const options = { servers, controls: { processes: null } };
  const [first, second] = [await startInspector(options), await startInspector(options)];
  const page = new WatchingPage(first.url);
  const isRestored = (message: Inspection) =>
    message.type === '@raftchart.note' &&
    message.note.kind === 'partition' &&
    !isCut(message.note, 'n1', 'n2');

  await fetch(`${first.url}/commands`, { method: 'POST', body: 'partition n1 | n2' });
  await fetch(`${second.url}/commands`, { method: 'POST', body: 'heal' });

  await page.until(isRestored);
  expect(await (await fetch(`${nodes[0]?.url}/faults`)).json()).toEqual({ to: [], from: [] });
});
