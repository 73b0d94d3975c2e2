import { expect, it } from 'vitest';
import { gatherSettings } from '../../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../../runtime/server/command-line/settings/serve-settings.ts';

const settingsFrom = (flags: Record<string, string>) => serveSettings(gatherSettings(flags, {}));

it.each([
  [{}, { lifeMs: 300_000, isRenewedByUse: true }],
  [
    { 'auth-token': 'simple', 'auth-token-ttl': '60' },
    { lifeMs: 60_000, isRenewedByUse: true },
  ],
  [
    { 'auth-token': 'jwt,pub-key=a.pem,priv-key=b.pem,sign-method=RS256,ttl=10m' },
    { lifeMs: 600_000, isRenewedByUse: false },
  ],
  [{ 'auth-token': 'jwt,pub-key=a.pem' }, { lifeMs: 300_000, isRenewedByUse: false }],
])('the token TTL follows from etcd’s flags %j', (flags, tokenLife) => {
  expect(settingsFrom(flags).tokenLife).toEqual(tokenLife);
});

it.each([
  ['jvt', '"jvt" is neither simple nor jwt.'],
  ['jwt,ttl=long', '"long" is not a duration like 5m.'],
])('--auth-token %s is rejected', (text, reason) => {
  expect(() => settingsFrom({ 'auth-token': text })).toThrow(`Cannot use --auth-token: ${reason}`);
});
