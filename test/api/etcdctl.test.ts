/** etcdctl coordinates processes with leases, locks and elections. */
import { type ChildProcess, spawn } from 'node:child_process';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { requireProgram } from '../programs.ts';
import { eventually } from '../server/eventually.ts';
import { runEtcdctl } from '../server/key-value-clients.ts';
import { type Served, serve } from './served.ts';

let served: Served;
beforeEach(async (context) => {
  requireProgram(context, 'etcdctl');
  served = await serve();
});

describe('etcdctl', () => {
  /** Starts a command that is killed when the test ends. */
  const started = (...words: string[]) => {
    const environment = { env: { ...process.env, ETCDCTL_API: '3' } };
    const child: ChildProcess = spawn(
      '/usr/bin/env',
      ['etcdctl', `--endpoints=${served.url}`, ...words],
      environment,
    );
    // On SIGTERM, etcdctl would first contact the server, which may already have stopped.
    onTestFinished(() => void child.kill('SIGKILL'));
    const output = { text: '', child };
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      output.text += text;
    });
    return output;
  };
  const run = (...words: string[]) => runEtcdctl(served.url, words);

  it('grants, renews and revokes leases', async () => {
    const [, id = ''] = /^lease (\w+) granted with TTL\(60s\)/.exec(await run('lease', 'grant', '60')) ?? [];
    await run('put', 'key', 'value', `--lease=${id}`);

    expect(await run('lease', 'keep-alive', '--once', id)).toBe(`lease ${id} keepalived with TTL(60)\n`);
    expect(await run('lease', 'timetolive', id, '--keys')).toContain('attached keys([key])');
    expect(await run('lease', 'revoke', id)).toBe(`lease ${id} revoked\n`);
    expect(await run('get', 'key')).toBe('');
  });

  it('waits for a lock, and for its turn to lead', async () => {
    const holder = started('lock', 'job');
    const leader = started('elect', 'boss', 'one');
    await eventually('both have printed their keys', () =>
      [holder, leader].every(({ text }) => text.includes('\n')),
    );

    const nextHolder = started('lock', 'job', 'echo', 'locked');
    const nextLeader = started('elect', 'boss', 'two');
    while ((await run('get', '', '--prefix', '--keys-only')).split('\n\n').length <= 4)
      await new Promise(setImmediate);
    expect([nextHolder.text, nextLeader.text]).toEqual(['', '']);
    for (const { child } of [holder, leader]) child.kill('SIGINT');

    await eventually('both have their turn', () =>
      [nextHolder, nextLeader].every(({ text }) => text.includes('\n')),
    );
    expect(nextHolder.text).toBe('locked\n');
    expect(nextLeader.text).toMatch(/^boss\/\w+\ntwo\n$/);
  });
});
