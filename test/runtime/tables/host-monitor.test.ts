/** What one host knows of the others. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { bytesOfText } from '../../../runtime/calls/store-keys.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { HostReport } from '../../../runtime/tables/planner/cluster-view.ts';
import { HostMonitor } from '../../../runtime/tables/planner/host-monitor.ts';

const report: HostReport = {
  usedBytes: 7,
  isFull: false,
  quotaBytes: null,
  replicas: [],
  groups: [],
  shared: { lastLogIndex: 0, voters: [], oldVoters: [] },
  problems: {},
};
const response = bytesOfText(JSON.stringify(report));

function monitorThatCalls(call: (host: string) => Promise<Uint8Array>): HostMonitor {
  const links = { calls: { handle: () => {}, call }, isReachable: () => true };
  const host = { id: 'own', clock: new VirtualClock(), links };
  return new HostMonitor(host as unknown as RaftHost, () => report);
}

it('keeps the reports of a poll while that waits for a slow host', async () => {
  let respond = () => {};
  const slow = new Promise<Uint8Array>((resolve) => {
    respond = () => resolve(response);
  });
  const monitor = monitorThatCalls(async (host) => (host === 'slow' ? await slow : response));
  const reporting = () => [...monitor.observe(['fast', 'slow']).reports.keys()];

  const poll = monitor.poll(['fast', 'slow']);
  await nextTurn();
  monitor.forgetReports();
  respond();
  await poll;

  expect(reporting()).toEqual(['fast', 'slow']);
  monitor.forgetReports();
  expect(reporting()).toEqual([]);
});

it('counts a connected host as silent only after two failed requests', async () => {
  const asked: string[] = [];
  const monitor = monitorThatCalls(async (host) => {
    const isFirst = !asked.includes(host);
    asked.push(host);
    if (host === 'hung' || (host === 'reconnected' && isFirst)) throw new Error('No response.');
    return response;
  });
  const hosts = ['steady', 'reconnected', 'hung'];

  await monitor.pollWithRetry(hosts);

  expect([...monitor.observe(hosts).silentMs.keys()]).toEqual(['hung']);
  expect(asked).toEqual([...hosts, 'reconnected', 'hung']);
});
