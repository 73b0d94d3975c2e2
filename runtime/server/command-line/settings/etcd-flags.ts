/**
 * Flags of etcd 3.4 to 3.6 that raftchart does not implement. Existing systemd units and configuration files
 * contain many of them, mostly with default values. docs/server/configuration.md lists them.
 */

/** How raftchart treats a group of flags that it does not have. */
export interface EtcdFlagGroup {
  /**
   * `noEffect`: ignored. `missing`: ignored with a warning. `refused`: fatal, because the server would be
   * less safe than configured.
   */
  readonly fate: 'noEffect' | 'missing' | 'refused';
  readonly reason: string;
  /** What to do instead, for a refused flag. */
  readonly next?: string;
  /** Values that leave the feature off. With `noEffect`, all values are harmless. */
  readonly harmless?: readonly string[];
  readonly flags: readonly string[];
}

/** Splits a whitespace-separated list. */
const names = (text: string): readonly string[] => text.trim().split(/\s+/);

const off = ['', 'false', 'f', '0', 'no', 'off'] as const;

export const etcdFlagGroups: readonly EtcdFlagGroup[] = [
  {
    fate: 'noEffect',
    reason: 'raftchart has a different storage engine',
    flags: names(`
      backend-batch-interval backend-batch-limit backend-bbolt-freelist-type
      bootstrap-defrag-threshold-megabytes compaction-batch-limit compaction-sleep-interval max-snapshots
      max-wals memory-mlock stop-grpc-service-on-defrag txn-mode-write-with-shared-buffer v2-deprecation
    `),
  },
  {
    fate: 'noEffect',
    reason: 'this is always on, or done in a safer way',
    flags: names(`
      compact-hash-check-enabled compact-hash-check-time corrupt-check-time enable-grpc-gateway
      initial-corrupt-check initial-election-tick-advance pre-vote strict-reconfig-check
    `),
  },
  {
    fate: 'noEffect',
    reason: 'these limits and socket options are fixed',
    flags: names(`
      grpc-keepalive-min-time max-concurrent-streams max-txn-ops raft-read-timeout raft-write-timeout
      socket-reuse-address socket-reuse-port
    `),
  },
  {
    fate: 'noEffect',
    reason: 'the log has one JSON object per line, and /metrics has all metrics',
    flags: names(`
      debug disable-log-sampling enable-pprof log-package-levels log-rotation-config-json logger metrics
      warning-apply-duration warning-unary-request-duration
    `),
  },
  {
    fate: 'noEffect',
    reason: 'passwords are protected by scrypt, with a fixed cost',
    flags: ['bcrypt-cost'],
  },
  {
    fate: 'noEffect',
    reason: 'it configures an etcd feature that raftchart does not have',
    flags: names(`
      discovery-dial-timeout discovery-fallback
      discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time
      discovery-keepalive-timeout discovery-proxy discovery-request-timeout distributed-tracing-address
      distributed-tracing-instance-id distributed-tracing-sampling-rate distributed-tracing-service-name
      downgrade-check-time enable-lease-checkpoint enable-lease-checkpoint-persist feature-gates
      peer-skip-client-san-verification proxy-dial-timeout proxy-failure-wait proxy-read-timeout
      proxy-refresh-interval proxy-write-timeout self-signed-cert-validity skip-client-san-verification
    `),
  },
  {
    fate: 'missing',
    reason: 'the log goes to stderr, one JSON object per line. Redirect stderr to have it elsewhere',
    harmless: [...off, 'default', 'stderr', 'systemd/journal', 'json'],
    flags: ['enable-log-rotation', 'log-format', 'log-outputs'],
  },
  {
    fate: 'missing',
    reason: 'everything is kept in --data-dir',
    harmless: [''],
    flags: ['wal-dir'],
  },
  {
    fate: 'missing',
    reason: 'raftchart does not have this etcd feature',
    harmless: off,
    flags: ['enable-distributed-tracing', 'enable-v2', 'enable-v2v3'],
  },
  {
    fate: 'missing',
    reason: 'raftchart accepts TLS 1.2 and 1.3, with the default ciphers of Node.js',
    harmless: ['', 'tls1.3'],
    flags: ['cipher-suites', 'tls-max-version'],
  },
  {
    fate: 'refused',
    reason: 'raftchart accepts any certificate from the trusted CA, and TLS 1.2 or later',
    next: 'Use a CA dedicated to this cluster, and remove this setting',
    harmless: ['', 'tls1.2'],
    flags: names(`
      client-cert-allowed-cn client-cert-allowed-hostname client-crl-file peer-cert-allowed-cn
      peer-cert-allowed-hostname peer-crl-file tls-min-version
    `),
  },
  {
    fate: 'refused',
    reason: 'raftchart uses the same certificate for incoming and outgoing connections',
    next: 'Issue it for both server and client authentication, and remove this setting',
    harmless: [''],
    flags: ['client-cert-file', 'client-key-file', 'peer-client-cert-file', 'peer-client-key-file'],
  },
  {
    fate: 'refused',
    reason: 'raftchart does not check the Host header, so it cannot block DNS rebinding',
    next: 'Listen where no browser can connect, and remove this setting',
    harmless: ['', '*'],
    flags: ['host-whitelist'],
  },
  {
    fate: 'refused',
    reason: 'raftchart has no discovery, and would bootstrap a separate cluster',
    next: 'List the initial voters with --initial-cluster',
    harmless: [''],
    flags: names(`
      discovery discovery-cacert discovery-cert discovery-endpoints discovery-key discovery-password
      discovery-srv discovery-srv-name discovery-token discovery-user
    `),
  },
  {
    fate: 'refused',
    reason: 'raftchart is a server and not a proxy',
    next: 'Let clients connect to the servers themselves',
    harmless: [...off],
    flags: ['proxy'],
  },
  {
    fate: 'refused',
    reason: 'acknowledged writes would be lost in a power failure',
    next: 'Remove this setting',
    harmless: off,
    flags: ['unsafe-no-fsync'],
  },
];

