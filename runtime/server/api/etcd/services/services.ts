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
import { DEFAULT_TOKEN_EXPIRY, type TokenExpiry, tokensOf } from '../auth/tokens.ts';
import { BackendClient, type BackendClientOptions, type Call } from '../backend-client.ts';
import { KeyQueue } from '../coordination/key-queue.ts';
import { etcdError, isTemporary } from '../etcd-errors.ts';
import { FastPuts, FastReads } from '../fast-path.ts';
import { OpenStreams } from '../open-streams.ts';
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
  /** Lifetime of auth tokens. Default: 5 minutes since the last use. */
  readonly tokenLife?: TokenExpiry;
  /** Authenticate clients without a token by their certificate's common name. Default: false. */
  readonly trustsCommonNames?: boolean;
}

interface LeaderOptions {
  readonly electionTimeoutMs?: number | undefined;
}

export function servicesOn(
  options: BackendClientOptions & MemberRules & WatchServiceOptions & AuthOptions & LeaderOptions,
) {
  const backend = new BackendClient(options);
  const tokens = tokensOf(options.node, options.tokenLife ?? DEFAULT_TOKEN_EXPIRY);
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
  const queue = new KeyQueue(backend, lease, watch, options.node.awaitedTxns);
  const gated = behindGate(backend, streams);
  return {
    /** Creates the client identity that every service method takes. */
    clientOf: (credentials: Credentials) => new Client(identities, credentials),
    gate: backend.gate,
    streams,
    kv: gated(KV, new KvService(backend)),
    /** The fast path for single-key reads and plain puts. */
    fastReads: new FastReads(backend),
    fastPuts: new FastPuts(backend),
    lease: gated(Lease, lease),
    cluster: gated(Cluster, new ClusterService(backend, new MemberChanges(backend, options))),
    maintenance: gated(Maintenance, new MaintenanceService(backend, options.node.convertSnapshot)),
    auth: gated(Auth, new AuthService(backend, tokens, options.node)),
    watch,
    queue,
    lock: gated(Lock, new LockService(backend, queue)),
    election: gated(Election, new ElectionService(backend, queue, watch)),
    /**
     * Whether to reject calls that require a leader. False until the server has recovered after a start;
     * until then, such calls wait for the first leader like any other.
     */
    hasLostLeader: () => {
      const { leaderId, hasRecovered } = backend.status();
      return leaderId === null && hasRecovered;
    },
  };
}

type Method = (message: never, call: Call) => unknown;

/** Returns a function that wraps each method of a service in the gate, for all protocols. */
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
        // On Unavailable, the Go client would retry the backup forever.
        throw rule.data === 'own' && isTemporary(thrown) ? etcdError('noLeaderForBackup', thrown) : thrown;
      });
      const recheck = () => gate.authorize(call.client, rule, message);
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
