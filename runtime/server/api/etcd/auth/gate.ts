/**
 * Admission control: checks the caller's permissions, that this server's users and roles are current, and
 * that its data is not marked corrupt. All services, streams, endpoints and the fast path go through it.
 */
import { Code, type ConnectError } from '@connectrpc/connect';
import type { ReadableAuth } from '../../../../store/auth/auth-state.ts';
import type { Caller } from '../../../../store/auth/caller.ts';
import type { Rejection } from '../../../../store/results.ts';
import type { EtcdBackend } from '../etcd-backend.ts';
import { connectErrorOf, etcdError } from '../etcd-errors.ts';
import type { Identity } from './client.ts';

/**
 * When the gate runs ReadIndex to make sure that all acknowledged auth changes are applied locally.
 * - `ordered`: only before rejecting. The request is a command or a linearizable read, so the state machine
 *   checks it in log order.
 * - `confirmed`: always. The call fails without a quorum.
 * - `local`: for responses from the applied state. It behaves like `confirmed` while authentication is
 *   enabled, and like `diagnostic` otherwise.
 * - `patient`: like `local`, but attempts ReadIndex even if there are no users. For rare calls.
 * - `diagnostic`: best effort, if users exist. Without a quorum, the applied auth state decides.
 */
export type Freshness = 'ordered' | 'confirmed' | 'local' | 'patient' | 'diagnostic';

export interface Rule<Subject = unknown> {
  /** Returns the reason for refusing the caller. Not called while authentication is disabled. */
  readonly needs: (auth: ReadableAuth, caller: Caller, subject: Subject) => Rejection | undefined;
  readonly freshness: Freshness;
  /**
   * Set if the response contains keys or values, which a server must not serve under a CORRUPT alarm.
   * `shared`: any server could respond. `own`: the client wants this server's data.
   */
  readonly data?: 'shared' | 'own';
}

/** Returns an error if the call may not continue. */
export type Recheck = () => ConnectError | undefined;

export const anyUser: Rule['needs'] = (auth, caller) => auth.checkUser(caller);
export const root: Rule['needs'] = (auth, caller) => auth.checkRoot(caller);

/** How long a call that must work without a quorum waits for ReadIndex. */
const ATTEMPT_MS = 1000;
/**
 * Rejections that may be due to stale auth state. Unless ReadIndex has confirmed them, they are reported as
 * `no leader`, so that the client does not drop a valid token or give up.
 */
const MAY_BE_OUTDATED: ReadonlySet<Code> = new Set([Code.Unauthenticated, Code.PermissionDenied]);

export interface GateDependencies {
  readonly node: EtcdBackend;
  /** Waits until the log has been replayed after a restart. Rejects with a ConnectError. */
  readonly recover: (signal: AbortSignal | undefined) => Promise<unknown>;
  /** ReadIndex: waits until all acknowledged commands are applied locally. Rejects with a ConnectError. */
  readonly confirm: (signal: AbortSignal | undefined) => Promise<unknown>;
}

export class Gate {
  readonly #node: EtcdBackend;
  readonly #dependencies: GateDependencies;
  #hasStarted = false;
  /** The state on which all checks depend (auth state and CORRUPT alarm), as `basis` last saw it. */
  #basis: readonly unknown[] = [];

  constructor(dependencies: GateDependencies) {
    this.#node = dependencies.node;
    this.#dependencies = dependencies;
  }

  /** The users and roles that this server has applied. */
  get auth(): ReadableAuth {
    return this.#node.auth();
  }

