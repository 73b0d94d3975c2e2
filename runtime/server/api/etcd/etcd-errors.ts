/**
 * etcd's errors, with the exact messages and codes of `api/v3rpc/rpctypes/error.go`, because clients compare
 * them.
 */
import { Code, ConnectError } from '@connectrpc/connect';
import { QueryFailedError, RaftError } from '../../../base/errors.ts';

const ETCD_ERRORS = {
  emptyKey: [Code.InvalidArgument, 'etcdserver: key is not provided'],
  keyNotFound: [Code.InvalidArgument, 'etcdserver: key not found'],
  valueProvided: [Code.InvalidArgument, 'etcdserver: value is provided'],
  leaseProvided: [Code.InvalidArgument, 'etcdserver: lease is provided'],
  invalidSortOption: [Code.InvalidArgument, 'etcdserver: invalid sort option'],
  requestTooLarge: [Code.InvalidArgument, 'etcdserver: request is too large'],
  leaseNotFound: [Code.NotFound, 'etcdserver: requested lease not found'],
  leaseExists: [Code.FailedPrecondition, 'etcdserver: lease already exists'],
  leaseTtlTooLarge: [Code.OutOfRange, 'etcdserver: too large lease TTL'],
  /** Never sent to clients: only servers revoke leases with a fencing token. */
  outdatedToken: [Code.FailedPrecondition, 'raftchart: another server now handles lease expiry'],
  futureRevision: [Code.OutOfRange, 'etcdserver: mvcc: required revision is a future revision'],
  compacted: [Code.OutOfRange, 'etcdserver: mvcc: required revision has been compacted'],
  tooManyOperations: [Code.InvalidArgument, 'etcdserver: too many operations in txn request'],
  duplicateKey: [Code.InvalidArgument, 'etcdserver: duplicate key given in txn request'],
  peerUrlExists: [Code.FailedPrecondition, 'etcdserver: Peer URLs already exists'],
  /** In etcd, this error and `tooManyRequests` have no gRPC code of their own, so clients see Unknown. */
  notEnoughStarted: [Code.Unknown, 'etcdserver: re-configuration failed due to not enough started members'],
  badMemberUrls: [Code.InvalidArgument, 'etcdserver: given member URLs are invalid'],
  memberNotFound: [Code.NotFound, 'etcdserver: member not found'],
  notLearner: [Code.FailedPrecondition, 'etcdserver: can only promote a learner member'],
  learnerNotReady: [
    Code.FailedPrecondition,
    'etcdserver: can only promote a learner member which is in sync with leader',
  ],
  tooManyLearners: [Code.FailedPrecondition, 'etcdserver: too many learner members in cluster'],
  unhealthy: [Code.Unavailable, 'etcdserver: unhealthy cluster'],
  notLeader: [Code.FailedPrecondition, 'etcdserver: not leader'],
  badTransferee: [Code.FailedPrecondition, 'etcdserver: bad leader transferee'],
  transferTimeout: [Code.Unknown, 'etcdserver: request timed out, leader transfer took too long'],
  authNotEnabled: [Code.FailedPrecondition, 'etcdserver: authentication is not enabled'],
  authFailed: [Code.InvalidArgument, 'etcdserver: authentication failed, invalid user ID or password'],
  permissionMissing: [Code.InvalidArgument, 'etcdserver: permission not given'],
  userEmpty: [Code.InvalidArgument, 'etcdserver: user name is empty'],
  permissionDenied: [Code.PermissionDenied, 'etcdserver: permission denied'],
  invalidToken: [Code.Unauthenticated, 'etcdserver: invalid auth token'],
  invalidAuthManagement: [Code.InvalidArgument, 'etcdserver: invalid auth management'],
  rootUserMissing: [Code.FailedPrecondition, 'etcdserver: root user does not exist'],
  rootRoleMissing: [Code.FailedPrecondition, 'etcdserver: root user does not have root role'],
  userExists: [Code.FailedPrecondition, 'etcdserver: user name already exists'],
  userMissing: [Code.FailedPrecondition, 'etcdserver: user name not found'],
  roleNameEmpty: [Code.InvalidArgument, 'etcdserver: role name is empty'],
  roleExists: [Code.FailedPrecondition, 'etcdserver: role name already exists'],
  roleMissing: [Code.FailedPrecondition, 'etcdserver: role name not found'],
  roleNotGranted: [Code.FailedPrecondition, 'etcdserver: role is not granted to the user'],
  permissionNotGranted: [Code.FailedPrecondition, 'etcdserver: permission is not granted to the role'],
  /** In etcd, the errors of the Lock and Election services have no gRPC code, so clients see Unknown. */
  notElected: [Code.Unknown, 'election: not leader'],
  noneElected: [Code.Unknown, 'election: no leader'],
  leaderMissing: [Code.Unknown, '"leader" field must be provided'],
  noSpace: [Code.ResourceExhausted, 'etcdserver: mvcc: database space exceeded'],
  tooManyRequests: [Code.Unknown, 'etcdserver: too many requests'],
  noLeader: [Code.Unavailable, 'etcdserver: no leader'],
  /**
   * raftchart only. Rejects a backup on a server that has no leader, if that server is starting or
   * authentication is enabled. The code is not Unavailable, on which the Go client would retry forever and
   * never show this message.
   */
  noLeaderForBackup: [
    Code.FailedPrecondition,
    'raftchart: this server has no leader, and only a leader knows whether its data is complete ' +
      'and its users are current; ' +
      'start a majority of the servers; if they are permanently lost, stop this one and run ' +
      '"raftchart snapshot save FILE --data-dir DIR", or start it with --force-new-cluster',
  ],
  stopped: [Code.Unavailable, 'etcdserver: server stopped'],
  timeout: [Code.Unavailable, 'etcdserver: request timed out'],
  outcomeUnknown: [
    Code.Unavailable,
    'etcdserver: request timed out, possibly due to previous leader failure',
  ],
  /**
   * raftchart only: the leader's response to a forwarded command has a size limit. In etcd, each server
   * computes the response from its own store.
   */
  answerTooLarge: [
    Code.ResourceExhausted,
    'raftchart: the request was executed, but its response is too large to forward; ' +
      'read the keys to see what it has changed, or send such requests to the leader',
  ],
  /** raftchart only: etcd accepts unknown enum values in a comparison, and treats the comparison as true. */
  invalidComparison: [Code.InvalidArgument, 'raftchart: a comparison has an unknown result or target'],
  /** raftchart only: etcd reports success and does nothing. */
  invalidAlarm: [Code.InvalidArgument, 'raftchart: the request has an unknown action or alarm type'],
  /** raftchart only: etcd accepts a request to raise an alarm of type NONE. */
  noAlarms: [Code.Unimplemented, 'raftchart: only the alarms NOSPACE and CORRUPT can be raised'],
  /** raftchart only: in etcd the whole cluster rejects writes. Here clients fail over to another server. */
  corrupt: [
    Code.Unavailable,
    'raftchart: the data of this server differs from that of the others (alarm CORRUPT); use another one',
  ],
  /**
   * Like `corrupt`, for a call that no other server can serve. The code is not Unavailable, on which the Go
   * client would retry forever.
   */
  corruptPermanently: [
    Code.DataLoss,
    'raftchart: the data of this server differs from that of the others (alarm CORRUPT); use another one, ' +
      'and replace this member',
  ],
  /** raftchart only: indicates a bug, or servers of different versions. */
  malformed: [
    Code.Internal,
    'the state machine does not understand the request; do all servers run the same version?',
  ],
} as const satisfies Readonly<Record<string, readonly [Code, string]>>;

