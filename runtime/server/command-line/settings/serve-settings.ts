/** The settings of `raftchart serve`, parsed and checked for contradictions. */

import { type Endpoint, isThisMachine, sameEndpoint, urlOf } from '../../../node/transport/endpoint.ts';
import { MAX_ENTRY_BYTES } from '../../../raft/requests/request-limits.ts';
import { MAX_RAISED_OPERATIONS } from '../../../store/request-checks.ts';
import type { AutoCompaction } from '../../api/etcd/background/auto-compactor.ts';
import { CommandLineError } from '../command-errors.ts';
import type { GatheredSettings } from './gathered-settings.ts';
import { msOfDuration } from './go-duration.ts';
import { libraryPortOf } from './library-port.ts';
import { addressesOf, isEveryAddress, type ServerAddresses } from './server-addresses.ts';
import { type ParsedSettings, type Setting, settingNames, settingTable } from './setting-table.ts';
import { readSetting } from './setting-type.ts';
import { InvalidValueError, type SettingNote } from './setting-value.ts';
import { timersFrom } from './timer-settings.ts';
import { notesOnTls, tlsSettings } from './tls-settings.ts';

/** As in etcd. */
const MIN_WATCH_PROGRESS_MS = 100;

export type ServeSettings = ReturnType<typeof serveSettings>;

/**
 * Throws CommandLineError, whose message names the setting as the user wrote it and says how to correct
 * it.
 */
export function serveSettings(gathered: GatheredSettings) {
  const parsed = parsedSettings(gathered);
  const addresses = addressesOf(gathered, parsed);
  if (parsed['allow-faults']) requireLoopbackClients(addresses.listenClients);
  const tls = tlsSettings(gathered, parsed, addresses);
  return {
    ...addresses,
    ...tls,
    libraryPort: libraryPortOf(parsed, tls.clientTls),
    ...timersFrom(parsed['election-timeout'], parsed['heartbeat-interval']),
    ...othersOf(gathered, parsed),
    /** Messages to log at startup. */
    notes: [
      ...gathered.notes,
      ...notesOnOwnAddress(addresses.ownAddress),
      ...notesOnPeerUrls(parsed, addresses),
      ...noteOnCap(parsed, 'max-request-bytes', MAX_ENTRY_BYTES),
      ...noteOnCap(parsed, 'max-txn-ops', MAX_RAISED_OPERATIONS),
      ...notesOnTls(gathered, parsed, (tls.clientTls ?? tls.peerTls) !== null),
    ],
  };
}

function parsedSettings(gathered: GatheredSettings): ParsedSettings {
  const values = settingNames.map((setting) => {
    const { type, initial }: Setting = settingTable[setting];
    const { text = initial, source = `--${setting}` } = gathered.get(setting) ?? {};
    return [setting, text === undefined ? undefined : readSetting(type, text, source)];
  });
  return Object.fromEntries(values) as ParsedSettings;
}

/** Fault injection requires loopback ports, because any client could stop the cluster. */
function requireLoopbackClients(clients: readonly Endpoint[]): void {
  const open = clients.find(({ host }) => !isThisMachine(host));
  if (open === undefined) return;
  throw new CommandLineError(
    `Cannot allow faults at ${urlOf(open)}: other machines may reach it, and could stop the cluster. ` +
      'Listen on http://127.0.0.1:port with --listen-client-urls, or omit --allow-faults.',
  );
}

/**
 * Warns if the peer address is a wildcard such as 0.0.0.0. That is not an error, because a single-server
 * cluster works with it.
 */
function notesOnOwnAddress(ownAddress: Endpoint): readonly SettingNote[] {
  if (!isEveryAddress(ownAddress.host)) return [];
  const text =
    `Other servers cannot connect to ${urlOf(ownAddress)}. Write an address of this machine in ` +
    '--initial-advertise-peer-urls and --initial-cluster.';
  return [{ level: 'warn', text }];
}

function notesOnPeerUrls(parsed: ParsedSettings, addresses: ServerAddresses): readonly SettingNote[] {
  const notesOn = (flag: 'listen-peer-urls' | 'initial-advertise-peer-urls', used: Endpoint) => {
    const urls = parsed[flag] ?? [];
    const unused = urls.length === 1 ? [] : urls.filter((url) => !sameEndpoint(url, used));
    const reason = `raftchart uses one address for peers, ${urlOf(used)}`;
    return unused.map((url) => `${urlOf(url)} in --${flag} has no effect: ${reason}.`);
  };
  return [
    ...notesOn('listen-peer-urls', addresses.listenPeers),
    ...notesOn('initial-advertise-peer-urls', addresses.ownAddress),
  ].map((text) => ({ level: 'warn', text }));
}

