/** Many groups, with each host in a separate process. */

import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import type { GroupsReport } from '../../tools/bench/groups-messages.ts';
import { GROUPS_HOST } from '../../tools/build/built-program.ts';

class HostProcess {
  readonly #child: ChildProcess;

  constructor(options: object) {
    this.#child = fork(GROUPS_HOST, [JSON.stringify(options)]);
    onTestFinished(() => void this.#child.kill('SIGKILL'));
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child.kill(signal);
  }

  idle(forMs: number) {
    this.#child.send({ kind: 'idle', forMs });
    return this.next('idle');
  }

  next<Kind extends GroupsReport['kind']>(kind: Kind): Promise<Extract<GroupsReport, { kind: Kind }>> {
    return new Promise((resolve) => {
      const take = (report: GroupsReport) => {
        if (report.kind !== kind) return;
        this.#child.off('message', take);
        resolve(report as Extract<GroupsReport, { kind: Kind }>);
      };
      this.#child.on('message', take);
    });
  }
}

it('a host that pauses for 300 ms wakes none of its 1000 quiesced groups', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-pause-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true, maxRetries: 10 }));
  const first = await freePortRun(3);
  const names = ['h1', 'h2', 'h3'];
  const peers = Object.fromEntries(names.map((name, at) => [name, `127.0.0.1:${first + at}`]));
  const hosts = names.map((id) => new HostProcess({ id, peers, dataDir: join(directory, id), count: 1000 }));
  await Promise.all(hosts.map((host) => host.next('settled')));
  const restingIn = async () => {
    const reports = await Promise.all(hosts.map((host) => host.idle(200)));
    return reports.map(({ resting }) => resting);
  };
  while ((await restingIn()).some((count) => count < 1000));

  hosts[0]?.signal('SIGSTOP');
  await pause(300);
  hosts[0]?.signal('SIGCONT');

  for (let look = 1; look <= 4; look += 1) expect(await restingIn()).toEqual([1000, 1000, 1000]);
});
