/** Two inspectors with --allow-faults control the same servers. */

import { expect, it } from 'vitest';
import { NoLeaderError } from '../../../runtime/base/errors.ts';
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
  const server = { name, endpoint: '', ids, cuts: new CutLinks(), refuses: false };
  const obey = async (given: FaultRequest) => {
    if (server.refuses) throw new NoLeaderError('No leader.');
    if (given.order === 'cut') server.cuts.replace(given.to, given.from);
  };
  const { url } = await serve({ faults: reportsCuts ? { obey, cuts: () => server.cuts.current } : { obey } });
  return Object.assign(server, { endpoint: url });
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
      servers[names.indexOf(from)]?.cuts.current?.to.includes(ids.get(to) ?? to),
    );
    expect(both.map(({ drawn }) => drawn())).toEqual([cut, cut]);
  }
});

it.each([true, false])(
  'a cut outlasts a restart of both ends, which report cuts: %s',
  async (reportsCuts) => {
    const servers = await Promise.all(names.map((name) => startServer(name, reportsCuts)));
    const { controls, drawn } = controllerOf(servers);
    await controls.perform('cut n1->n2');

    for (const server of servers.slice(0, 2)) Object.assign(server, { cuts: new CutLinks(), refuses: true });
    await controls.refreshCuts();
    for (const server of servers) server.refuses = false;
    await controls.refreshCuts();

    expect(drawn()).toEqual([{ from: 'n1', to: 'n2' }]);
    expect(servers[0]?.cuts.current).toEqual({ to: ['n2'], from: [] });
  },
);

it('a cut that only one end has accepted is drawn, by both inspectors', async () => {
  const servers = await Promise.all(names.map((name) => startServer(name)));
  const [first, second] = [controllerOf(servers), controllerOf(servers)];
  Object.assign(servers[2] ?? {}, { refuses: true });

  await expect(first.controls.perform('cut n1->n3')).rejects.toThrow('n3');
  await second.controls.refreshCuts();

  expect([first.drawn(), second.drawn()]).toEqual(Array(2).fill([{ from: 'n1', to: 'n3' }]));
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
