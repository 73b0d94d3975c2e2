import { expect, it } from 'vitest';
import type { AdminStatus } from '../../../runtime/node/client-port/admin/admin-status.ts';
import { statusLines } from '../../../tools/command-line/admin/admin-tables.ts';

it('status does not call the secrets sound if the member that responds cannot check them', () => {
  const told = { member: 'n3', raftchartVersion: '', term: 1, leader: 'n3', storeBytes: 0 };
  const status = { ...told, members: [], problems: [] } as unknown as AdminStatus;

  expect(statusLines(status).at(-1)).toContain('n3 runs the previous release');
  expect(statusLines({ ...status, clusterVersion: { current: 7, supported: 7 } }).at(-1)).toBe(
    'No problems.',
  );
});

it('status shows no machine version if the member that responds does not tell any', () => {
  const members = [{ id: 'n1', role: 'leader', address: 'n1:2380', isConnected: true, lag: 0 }] as const;
  const told = { member: 'n1', raftchartVersion: '0.5.0', term: 1, leader: 'n1', storeBytes: 0 };

  const text = statusLines({ ...told, members, problems: [] }).join('\n');

  expect(text).toMatch(/^n1 .* 0 +-$/m);
  expect(text).not.toContain('Active machine version');
});
