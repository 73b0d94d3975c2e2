/**
 * The settings of `raftchart serve`. Flags, environment variables and config file keys are named as in etcd.
 */

import {
  allowedNames,
  authToken,
  cipherSuites,
  clusterList,
  clusterToken,
  duration,
  interval,
  limit,
  name,
  oneOf,
  optionalPath,
  optionalUrls,
  origins,
  path,
  peerUrls,
  priorityList,
  quota,
  type SettingType,
  text,
  tlsVersion,
  url,
  urls,
  wholeNumber,
  yesOrNo,
} from './setting-type.ts';

export interface Setting {
  readonly type: SettingType;
  /** The default value; absent if there is none or it depends on other settings. */
  readonly initial?: string;
  /** The description in --help. */
  readonly text: string;
}

const DAY_MS = 86_400_000;
const MAX_TTL_SECONDS = 1_000_000_000;
const MAX_ENTRIES = 1_000_000_000;
const MAX_LOG_BYTES = 2 ** 40;

export const settingTable = {
  name: {
    type: name('name'),
    initial: 'default',
    text: 'the name of this server in --initial-cluster; 1 to 64 characters',
  },
  'data-dir': {
    type: path('directory'),
    text: 'the data directory, not shared with other servers (default: "<name>.raftchart")',
  },
  'listen-client-urls': {
    type: urls,
    initial: 'http://127.0.0.1:2379',
    text: 'addresses for clients, separated by commas; port 0 picks a free port',
  },
  'listen-client-http-urls': {
    type: optionalUrls,
    text: 'additional addresses for clients; each of them accepts gRPC and HTTP',
  },
  'listen-metrics-urls': {
    type: optionalUrls,
    text: 'additional addresses for /metrics, /health, /livez and /readyz only',
  },
  'listen-library-url': {
    type: { ...url, placeholder: 'url' },
    text: 'an address for programs that use connect() of raftchart/client (default: none)',
  },
  'library-secrets-file': {
    type: optionalPath,
    text: 'a file with one secret per line; a client of --listen-library-url must present one of them',
  },
  'advertise-client-urls': {
    type: urls,
    text: 'the client URLs to publish in the member list (default: --listen-client-urls)',
  },
  'listen-peer-urls': {
    type: peerUrls,
    text: 'the address for other servers (default: the one in --initial-cluster); one of a list is used',
  },
  'initial-advertise-peer-urls': {
    type: peerUrls,
    text: 'the address at which other servers reach this one, as in --initial-cluster; one of a list is used',
  },
  'initial-cluster': {
    type: clusterList,
    text: 'the initial voters, the same list on each server (default: only this server)',
  },
  'initial-cluster-token': {
    type: clusterToken,
    initial: 'raftchart',
    text: 'a unique name for a new cluster, the same on all initial voters. Used only at their first start',
  },
  'initial-cluster-state': {
    type: oneOf('state', ['new', 'existing']),
    initial: 'new',
    text: 'new: bootstrap a cluster; existing: join one after member add. Used only at the first start',
  },
  'force-new-cluster': {
    type: yesOrNo,
    initial: 'no',
    text: 'after a permanent loss of quorum: keep the data and become the only member; use it once',
  },
  'cert-file': { type: optionalPath, text: 'the TLS certificate for https:// client URLs' },
  'key-file': { type: optionalPath, text: 'the private key of --cert-file' },
  'trusted-ca-file': {
    type: optionalPath,
    text: 'the CA for client certificates; clients without one are refused',
  },
  'client-cert-auth': {
    type: yesOrNo,
    initial: 'no',
    text: 'authenticate clients by the common name of their certificate; requires --trusted-ca-file',
  },
  'auto-tls': {
    type: yesOrNo,
    initial: 'no',
    text: 'without --cert-file: generate a self-signed certificate, which clients cannot verify',
  },
  'client-crl-file': { type: optionalPath, text: 'a list of revoked client certificates, in PEM or DER' },
  'client-cert-allowed-cn': { type: allowedNames, text: 'the common names that clients may have' },
  'client-cert-allowed-hostname': {
    type: allowedNames,
    text: 'a client certificate must be valid for one of these hosts',
  },
  'peer-secret-file': {
    type: optionalPath,
    text: 'mutual TLS for https:// peer URLs without certificates: a file with a secret that all servers have',
  },
  'peer-trust-network': {
    type: yesOrNo,
    initial: 'no',
    text: 'with --peer-secret-file: also work with peers without TLS, while a cluster moves to the secret',
  },
  'peer-cert-file': {
    type: optionalPath,
    text: 'the TLS certificate for incoming and outgoing peer connections',
  },
  'peer-key-file': { type: optionalPath, text: 'the private key of --peer-cert-file' },
  'peer-trusted-ca-file': {
    type: optionalPath,
    text: 'the CA for peer certificates; peers without one are refused',
  },
  'peer-client-cert-auth': {
    type: yesOrNo,
    initial: 'no',
    text: 'require certificates from peers; requires --peer-trusted-ca-file',
  },
  'peer-auto-tls': {
    type: yesOrNo,
    initial: 'no',
    text: 'without --peer-cert-file: generate a self-signed certificate, which peers cannot verify',
  },
  'peer-crl-file': { type: optionalPath, text: 'a list of revoked peer certificates, in PEM or DER' },
  'peer-cert-allowed-cn': { type: allowedNames, text: 'the common names that peers may have' },
  'peer-cert-allowed-hostname': {
    type: allowedNames,
    text: 'a peer certificate must be valid for one of these hosts',
  },
  'tls-min-version': { type: tlsVersion, text: 'TLS1.2 (default) or TLS1.3, for clients and peers' },
  'tls-max-version': { type: tlsVersion, text: 'TLS1.2 or TLS1.3 (default), for clients and peers' },
  'cipher-suites': {
    type: cipherSuites,
    text: 'the cipher suites of TLS 1.2, by their IANA names, for clients and peers',
  },
  'election-timeout': {
    type: wholeNumber('ms', 1, DAY_MS),
    text:
      'time without a heartbeat before an election, randomized up to 2x ' +
      '(default: 400, or 8 times a given heartbeat interval if that is more)',
  },
  'heartbeat-interval': {
    type: wholeNumber('ms', 1, DAY_MS),
    text: 'time between two heartbeats: at most a fifth of the election timeout (default: that, up to 100)',
  },
  priorities: {
    type: priorityList,
    text: 'leadership priorities: the highest is preferred; unlisted servers have 0',
  },
  'read-mode': {
    type: oneOf('mode', ['read-index', 'lease']),
    initial: 'read-index',
    text: 'read-index: a quorum confirms each read; lease: reads rely on clocks. Same on all servers',
  },
  'clock-drift': {
    type: wholeNumber('percent', 0, 50),
    initial: '5',
    text: 'with --read-mode lease: the maximum drift of any clock; 0 to 50',
  },
  'max-request-bytes': {
    ...limit('bytes', 1_572_864),
    text: 'maximum size of a request; values above 10485760 mean 10485760',
  },
  'max-txn-ops': {
    ...limit('count', 128),
    text: 'maximum number of operations in a transaction; values above 16384 mean 16384',
  },
  'max-concurrent-streams': {
    ...limit('count', 4_294_967_295),
    text: 'maximum number of open streams on one client connection',
  },
  'grpc-keepalive-interval': {
    type: duration,
    initial: '30s',
    text: 'how long a gRPC client may be silent before it gets a PING, like 2h; 0: never',
  },
  'grpc-keepalive-timeout': {
    type: duration,
    initial: '20s',
    text: 'how long a gRPC client may take to acknowledge the PING before it is disconnected',
  },
  'watch-progress-notify-interval': {
    ...interval('10m'),
    text: 'interval of progress notifications for idle watchers that request them; at least 100ms',
  },
  'max-learners': {
    type: wholeNumber('count', 0, Number.MAX_SAFE_INTEGER),
    initial: '1',
    text: 'maximum number of learners (non-voting members)',
  },
  'auth-token': {
    type: authToken,
    initial: 'simple',
    text: 'simple: a token expires when unused for --auth-token-ttl; jwt,ttl=5m: after a fixed time',
  },
  'auth-token-ttl': {
    ...limit('seconds', 300, MAX_TTL_SECONDS),
    text: 'how long an unused auth token stays valid',
  },
  cors: {
    type: origins,
    text: 'origins of web pages that may send requests, separated by commas; * means all (default: none)',
  },
  'snapshot-count': {
    ...limit('entries', 1_000_000, MAX_ENTRIES),
    text: 'take a snapshot and compact the log after at most this many entries',
  },
  'snapshot-log-bytes': {
    type: wholeNumber('bytes', 1, MAX_LOG_BYTES),
    initial: '268435456',
    text: 'take a snapshot and compact the log after at most this many bytes',
  },
  'snapshot-catchup-entries': {
    type: wholeNumber('entries', 0, MAX_ENTRIES),
    initial: '5000',
    text: 'number of entries that are kept for slow followers',
  },
  'snapshot-format': {
    type: oneOf('format', ['raftchart', 'etcd']),
    initial: 'raftchart',
    text: 'etcd: etcdctl snapshot save yields a file for etcdutl, and new passwords are hashed with bcrypt',
  },
  'quota-backend-bytes': {
    type: quota,
    initial: '0',
    text: 'space quota, capped by memory; 0 means 2 GiB; a negative value means limited by memory only',
  },
  'auto-compaction-mode': {
    type: oneOf('mode', ['periodic', 'revision'], { '': 'periodic' }),
    initial: 'periodic',
    text: 'periodic: keep history for a duration; revision: keep a number of revisions',
  },
  'auto-compaction-retention': {
    type: text('amount'),
    initial: '0',
    text: 'history to keep: a duration such as 30m (a bare number is hours), or revisions; 0 keeps all',
  },
  trace: {
    type: path('file'),
    text: 'append every step of the protocol to this NDJSON file, for raftchart validate-trace',
  },
  watchable: {
    type: yesOrNo,
    initial: 'no',
    text: 'stream every step of the protocol at /trace, for the inspector',
  },
  'allow-faults': {
    type: yesOrNo,
    initial: 'no',
    text: 'let local clients inject partitions and timeouts at /faults, for demos and tests',
  },
  'log-level': {
    type: oneOf('level', ['debug', 'info', 'warn', 'error', 'fatal'], { dpanic: 'fatal', panic: 'fatal' }),
    initial: 'info',
    text: 'debug, info, warn, error or fatal',
  },
  'config-file': { type: text('path'), text: 'a YAML file with these settings, without the --' },
} as const satisfies Record<string, Setting>;

export type SettingName = keyof typeof settingTable;

export const settingNames = Object.keys(settingTable) as readonly SettingName[];

/** The value of each setting. Undefined if it was not given and has no default. */
export type ParsedSettings = {
  readonly [Name in SettingName]: ValueOf<(typeof settingTable)[Name]>;
};

type ValueOf<Row extends Setting> = Row extends { readonly type: SettingType<infer Value> }
  ? Row extends { readonly initial: string }
    ? Value
    : Value | undefined
  : never;

export const ENVIRONMENT_PREFIX = 'RAFTCHART_';
/** For the defaults of a systemd unit or an image, which every other source overrides. */
export const DEFAULTS_PREFIX = 'RAFTCHART_DEFAULT_';