/** Flags that mean `true` without a value. */
const switches: ReadonlySet<string> = new Set(
  names(`
    compact-hash-check-enabled debug disable-log-sampling discovery-insecure-skip-tls-verify
    discovery-insecure-transport enable-distributed-tracing enable-grpc-gateway enable-lease-checkpoint
    enable-lease-checkpoint-persist enable-log-rotation enable-pprof enable-v2 initial-corrupt-check
    initial-election-tick-advance memory-mlock peer-skip-client-san-verification pre-vote
    socket-reuse-address socket-reuse-port stop-grpc-service-on-defrag strict-reconfig-check
    txn-mode-write-with-shared-buffer unsafe-no-fsync
  `),
);

const groupOf: ReadonlyMap<string, EtcdFlagGroup> = new Map(
  etcdFlagGroups.flatMap((group) => group.flags.map((flag) => [flag, group] as const)),
);

export const etcdFlagNames: readonly string[] = [...groupOf.keys()].sort();

/** Before etcd 3.6, the names of many flags began with experimental-. */
export const EXPERIMENTAL_PREFIX = 'experimental-';

export function withoutExperimental(name: string): string {
  return name.startsWith(EXPERIMENTAL_PREFIX) ? name.slice(EXPERIMENTAL_PREFIX.length) : name;
}

/** Returns undefined if etcd has no such flag, or if raftchart implements the flag. */
export function etcdFlagGroupOf(name: string): EtcdFlagGroup | undefined {
  return groupOf.get(withoutExperimental(name));
}

export const isSwitch = (name: string) => switches.has(withoutExperimental(name));

/** True if the value requests a feature that raftchart does not have. */
export function requestsFeature({ fate, harmless = [] }: EtcdFlagGroup, text: string): boolean {
  return fate !== 'noEffect' && text.split(',').some((part) => !harmless.includes(part.trim().toLowerCase()));
}
