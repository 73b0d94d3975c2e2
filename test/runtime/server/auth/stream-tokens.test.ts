import { expect, it, vi } from 'vitest';
import { TokenUses } from '../../../../runtime/server/api/etcd/auth/token-uses.ts';
import { Tokens } from '../../../../runtime/server/api/etcd/auth/tokens.ts';
import { ROOT } from '../../../../runtime/store/auth/auth-state.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { openWatch } from '../api/watch-client.ts';
import { by, serveUsers } from './served-users.ts';

it('is recorded while the stream is open', async () => {
  const keep = vi.spyOn(Tokens.prototype, 'keepForRestart');
  const { url, tokens } = await serveUsers({ electionTimeoutMs: 10 });

  await openWatch(url, [{ key: 'a' }], by(tokens.ann).headers).next();

  expect(await eventually('the token is noted', () => keep.mock.lastCall)).toEqual([tokens.ann]);
});

it('expires as usual, and is valid again after the restart', async () => {
  const directory = newDirectory();
  const [life, secret] = [{ lifeMs: 10_000, isRenewedByUse: true }, Buffer.from('key')];
  let nowMs = 1_000_000;
  const uses = new TokenUses(directory, life.lifeMs, nowMs);
  const tokens = new Tokens(life, () => nowMs, uses);
  const watching = tokens.issue({ name: ROOT, since: 2 }, secret);
  const idle = tokens.issue({ name: ROOT, since: 3 }, secret);
  for (const token of [watching, idle]) tokens.callerOf(token, secret);

  nowMs += 3 * life.lifeMs;
  tokens.keepForRestart(watching);
  await uses.save('after the earlier ones', nowMs);

  expect(tokens.callerOf(watching, secret)).toBeUndefined();
  const restarted = new Tokens(life, () => nowMs, new TokenUses(directory, life.lifeMs, nowMs));
  expect([watching, idle].map((token) => restarted.callerOf(token, secret)?.since)).toEqual([2, undefined]);
});
