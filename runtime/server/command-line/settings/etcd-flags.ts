/**
 * Flags of etcd 3.4 to 3.6 that raftchart does not implement. Existing systemd units and configuration files
 * contain many of them, mostly with default values. docs/server/configuration.md lists them.
 */

/** How raftchart treats a group of flags that it does not have. */
export interface EtcdFlagGroup {
  /**
   * `noEffect`: ignored, with a warning unless the value is etcd's default. `missing`: ignored, with a
   * warning unless the value is harmless. `refused`: fatal, because the server would be less safe than
   * configured.
   */
  readonly fate: 'noEffect' | 'missing' | 'refused';
  readonly reason: string;
  /** What to do instead, for a refused flag. */
  readonly next?: string;
  /** Values that ask for nothing other than what raftchart does. */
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
    harmless: ['true'],
    flags: names(`
      compact-hash-check-enabled compact-hash-check-time corrupt-check-time enable-grpc-gateway
      initial-corrupt-check initial-election-tick-advance pre-vote strict-reconfig-check
    `),
  },
  {
    fate: 'noEffect',
    reason: 'these limits and socket options are fixed',
    flags: names(`
      grpc-keepalive-min-time raft-read-timeout raft-write-timeout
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
    fate: 'refused',
    reason: 'raftchart uses the same certificate for incoming and outgoing connections',
    next: 'Issue it for both server and client authentication, and remove this setting',
    harmless: [''],
    flags: ['client-cert-file', 'client-key-file', 'peer-client-cert-file', 'peer-client-key-file'],
  },
  {
    fate: 'refused',
    reason: 'raftchart does not check the Host header against a list. It refuses web pages by their origin',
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

/**
 * The defaults of the `noEffect` flags in etcd 3.4 to 3.6, where they are not empty, zero or false. A file
 * that spells out a default has not chosen anything, so it causes no warning.
 */
const etcdDefaults = names(`
  backend-bbolt-freelist-type=array backend-bbolt-freelist-type=map bcrypt-cost=10 compact-hash-check-time=1m
  compaction-batch-limit=1000 compaction-sleep-interval=10ms discovery-fallback=proxy
  distributed-tracing-address=localhost:4317 distributed-tracing-service-name=etcd downgrade-check-time=5s
  enable-grpc-gateway=true grpc-keepalive-min-time=5s initial-election-tick-advance=true logger=capnslog
  logger=zap max-snapshots=5 max-wals=5 metrics=basic
  pre-vote=false proxy-dial-timeout=1000 proxy-failure-wait=5000 proxy-refresh-interval=30000
  proxy-write-timeout=5000 raft-read-timeout=5s raft-write-timeout=5s self-signed-cert-validity=1
  strict-reconfig-check=true txn-mode-write-with-shared-buffer=true v2-deprecation=not-yet
  warning-apply-duration=100ms warning-unary-request-duration=300ms
`);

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

/** True if the value requests something that raftchart does not do. */
export function requestsFeature(name: string, { fate, harmless = [] }: EtcdFlagGroup, text: string): boolean {
  const value = text.trim().toLowerCase();
  if (value.split(',').every((part) => harmless.includes(part.trim()))) return false;
  if (fate !== 'noEffect') return true;
  // It configures --enable-log-rotation, which has its own warning.
  if (name === 'log-rotation-config-json') return false;
  const prefix = `${withoutExperimental(name)}=`;
  const defaults = etcdDefaults.filter((each) => each.startsWith(prefix));
  return defaults.length > 0 ? !defaults.includes(prefix + value) : ![...off, '0s'].includes(value);
}
