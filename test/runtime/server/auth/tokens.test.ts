import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { TokenUses } from '../../../../runtime/server/api/etcd/auth/token-uses.ts';
import { DEFAULT_TOKEN_EXPIRY, Tokens } from '../../../../runtime/server/api/etcd/auth/tokens.ts';
import { byteString } from '../../../../runtime/store/byte-string.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const secret = Buffer.from('the secret of the cluster');
const ann = { name: byteString(Buffer.from('Änn.1')), since: 7 };
const FIVE_MINUTES = 300_000;

/** A server whose wall clock reads `at.ms`. */
function tokensAt(at: { ms: number }, isRenewedByUse = true): Tokens {
  return new Tokens({ ...DEFAULT_TOKEN_EXPIRY, isRenewedByUse }, () => at.ms);
}

describe('an auth token', () => {
  it('identifies its user on every server of the cluster, and after a restart', () => {
    const at = { ms: 1000 };

    const token = tokensAt(at).issue(ann, secret);

    expect(tokensAt(at).callerOf(token, secret)).toEqual(ann);
    expect(token).toMatch(/^[\w.-]+$/);
  });

  it('expires after five minutes without use', () => {
    const at = { ms: 1000 };
    const tokens = tokensAt(at);
    const token = tokens.issue(ann, secret);

    for (let uses = 0; uses < 3; uses++) {
      at.ms += FIVE_MINUTES - 1;
      expect(tokens.callerOf(token, secret)).toEqual(ann);
    }
    at.ms += FIVE_MINUTES;

    expect(tokens.callerOf(token, secret)).toBeUndefined();
    expect(tokensAt(at).callerOf(token, secret)).toBeUndefined();
  });

  it('with a fixed lifetime expires on time, however often it was used', () => {
    const at = { ms: 1000 };
    const tokens = tokensAt(at, false);
    const token = tokens.issue(ann, secret);

    at.ms += FIVE_MINUTES - 1;
    expect(tokens.callerOf(token, secret)).toEqual(ann);
    at.ms += 1;

    expect(tokens.callerOf(token, secret)).toBeUndefined();
  });

  it('is rejected if it was tampered with, or signed by another cluster', () => {
    const tokens = tokensAt({ ms: 1000 });
    const token = tokens.issue(ann, secret);
    const [name = '', since, time, signature = ''] = token.split('.');
    const root = Buffer.from('root').toString('base64url');
    const other = signature.startsWith('A') ? 'B' : 'A';

    for (const forged of [
      [root, since, time, signature],
      [name, 8, time, signature],
      [name, since, 2000, signature],
      [name, since, time, other + signature.slice(1)],
      [name, since, time],
      [],
    ])
      expect(tokens.callerOf(forged.join('.'), secret)).toBeUndefined();
    expect(tokens.callerOf(token, Buffer.from('another secret'))).toBeUndefined();
    expect(tokens.callerOf(token, secret)).toEqual(ann);
  });
});

it('a token that was verified is rejected when the key has changed, and none is valid without a key', () => {
  const tokens = tokensAt({ ms: 1000 });
  const [token, none] = [tokens.issue(ann, secret), new Uint8Array(0)];
  expect(tokens.callerOf(token, secret)).toEqual(ann);

  expect(tokens.callerOf(token, Buffer.from('the next key'))).toBeUndefined();
  expect(tokens.callerOf(tokens.issue(ann, none), none)).toBeUndefined();
});

describe('with a data directory', () => {
  function directory(): string {
    const dataDir = newDirectory();
    return dataDir;
  }

  function start(dataDir: string, at: { ms: number }) {
    const uses = new TokenUses(dataDir, FIVE_MINUTES, at.ms);
    const saves = vi.spyOn(uses, 'save');
    const tokens = new Tokens(DEFAULT_TOKEN_EXPIRY, () => at.ms, uses);
    return { tokens, saved: () => Promise.all(saves.mock.results.map(({ value }) => value)) };
  }

  it('a restart does not expire a token early, and extends it by at most a tenth of its TTL', async () => {
    const pause = fc.integer({ min: 1, max: 299 }).map((seconds) => 1000 * seconds);
    const property = fc.asyncProperty(fc.array(pause, { maxLength: 5 }), pause, async (pauses, downMs) => {
      const [dataDir, at] = [directory(), { ms: 1_000_000 }];
      const { tokens, saved } = start(dataDir, at);
      const token = tokens.issue(ann, secret);
      for (const ms of pauses) {
        at.ms += ms;
        tokens.callerOf(token, secret);
      }
      await saved();
      const lastUseMs = at.ms;

      at.ms += downMs;
      const [early, late] = [start(dataDir, at), start(dataDir, at)];

      at.ms = lastUseMs + FIVE_MINUTES + FIVE_MINUTES / 10;
      expect(late.tokens.callerOf(token, secret)).toBeUndefined();
      at.ms = lastUseMs + FIVE_MINUTES - 1;
      expect(early.tokens.callerOf(token, secret)).toEqual(ann);
      await early.saved();
    });
    await fc.assert(property, { numRuns: 30 });
  });

  it('the files of expired tokens are removed, and no file contains a token', async () => {
    const [dataDir, at] = [directory(), { ms: 1_000_000 }];
    const { tokens, saved } = start(dataDir, at);

    for (let logins = 0; logins < 3; logins++) {
      const token = tokens.issue(ann, secret);
      at.ms += FIVE_MINUTES / 2;
      tokens.callerOf(token, secret);
      at.ms += FIVE_MINUTES;
    }
    await saved();

    expect(readdirSync(join(dataDir, 'token-uses'))).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
  });
});
