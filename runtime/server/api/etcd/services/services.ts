/** Creates etcd's services for one node. */

import type { DescMethod, DescService } from '@bufbuild/protobuf';
import { MemberChanges } from '../../peers/member-changes.ts';
import type { MemberRules } from '../../peers/member-rules.ts';
import { Election } from '../../protocol/election_pb.ts';
import { Lease } from '../../protocol/lease_pb.ts';
import { Lock } from '../../protocol/lock_pb.ts';
import { Auth, Cluster, KV, Maintenance } from '../../protocol/rpc_pb.ts';
import { Client, type Credentials } from '../auth/client.ts';
import { ruleOfMethod } from '../auth/method-rules.ts';
import { DEFAULT_TOKEN_LIFE, type TokenLife, tokensOf } from '../auth/tokens.ts';
import { BackendClient, type BackendClientOptions, type Call } from '../backend-client.ts';
import { KeyQueue } from '../coordination/key-queue.ts';
import { etcdError, isTemporary } from '../etcd-errors.ts';
import { OpenStreams } from '../open-streams.ts';
import { ShortPuts } from '../short-calls/short-puts.ts';
import { ShortReads } from '../short-calls/short-reads.ts';
import { WatchService, type WatchServiceOptions } from '../watch/watch-service.ts';
import { AuthService } from './auth-service.ts';
import { ClusterService } from './cluster-service.ts';
import { ElectionService } from './election-service.ts';
import { KvService } from './kv-service.ts';
import { LeaseService } from './lease-service.ts';
import { LockService } from './lock-service.ts';
import { MaintenanceService } from './maintenance-service.ts';

export type Services = ReturnType<typeof servicesOn>;

export interface AuthOptions {
  /** How long a login is valid. Default: until it was unused for 5 minutes. */
  readonly tokenLife?: TokenLife;
  /**
   * Whether the common name in the certificate of a client names its user, if the client has no token.
   * Default: no.
   */
  readonly trustsCommonNames?: boolean;
}

interface LeaderOptions {
  readonly electionTimeoutMs?: number | undefined;
}

export function servicesOn(
  options: BackendClientOptions & MemberRules & WatchServiceOptions & AuthOptions & LeaderOptions,
) {
  const backend = new BackendClient(options);
  const tokens = tokensOf(options.node, options.tokenLife ?? DEFAULT_TOKEN_LIFE);
  const identities = {
    tokens,
    trustsCommonNames: options.trustsCommonNames === true,
    get auth() {
      return backend.auth;
    },
  };
  const lease = new LeaseService(backend);
  const streams = new OpenStreams(backend, options.electionTimeoutMs);
  const watch = new WatchService(backend, options, streams);
  const queue = new KeyQueue(backend, lease, watch);
  const gated = behindGate(backend, streams);
  return {
    /** The client of a call, for each method of the services. */
    clientOf: (credentials: Credentials) => new Client(identities, credentials),
    gate: backend.gate,
    streams,
    kv: gated(KV, new KvService(backend)),
    /** They handle the simplest calls of KV. */
    shortReads: new ShortReads(backend),
    shortPuts: new ShortPuts(backend),
    lease: gated(Lease, lease),
    cluster: gated(Cluster, new ClusterService(backend, new MemberChanges(backend, options))),
    maintenance: gated(Maintenance, new MaintenanceService(backend)),
    auth: gated(Auth, new AuthService(backend, tokens, options.node.versions)),
    watch,
    lock: gated(Lock, new LockService(backend, queue)),
    election: gated(Election, new ElectionService(backend, queue, watch)),
    /**
     * Whether a call of a client that requires a leader must be refused. After its start, a server has no
     * leader yet: the call then waits for one, like all others.
     */
    hasLostLeader: () => {
      const { leaderId, hasRecovered } = backend.status();
      return leaderId === null && hasRecovered !== false;
    },
  };
}

type Method = (message: never, call: Call) => unknown;

/** Returns a function that puts the gate in front of each method of a service, whatever protocol calls it. */
function behindGate({ gate }: BackendClient, streams: OpenStreams) {
  const gated = ({ parent, localName, methodKind }: DescMethod, method: Method): Method => {
    const rule = ruleOfMethod(parent, localName);
    const isStream = methodKind !== 'unary';
    if (typeof rule === 'string') {
      if (!isStream) return method;
      return (message, call) =>
        streams.guard(method(message, call) as AsyncIterable<unknown>, call, () => undefined);
    }
    if (!isStream)
      return (message, call) => gate.admit(call, rule, message).then(() => method(message, call));
    return async function* (message, call) {
      await gate.admit(call, rule, message).catch((thrown: unknown) => {
        // Go's client would retry a backup for ever.
        throw rule.data === 'own' && isTemporary(thrown) ? etcdError('noLeaderForBackup', thrown) : thrown;
      });
      const recheck = () => gate.refusalOf(call.client, rule, message);
      yield* streams.guard(method(message, call) as AsyncIterable<unknown>, call, recheck);
    };
  };
  return <Service extends DescService, Methods extends Record<keyof Service['method'], Method>>(
    { methods }: Service,
    service: Methods,
  ) => {
    const entries = methods.map((each) => [
      each.localName,
      gated(each, service[each.localName as keyof Service['method']].bind(service)),
    ]);
    return Object.fromEntries(entries) as Pick<Methods, keyof Service['method']>;
  };
}