type EtcdErrorName = keyof typeof ETCD_ERRORS;

/** Each reason for which the store rejects a request has an etcd error of the same name. */
export function etcdError(name: EtcdErrorName, cause?: unknown): ConnectError {
  const [code, text] = ETCD_ERRORS[name];
  return new ConnectError(text, code, undefined, undefined, cause);
}

/** The codes that clients need in order to decide whether to retry. */
const KEPT_CODES = new Set([Code.Unavailable, Code.Canceled, Code.DeadlineExceeded, Code.Internal]);

/**
 * As in etcd, clients of the Lock and Election services get the errors of the store with code Unknown, except
 * for `KEPT_CODES`.
 */
export function rethrowWithoutCode(thrown: unknown): never {
  const error = connectErrorOf(thrown);
  throw KEPT_CODES.has(error.code) ? error : new ConnectError(error.rawMessage, Code.Unknown);
}

/** Whether the same call can succeed later on the same server. */
export function isTemporary(thrown: unknown): boolean {
  const { code, rawMessage } = connectErrorOf(thrown);
  if (rawMessage === etcdError('tooManyRequests').rawMessage) return true;
  return code === Code.Unavailable && rawMessage !== etcdError('stopped').rawMessage;
}

/** The etcd error for each error class in `runtime/base/errors.ts`, by the name of the class. */
const BY_RAFT_ERROR: Readonly<Record<string, EtcdErrorName>> = {
  NoLeaderError: 'noLeader',
  NotLeaderError: 'noLeader',
  NoRoomError: 'noSpace',
  OutcomeUnknownError: 'outcomeUnknown',
  RequestTimeoutError: 'timeout',
  QueueFullError: 'tooManyRequests',
  RequestTooLargeError: 'requestTooLarge',
  AnswerTooLargeError: 'answerTooLarge',
  NodeStoppedError: 'stopped',
  BrokenInvariantError: 'stopped',
};

/**
 * Returns the error that a client gets for `thrown`. Unexpected errors become 'internal error', with the
 * cause.
 */
export function connectErrorOf(thrown: unknown): ConnectError {
  if (thrown instanceof ConnectError) return thrown;
  if (thrown instanceof RaftError && !(thrown instanceof QueryFailedError)) {
    const name = BY_RAFT_ERROR[thrown.name] ?? (thrown.outcome === 'unknown' ? 'outcomeUnknown' : undefined);
    if (name !== undefined) return etcdError(name, thrown);
    // The code is not Unavailable, because clients would retry, and a retry would be refused again.
    return new ConnectError(
      `raftchart: ${thrown.message}`,
      Code.FailedPrecondition,
      undefined,
      undefined,
      thrown,
    );
  }
  return new ConnectError('internal error', Code.Internal, undefined, undefined, thrown);
}
