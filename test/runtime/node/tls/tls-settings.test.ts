/** The TLS flags, and the URLs that they require. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { gatherSettings } from '../../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../../runtime/server/command-line/settings/serve-settings.ts';
import { openPortsWarning } from '../../../../runtime/server/command-line/settings/tls-settings.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const settingsFrom = (flags: Readonly<Record<string, string>>) => serveSettings(gatherSettings(flags, {}));

const client = { 'listen-client-urls': 'https://127.0.0.1:2379' };
const peer = { 'listen-peer-urls': 'https://127.0.0.1:2380' };
const pair = { 'cert-file': 'a.crt', 'key-file': 'a.key' };

describe('--peer-secret-file', () => {
  const secrets = ['the next secret of the peers', 'the old secret of the peers'];
  function withFile(text = secrets.join('\r\n')) {
    const path = join(newDirectory(), 'secret');
    writeFileSync(path, text);
    return { 'peer-secret-file': path };
  }

  it('has a secret on each line, and admits peers without TLS only with --peer-trust-network', () => {
    const flags = { ...peer, ...withFile() };

    expect(settingsFrom(flags)).toMatchObject({ peerTls: { secret: secrets }, trustsPeerNetwork: false });
    expect(settingsFrom({ ...flags, 'peer-trust-network': 'yes' }).trustsPeerNetwork).toBe(true);
  });

  it('leaves the peer port in the warning about plaintext, with --peer-trust-network', () => {
    const flags = { 'listen-peer-urls': 'https://10.0.0.1:2380', ...withFile() };

    expect(openPortsWarning(settingsFrom(flags))).toBeNull();
    expect(openPortsWarning(settingsFrom({ ...flags, 'peer-trust-network': 'yes' }))).toMatch(
      /reach https:..10.0.0.1:2380 without TLS.*Remove --peer-trust-network/,
    );
  });

  it('is refused with an http:// URL, with certificates, and with a short secret', () => {
    expect(() => settingsFrom(withFile())).toThrow('Write https:// in all peer URLs');
    expect(() => settingsFrom({ ...peer, ...withFile(), 'peer-auto-tls': 'yes' })).toThrow('Remove one');
    expect(() => settingsFrom({ ...peer, ...withFile('short') })).toThrow('fewer than 16 characters');
  });
});

describe('the TLS settings', () => {
  it('match etcd’s, including its environment variables', () => {
    const variables = {
      ETCD_LISTEN_CLIENT_URLS: 'https://127.0.0.1:2379',
      ETCD_CERT_FILE: 'a.crt',
      ETCD_KEY_FILE: 'a.key',
      ETCD_TRUSTED_CA_FILE: 'ca.crt',
      ETCD_CLIENT_CERT_AUTH: 'true',
    };

    const { clientTls, peerTls } = serveSettings(gatherSettings({}, variables));

    expect(clientTls).toEqual({ certFile: 'a.crt', keyFile: 'a.key', trustedCaFile: 'ca.crt' });
    expect(peerTls).toBeNull();
  });

  it.each<[Readonly<Record<string, string>>, string]>([
    [
      client,
      'Cannot listen on https://127.0.0.1:2379: https:// needs a certificate. Give its files with --cert-file',
    ],
    [peer, 'Give its files with --peer-cert-file and --peer-key-file'],
    [peer, 'with --peer-secret-file'],
    [pair, 'Cannot use --cert-file: no URL in --listen-client-urls begins with https://'],
    [
      { 'peer-auto-tls': 'yes' },
      'Cannot use --peer-auto-tls: no URL in --listen-peer-urls begins with https',
    ],
    [{ ...client, 'cert-file': 'a.crt' }, 'belong together. Add --key-file.'],
    [{ ...client, ...pair, 'client-cert-auth': 'yes' }, 'but none is configured. Give the CA certificate'],
    [{ ...client, 'auto-tls': 'yes', 'trusted-ca-file': 'ca.crt' }, 'has no CA'],
    [
      { ...peer, 'peer-auto-tls': 'yes', name: 'n1', 'initial-cluster': 'n1=https://a:1,n2=http://b:1' },
      'because n2 is at http://b:1: all servers of a cluster use TLS, or none does',
    ],
  ])('%j are rejected with advice', (flags, words) => {
    expect(() => settingsFrom(flags)).toThrow(words);
  });
});

describe('the warning about plaintext ports', () => {
  it.each([
    [{}, null],
    [{ 'listen-client-urls': 'http://localhost:2379,http://[::1]:2379' }, null],
    [{ 'listen-client-urls': 'https://0.0.0.0:2379', 'auto-tls': 'yes' }, null],
    [
      { 'listen-client-urls': 'http://0.0.0.0:2379' },
      'Other machines may reach http://0.0.0.0:2379 without TLS',
    ],
    [
      { 'listen-peer-urls': 'http://10.0.0.1:2380' },
      'Other machines may reach http://10.0.0.1:2380 without TLS',
    ],
  ])('for %j is %j', (flags, words) => {
    const warning = openPortsWarning(settingsFrom(flags));

    expect(warning).toEqual(words === null ? null : expect.stringContaining(words));
  });
});
