import { beforeEach, describe, expect, it } from 'vitest';
import { type Served, serve } from '../../runtime/server/api/served.ts';
import { requireProgram } from '../../setup/programs.ts';
import { etcdctl, startEtcdctl } from '../server/etcd-process.ts';

let served: Served;
beforeEach(async (context) => {
  requireProgram(context, 'etcdctl');
  served = await serve();
});

describe('etcdctl', () => {
  const started = (...words: string[]) => startEtcdctl(served.url, ...words);
  const run = (...words: string[]) => etcdctl(served.url, ...words);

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
    for (const first of [holder, leader]) await first.until(() => first.stdout.includes('\n'));

    const nextHolder = started('lock', 'job', 'echo', 'locked');
    const nextLeader = started('elect', 'boss', 'two');
    while ((await run('get', '', '--prefix', '--keys-only')).split('\n\n').length <= 4)
      await new Promise(setImmediate);
    expect([nextHolder.stdout, nextLeader.stdout]).toEqual(['', '']);
    for (const { child } of [holder, leader]) child.kill('SIGINT');

    for (const next of [nextHolder, nextLeader]) await next.until(() => next.stdout.includes('\n'));
    expect(nextHolder.stdout).toBe('locked\n');
    expect(nextLeader.stdout).toMatch(/^boss\/\w+\ntwo\n$/);
  });
});
