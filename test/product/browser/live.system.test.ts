import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { InspectorServer } from '../../../tools/inspect/serve/inspector-server.ts';
import { putKey } from '../server/gateway-client.ts';
import { eventually } from './eventually.ts';
import { leavePage, sharedBrowser } from './opened-page.ts';
import { RARE_HEARTBEATS, ShownCluster } from './shown-cluster.ts';

let cluster: ShownCluster;

beforeAll(async () => {
  cluster = await ShownCluster.start(...RARE_HEARTBEATS);
});

afterAll(() => cluster.end());

/** The first view says whether the cluster is fine. */
describe('the view Health', () => {
  it('shows a member that does not answer, until it is back', async () => {
    const { page, errors } = await cluster.openFirstView();
    const headline = page.locator('.verdict h2');
    const returns = page.getByRole('cell', { name: 'n3 is back' });

    await eventually(() => headline.textContent()).toContain('The cluster is healthy');
    // If n3 has started after the others, they remember it as down.
    const returnsBefore = await returns.count();
    const stopped = Number(cluster.pidsOf('n3').at(-1));
    process.kill(stopped, 'SIGSTOP');
    await eventually(() => headline.textContent()).toContain('n3 has been down for');
    expect(await page.title()).toMatch(/^! /);
    expect(await page.locator('[data-member=n3] .now').textContent()).toContain('down');
    process.kill(stopped, 'SIGCONT');
    await eventually(() => headline.textContent()).toContain('The cluster is healthy');

    expect(await returns.count()).toBe(returnsBefore + 1);
    expect(errors).toEqual([]);
  });

  it('counts the writes of clients', async () => {
    const { page, errors } = await cluster.openFirstView();
    const writes = page.locator('.writes .big');

    // One put for each look. A flood would keep the inspector busy with its trace, and delay its polls.
    const afterPut = async () => {
      const { kind } = await putKey(cluster.endpoint, 'key', 'value');
      return `${kind}: ${await writes.textContent()}`;
    };

    await eventually(afterPut).toMatch(/^ok: [1-9]/);
    expect(errors).toEqual([]);
  });

  it('is one of three views, and keeps its sign when another is shown', async () => {
    const { page, errors } = await cluster.openFirstView();
    await page.locator('.verdict').waitFor();

    await page.keyboard.press('1');

    await eventually(() => page.getByRole('button', { name: /^Health [✓!]/ }).count()).toBe(1);
    await page.keyboard.press('3');
    await eventually(() => page.locator('.verdict h2').count()).toBe(1);
    expect(errors).toEqual([]);
  });
});

describe('the page of a running cluster', () => {
  it('shows its servers, each with its chart', async () => {
    const { page, errors } = await cluster.open();

    for (const id of ['n1', 'n2', 'n3']) {
      await page.click(`[data-server=${id}]`);
      await eventually(() => page.getByRole('heading', { name: `Chart of ${id}` }).count()).toBe(1);
    }

    expect(errors).toEqual([]);
  });

  it('shows a put as an entry, as committed, and as an answer to the client', async () => {
    const { page, errors } = await cluster.open();
    await page.locator('[data-log] :is(.older, .entry.committed)').first().waitFor();

    await putKey(cluster.endpoint, 'seen', 'today');

    const entry = page.locator('[data-log] .entry.committed', { hasText: 'seen' });
    await eventually(() => entry.count()).toBe(3);
    await eventually(() => page.locator('.client').textContent()).toContain('seen');
    expect(errors).toEqual([]);
  });

  it('names the members that it does not see, and does not offer to explain an unseen election', async () => {
    const { page, leader } = await cluster.open();
    const endpoint = cluster.endpointOf(leader);
    await leavePage(await sharedBrowser());
    // Only the leader is watched, so the run begins with its state.
    const server = await InspectorServer.start({
      port: 0,
      servers: [{ endpoint }],
      isAlwaysOn: false,
      stately: false,
    });
    onTestFinished(() => server.close());

    await page.goto(`${server.url}#view=now`);
    await page.locator('.why-section').waitFor();

    expect(await page.textContent('.why-section')).not.toContain('lead term');
    const others = ['n1', 'n2', 'n3'].filter((id) => id !== leader).join(' and ');
    await eventually(() => page.textContent('.why-section')).toContain(`no trace from ${others}.`);
    await page.locator('output[data-moment]:not([data-moment="0"])').waitFor();
    await page.keyboard.press('Home');
    await eventually(() => page.textContent('.why-section')).toContain('were not recorded');
  });

  it('says how to allow actions', async () => {
    const { page, leader } = await cluster.open();
    const actions = page.getByRole('group', { name: 'Actions' });

    await page.keyboard.press('x');

    await eventually(() => page.getByRole('alert').textContent()).toContain('without --allow-faults');
    expect(await actions.textContent()).toContain('start them and the inspector with --allow-faults');
    expect(await actions.getByRole('button', { name: 'Kill' }).isDisabled()).toBe(true);
    expect(await page.getAttribute('[data-role=leader]', 'data-server')).toBe(leader);
  });

  it('shows the new leader after the leader was killed', async () => {
    const { page, errors, leader } = await cluster.open();

    cluster.kill(leader);

    const others = page.locator(`[data-server][data-role=leader]:not([data-server=${leader}])`);
    await eventually(() => others.count()).toBe(1);
    expect(errors).toEqual([]);
  });
});
