/** Each startup failure comes with advice on what to do. */

import { describe, expect, it } from 'vitest';
import { ForeignStorageError, StorageFailedError } from '../../../runtime/raft/storage/storage-errors.ts';
import { TransportFailedError } from '../../../runtime/raft/transport/transport.ts';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { clientPortError, startFailure } from '../../../runtime/server/command-line/serve/start-failure.ts';
import type { ServeSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';

const endpoint = { host: '127.0.0.1', port: 80 };
const settings: ServeSettings = {
  name: 'n1',
  dataDir: '/data/n1',
  listenClients: [endpoint],
  listenLibrary: [],
  hasPeerFlags: true,
  libraryPort: null,
  advertisedUrls: null,
  clientTls: null,
  peerTls: null,
  trustsPeerNetwork: true,
  listenPeers: endpoint,
  cluster: new Map([
    ['n2', endpoint],
    ['n1', endpoint],
  ]),
  ownAddress: endpoint,
  isExisting: false,
  forcesNewCluster: false,
  token: 'x',
  electionTimeoutMs: 1000,
  priorities: {},
  heartbeatIntervalMs: 100,
  leaseReads: null,
  maxRequestBytes: 1000,
  maxConcurrentStreams: 1000,
  maxTxnOps: 128,
  maxLearners: 1,
  watchProgressMs: 1000,
  corsOrigins: ['*'],
  tokenLife: { lifeMs: 1, isRenewedByUse: true },
  trustsCommonNames: false,
  compactionLimits: { maxEntries: 1, maxBytes: 1, keptEntries: 0 },
  listenMetrics: [],
  keepAlive: { intervalMs: 1, timeoutMs: 1 },
  quotaBytes: null,
  autoCompaction: null,
  notes: [],
  logLevel: 'info',
  tracePath: null,
  isWatchable: false,
  allowsFaults: false,
  savesEtcdSnapshots: false,
};

/** An operating system error. */
const failure = (code: string) => Object.assign(new Error(`${code}: reason`), { code });
const textOf = (thrown: unknown) => (thrown instanceof CommandLineError ? thrown.message : '');

describe('a port that cannot be opened', () => {
  it.each([
    ['EADDRINUSE', 'another process listens there. Stop that process, or change'],
    ['EACCES', 'this user may not listen there. Use an unprivileged port (1024 or higher): change'],
    ['EADDRNOTAVAIL', 'this machine has no such address. Use an address of this machine, or 0.0.0.0'],
    ['ENOTFOUND', 'the host name cannot be resolved. Correct the name, or use an address of this'],
    ['EMFILE', 'EMFILE: reason. Correct that, or change'],
  ])('because of %s comes with advice', (code, nextStep) => {
    const peers = new TransportFailedError('No port.', { cause: failure(code) });

    const texts = [textOf(clientPortError(endpoint, failure(code))), textOf(startFailure(peers, settings))];

    for (const text of texts) expect(text).toContain(nextStep);
    for (const text of texts) expect(text.includes('Stop that process')).toBe(code === 'EADDRINUSE');
    expect(texts[0]).toMatch(/ change --listen-client-urls\.$/);
    expect(texts[1]).toMatch(
      / change --listen-peer-urls, and the --initial-cluster entry for n1 on every server\.$/,
    );
  });
});

describe('a data directory that cannot be used', () => {
  it.each([
    ['EACCES', 'Grant this user write access, or change --data-dir.'],
    ['EPERM', 'Grant this user write access, or change --data-dir.'],
    ['EROFS', 'Mount the file system read-write, or change --data-dir.'],
    ['EIO', 'The disk is failing: check the system log. Do not start this server with an empty directory'],
    ['EBUSY', 'Correct that, then start again.'],
  ])('because of %s comes with advice', (code, nextStep) => {
    const failed = new StorageFailedError('No directory.', { cause: failure(code) });

    const text = textOf(startFailure(failed, settings));

    expect(text).toContain(`Cannot use the data directory /data/n1: ${code}: reason. ${nextStep}`);
    expect(text.includes('Grant this user write')).toBe(code === 'EACCES' || code === 'EPERM');
  });

  it('because it is full is reported with the storage’s message', () => {
    const full = new StorageFailedError('The disk is full.', { cause: failure('ENOSPC') });

    expect(startFailure(full, settings)).toBe(full);
  });

  it('because it belongs to another cluster names both clusters, and the flag to change', () => {
    const foreign = new ForeignStorageError({
      path: '/data/n1',
      expected: 'server n1 of cluster x',
      actual: 'server n1 of cluster y',
    });

    const text = textOf(startFailure(foreign, settings));

    expect(text).toContain('for server n1 of cluster x: it belongs to server n1 of cluster y.');
    expect(text).toContain('Use a --data-dir other than /data/n1, or start the program');
  });
});
