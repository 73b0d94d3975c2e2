/** Clients in real processes, while they and the members are killed, paused and cut off. */

import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import {
  ClientHistory,
  type ClientReport,
} from '../../../../tools/verification/torture/connect/client-history.ts';
import { tortureClients } from '../../../../tools/verification/torture/connect/torture-clients.ts';
import { bundleProgram } from '../../../../tools/verification/torture/released-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { shortRun } from './run-options.ts';

/** A run starts about twenty processes, which load a bundle faster than hundreds of modules. */
function bundled(name: string): Promise<string> {
  const folder = newDirectory();
  return bundleProgram(
    folder,
    relative(folder, join(repository, 'tools/verification/torture/connect', name)),
  );
}

it('clients keep their guarantees through each kind of fault, and after a restore', async () => {
  const programs = { member: await bundled('member.ts'), client: await bundled('client.ts') };
  const maxPauseMs = { members: 4000, clients: 1000 };

  const result = await tortureClients({ ...shortRun(), clientCount: 3, from: null, programs, maxPauseMs });

  expect(result.violations).toEqual([]);
  expect(Object.keys(result.faults)).toHaveLength(10);
  expect(Math.min(result.locks, result.acknowledged, result.watchEvents)).toBeGreaterThan(0);
});

describe('the history of clients', () => {
  const held = (token: number, fromMs: number, untilMs: number, mode = 'exclusive') =>
    ({ kind: 'held', name: 'job', token, mode, fromMs, untilMs }) as ClientReport;
  const watched = (value: number): ClientReport => ({ kind: 'watched', client: 'a', key: 'count', value });
  const acknowledged = (command: string, position = 1, value = 'x'): ClientReport => ({
    kind: 'acknowledged',
    command,
    receipt: { position, value },
  });
  const ledger = (count: number) => new Map([['a/1', { count, position: 1, value: 'x' }]]);

  function violationsIn(reports: readonly ClientReport[], entries = ledger(1)): string[] {
    const violations: string[] = [];
    const history = new ClientHistory((message) => violations.push(message));
    for (const report of reports) history.add(report);
    history.checkLocks();
    history.checkCommands(entries);
    return violations;
  }

  it('allows shared holders to overlap', () => {
    const reports = [held(1, 1, 2), held(2, 4, 6, 'shared'), held(3, 3, 5, 'shared'), held(4, 7, 8)];

    expect(violationsIn([...reports, watched(1), watched(3), acknowledged('a/1')])).toEqual([]);
  });

  it.each<readonly [string, ClientReport[]]>([
    ['two holders at once', [held(1, 1, 2), held(2, 3, 4), held(1, 1, 5)]],
    ['two holders at once', [held(1, 1, 9, 'shared'), held(2, 2, 3, 'shared'), held(3, 4, 5)]],
    ['the token 1 after the token 2', [held(2, 1, 2), held(1, 3, 4)]],
    ['had the token 1', [held(1, 1, 2), held(1, 3, 4)]],
    ['went from 2 to 1', [watched(2), watched(1)]],
    ['is lost', [acknowledged('a/2')]],
    ['returned 2', [acknowledged('a/1', 2)]],
    ['returned "y", but has stored "x"', [acknowledged('a/1', 1, 'y')]],
    ['refused, but applied', [{ kind: 'refused', command: 'a/1' }]],
  ])('reports "%s"', (words, reports) => {
    expect(violationsIn(reports)).toEqual([expect.stringContaining(words)]);
  });

  it('reports the third run of a stalling command', () => {
    const violations: string[] = [];
    const history = new ClientHistory((message) => violations.push(message));

    for (const command of ['a/1', 'a/2', 'a/1', 'a/2', 'a/1']) history.addStall(command);

    expect(violations).toEqual(['The stalling command a/1 ran 3 times.']);
  });

  it('forgives a restore only the commands that followed the backup, and no old token', () => {
    const violations: string[] = [];
    const history = new ClientHistory((message) => violations.push(message));
    for (const report of [acknowledged('a/1'), acknowledged('a/2', 2)]) history.add(report);
    history.add({ kind: 'watched', client: 'a', key: 'updates', value: 5 });
    const rollBack = history.beginBackup();
    history.add(acknowledged('a/3', 3));
    history.addLeaderToken(9);

    history.leaveCluster();
    rollBack({ commands: 1, updates: 4 });
    history.addLeaderToken(9);
    history.checkCommands(ledger(1));

    expect(violations).toEqual([
      'The backup has 4 updates, but a client had seen more before it began.',
      'A restored leader got the token 9, and an old one 9.',
      'The command a/2 was acknowledged, but is lost.',
    ]);
  });

  it('reports a command that was applied twice', () => {
    expect(violationsIn([], ledger(2))).toEqual(['The command a/1 was applied 2 times.']);
  });
});