  /**
   * An object that is replaced whenever a result of {@link authorize} may have changed. A stream can skip its
   * recheck as long as it gets the same object.
   */
  get basis(): object {
    const { auth } = this;
    const basis = [auth, auth.revision, auth.isEnabled, this.#node.isCorrupt()];
    if (basis.some((part, at) => part !== this.#basis[at])) this.#basis = basis;
    return this.#basis;
  }

  /**
   * Resolves if the call may proceed. Rejects with a ConnectError otherwise, or as soon as `signal` aborts.
   */
  async admit<Subject>(
    { client, signal }: { readonly client: Identity; readonly signal?: AbortSignal | undefined },
    rule: Rule<Subject>,
    subject: Subject,
  ): Promise<void> {
    const { freshness } = rule;
    // ReadIndex may be skipped only if the call is admitted. A rejection needs it, because a lagging server
    // may not have applied a new token or grant yet.
    if (freshness === 'ordered' && this.authorize(client, rule, subject) === undefined) return;
    const mustConfirm = this.#mustConfirm(rule);
    if (mustConfirm) await this.#confirm(signal);
    const isConfirmed = mustConfirm || (this.#shouldTryReadIndex(freshness) && (await this.#attempt()));
    if (signal?.aborted === true) throw connectErrorOf(signal.reason);
    const rejection = this.authorize(client, rule, subject);
    if (rejection === undefined) return;
    throw isConfirmed || !MAY_BE_OUTDATED.has(rejection.code) ? rejection : etcdError('noLeader', rejection);
  }

  /**
   * Checks the call against the locally applied auth state and alarms, and returns the error if it is
   * rejected. That check is sufficient after ReadIndex. It is also sufficient for data read from the applied
   * state, because a revocation is applied before any later write.
   */
  authorize<Subject>(client: Identity, rule: Rule<Subject>, subject: Subject): ConnectError | undefined {
    try {
      const { caller } = client;
      const rejection = caller && rule.needs(this.auth, caller, subject);
      if (rejection !== undefined) return etcdError(rejection);
      return rule.data !== undefined && this.#node.isCorrupt() ? this.#corruptError(rule.data) : undefined;
    } catch (thrown) {
      return connectErrorOf(thrown);
    }
  }

  /**
   * True while the applied state may be arbitrarily stale: after a restart, or while a server with an empty
   * disk catches up. That state could predate an alarm or the enabling of authentication.
   */
  get isStarting(): boolean {
    if (this.#hasStarted) return false;
    const { hasRecovered, leaderId } = this.#node.status();
    this.#hasStarted = hasRecovered && this.#node.hasCaughtUp();
    return !this.#hasStarted && (!hasRecovered || leaderId !== null);
  }

  #mustConfirm({ freshness, data }: Pick<Rule, 'freshness' | 'data'>): boolean {
    if (freshness === 'ordered' || freshness === 'confirmed') return true;
    if (freshness !== 'diagnostic') return this.auth.isEnabled || this.isStarting;
    return data !== undefined && this.isStarting && this.#hasLeader();
  }

  /**
   * Whether to attempt a best-effort ReadIndex. A running server without users normally skips it, because
   * authentication cannot be enabled before a user exists.
   */
  #shouldTryReadIndex(freshness: Freshness): boolean {
    const isInDoubt = freshness === 'patient' || this.auth.users.size > 0 || this.isStarting;
    return isInDoubt && this.#hasLeader();
  }

  #hasLeader(): boolean {
    return this.#node.status().leaderId !== null;
  }

  #attempt(): Promise<boolean> {
    // This fails without a quorum. A node that stops reports why itself.
    return this.#dependencies.confirm(AbortSignal.timeout(ATTEMPT_MS)).then(
      () => true,
      () => false,
    );
  }

  async #confirm(signal: AbortSignal | undefined): Promise<void> {
    try {
      if (this.isStarting) await this.#dependencies.recover(signal);
      await this.#dependencies.confirm(signal);
    } catch (thrown) {
      // The call was not executed, but `request timed out` would tell the client that it may have been.
      const isTimeout = connectErrorOf(thrown).rawMessage === etcdError('timeout').rawMessage;
      throw isTimeout ? etcdError('noLeader', thrown) : thrown;
    }
  }

  /**
   * The error under a CORRUPT alarm. Clients retry on Unavailable, so that code is used only if another
   * server can serve the call.
   */
  #corruptError(data: Rule['data']): ConnectError {
    const { members, memberId } = this.#node.status();
    const hasOthers = members.some(({ id, isReachable }) => id !== memberId && isReachable);
    return etcdError(data === 'shared' && hasOthers ? 'corrupt' : 'corruptPermanently');
  }
}
