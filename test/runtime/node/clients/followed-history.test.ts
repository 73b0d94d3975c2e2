/** Which history a client uses. */

import { describe, expect, it } from 'vitest';
import { FollowedHistory, OUTAGE_TICKS } from '../../../../runtime/node/clients/followed-history.ts';
import type { Greeting } from '../../../../runtime/node/clients/protocol.ts';
import type { History } from '../../../../runtime/node/cluster/history.ts';

function history(id: string, beganMs: number, ...ancestors: readonly string[]): History {
  const points = ancestors.map((ancestor) => ({ id: ancestor, term: 1, index: 1, atMs: 0 }));
  return {
    id,
    origin: ancestors.length > 0 ? 'restored' : 'founded',
    beganMs,
    founders: '',
    ancestors: points,
  };
}

function greeting(of: History | null, members = ['a:1', 'b:1', 'c:1']): Greeting {
  const timing = { electionTimeoutMs: 400, clockDrift: 0 };
  return {
    cluster: 'shop',
    role: 'leader',
    ...timing,
    history: of,
    members,
    size: members.length,
    hasAdmin: true,
  };
}

/** A client that has used these histories in turn, and has not heard from the last one for a while. */
function havingUsed(...used: readonly (History | null)[]): FollowedHistory {
  const client = new FollowedHistory();
  for (const each of used) {
    expect(client.consider(greeting(each), null)).toBeNull();
    for (let tick = 0; tick < OUTAGE_TICKS; tick += 1) client.tick([]);
  }
  return client;
}

const [old, recreated] = [history('old', 10), history('recreated', 40)];
const [first, second] = [history('first', 20, 'old'), history('second', 30, 'old')];

describe('a client', () => {
  it('does not leave a cluster for a restore drill during an election', () => {
    const client = havingUsed(old);
    client.tick(['leader']);
    client.tick(['leaderless']);

    expect(client.consider(greeting(first, ['d:1']), null)).toMatch(/only just had a leader/);
  });

  it('follows a restore even if a forgotten member responds', () => {
    const client = havingUsed(old);
    client.tick(['leaderless']);

    expect(client.consider(greeting(first, ['d:1']), null)).toBeNull();
  });

  it('follows a new cluster only once the old one is silent', () => {
    const client = havingUsed(old);
    client.tick(['leaderless']);

    expect(client.consider(greeting(recreated), null)).toMatch(/still responds/);
    expect(havingUsed(old).consider(greeting(recreated), null)).toBeNull();
  });

  it('does not take a founder with an empty disk for a new cluster', () => {
    expect(havingUsed(old).consider(greeting(recreated, ['a:1']), null)).toMatch(/has lost its data/);
    expect(havingUsed(old).consider(greeting(recreated, ['d:1']), null)).toBeNull();
  });

  it.each<[string, History[], History]>([
    ['a cluster that it has left', [old, recreated], old],
    ['an ancestor that it has never used', [first], old],
    ['an old site that has since been upgraded', [first], { ...history('late', 50, ''), origin: 'founded' }],
    ['an earlier restore of the same file', [second], first],
  ])('never goes back to %s', (_, used, offered) => {
    expect(havingUsed(...used).consider(greeting(offered), null)).toMatch(/never goes back/);
  });

  it('stays with a member that learns its id', () => {
    const client = havingUsed(null);
    client.tick(['leaderless']);

    expect(client.consider(greeting(old), greeting(null))).toBeNull();
  });
});