function noteOnCap(parsed: ParsedSettings, flag: 'max-request-bytes' | 'max-txn-ops', max: number) {
  const text = `--${flag} is ${parsed[flag]}, but raftchart supports at most ${max}, and uses that.`;
  return parsed[flag] > max ? [{ level: 'warn', text } as const] : [];
}

function othersOf(gathered: GatheredSettings, parsed: ParsedSettings) {
  const { name, priorities, 'auto-compaction-mode': mode } = parsed;
  const retention = parsed['auto-compaction-retention'] || '0';
  const { source = '--auto-compaction-retention' } = gathered.get('auto-compaction-retention') ?? {};
  return {
    name,
    dataDir: parsed['data-dir'] ?? `${name}.raftchart`,
    /** The data directory of each source, in order of precedence. Absent if no source names one. */
    ...(gathered.get('data-dir') && { namedDataDirs: gathered.all('data-dir') }),
    /** The client URLs to publish. If null, the addresses on which the server listens are published. */
    advertisedUrls: parsed['advertise-client-urls']?.map(urlOf) ?? null,
    /** True if this server was added to an existing cluster. */
    isExisting: parsed['initial-cluster-state'] === 'existing',
    /** True if this server becomes the only member of its cluster. */
    forcesNewCluster: parsed['force-new-cluster'],
    /** The token for a new cluster. A member of an existing one uses that of its `Membership`. */
    token: parsed['initial-cluster-token'],
    priorities: priorities ?? {},
    leaseReads: parsed['read-mode'] === 'lease' ? { clockDrift: parsed['clock-drift'] / 100 } : null,
    maxRequestBytes: Math.min(parsed['max-request-bytes'], MAX_ENTRY_BYTES),
    maxConcurrentStreams: parsed['max-concurrent-streams'],
    maxTxnOps: Math.min(parsed['max-txn-ops'], MAX_RAISED_OPERATIONS),
    keepAlive: {
      intervalMs: parsed['grpc-keepalive-interval'],
      timeoutMs: parsed['grpc-keepalive-timeout'],
    },
    watchProgressMs: Math.max(MIN_WATCH_PROGRESS_MS, parsed['watch-progress-notify-interval']),
    maxLearners: parsed['max-learners'],
    tokenLife: parsed['auth-token'] ?? { lifeMs: 1000 * parsed['auth-token-ttl'], isRenewedByUse: true },
    /** Whether a client certificate's common name identifies a user. */
    trustsCommonNames: parsed['client-cert-auth'],
    corsOrigins: parsed.cors ?? [],
    compactionLimits: {
      maxEntries: parsed['snapshot-count'],
      maxBytes: parsed['snapshot-log-bytes'],
      keptEntries: parsed['snapshot-catchup-entries'],
    },
    savesEtcdSnapshots: parsed['snapshot-format'] === 'etcd',
    /** The store's size limit, or null if it is limited only by memory. */
    quotaBytes: parsed['quota-backend-bytes'],
    /** Null if the history is compacted only on request. */
    autoCompaction: readSetting(retentionIn(mode), retention, source),
    logLevel: parsed['log-level'],
    /** Null: no trace is written. */
    tracePath: parsed.trace ?? null,
    isWatchable: parsed.watchable,
    allowsFaults: parsed['allow-faults'],
  };
}

/** The type of --auto-compaction-retention. Null means that the history is not compacted automatically. */
const retentionIn = (mode: string) => ({
  read(text: string): AutoCompaction | null {
    const number = /^\d{1,15}$/.test(text) ? Number(text) : undefined;
    if (mode === 'revision') {
      if (number !== undefined) return number === 0 ? null : { mode, retainedRevisions: number };
      throw new InvalidValueError(
        `"${text}" is not a number of revisions. Write it like 10000, or choose --auto-compaction-mode ` +
          'periodic',
      );
    }
    const retentionMs = number === undefined ? msOfDuration(text) : number * 3_600_000;
    if (retentionMs !== undefined) return retentionMs === 0 ? null : { mode: 'periodic', retentionMs };
    throw new InvalidValueError(`"${text}" is not a duration. Use a value like 30m, 1h30m or 12 (hours)`);
  },
});
