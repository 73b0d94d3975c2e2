/** What one host knows of the others. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { bytesOfText } from '../../../runtime/member/store-keys.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { HostReport } from '../../../runtime/tables/planner/cluster-view.ts';
import { HostMonitor } from '../../../runtime/tables/planner/host-monitor.ts';

const report: HostReport = { usedBytes: 7, quotaBytes: null, replicas: [], groups: [] };

it('keeps the reports of a poll while that waits for a slow host', async () => {
  const response = bytesOfText(JSON.stringify(report));
  let respond = () => {};
  const slow = new Promise<Uint8Array>((resolve) => {
    respond = () => resolve(response);
  });
  const calls = { handle: () => {}, call: async (host: string) => (host === 'slow' ? await slow : response) };
  const host = { id: 'own', clock: new VirtualClock(), links: { calls, isReachable: () => true } };
  const monitor = new HostMonitor(host as unknown as RaftHost, () => report);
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
