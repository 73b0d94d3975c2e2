/**
 * Decides whether a call may run on this server: who calls, whether this server knows the current users and
 * roles, and whether its data can be trusted. Fast paths, streams, pages and all services ask here.
 */
import { Code, type ConnectError } from '@connectrpc/connect';
import type { Refusal } from '../../../../store/answers.ts';
import { AuthState, type ReadableAuth } from '../../../../store/auth/auth-state.ts';
import type { Caller } from '../../../../store/auth/caller.ts';
import type { EtcdBackend } from '../etcd-backend.ts';
import { connectErrorOf, errorOfRefusal, etcdError } from '../etcd-errors.ts';
import type { Identity } from './client.ts';

/**
 * When this server makes sure, by ReadIndex, that it has applied all acknowledged changes of users and roles.
 *
 * - `ordered`: only before a refusal. The request goes through the log or is a linearizable read, and the
 *   state machine checks it in that order.
 * - `confirmed`: always. Without a quorum the call fails.
 * - `local`: the answer comes from the applied state. As `confirmed` while authentication is enabled, else as
 *   `diagnostic`.
 * - `patient`: as `local`, but it also tries when there are no users. For rare calls.
 * - `diagnostic`: it tries if there are users. Without a quorum, it admits whom the applied users admit.
 */
export type Freshness = 'ordered' | 'confirmed' | 'local' | 'patient' | 'diagnostic';

export interface Rule<Subject = unknown> {
  /** Returns the reason for refusing the caller. Not called while authentication is disabled. */
  readonly needs: (auth: ReadableAuth, caller: Caller, subject: Subject) => Refusal | undefined;
  readonly freshness: Freshness;
  /**
   * Set if the answer has keys or values, which a server with the alarm CORRUPT must not serve. `shared`: any
   * server can answer. `own`: the client wants those of this server.
   */
  readonly data?: 'shared' | 'own';
}

/** Returns the error for a call that may not continue. */
export type Recheck = () => ConnectError | undefined;

export const anyUser: Rule['needs'] = (auth, caller) => auth.refusalOfUser(caller);
export const root: Rule['needs'] = (auth, caller) => auth.refusalOfRoot(caller);

/** How long a call that must work without a quorum waits for ReadIndex. */
const ATTEMPT_MS = 1000;
/** Refusals that a newer state may lift. A client would drop a valid token, or give up. */
const MAY_BE_OUTDATED: ReadonlySet<Code> = new Set([Code.Unauthenticated, Code.PermissionDenied]);
/** For a backend without users. */
const NO_USERS: ReadableAuth = new AuthState();

export interface GateDependencies {
  readonly node: EtcdBackend;
  /** Resolves when this server has applied its log again after a restart. Rejects with a ConnectError. */
  readonly recover: (signal: AbortSignal | undefined) => Promise<unknown>;
  /** Resolves when this server has applied all commands that were acknowledged before. Rejects likewise. */
  readonly confirm: (signal: AbortSignal | undefined) => Promise<unknown>;
}

export class Gate {
  readonly #node: EtcdBackend;
  readonly #dependencies: GateDependencies;
  #hasStarted = false;
  /** What all checks depend on, when it was last looked at. */
  #basis: readonly unknown[] = [];

  constructor(dependencies: GateDependencies) {
    this.#node = dependencies.node;
    this.#dependencies = dependencies;
  }

  /** The users and roles that this server has applied. */
  get auth(): ReadableAuth {
    return this.#node.auth?.() ?? NO_USERS;
  }

  /** The same object as long as {@link refusalOf} gives the same results, so that streams can skip it. */
  get basis(): object {
    const { auth } = this;
    const basis = [auth, auth.revision, auth.isEnabled, this.#isCorrupt()];
    if (basis.some((part, at) => part !== this.#basis[at])) this.#basis = basis;
    return this.#basis;
  }

  /** Resolves if the call may begin. Rejects with a ConnectError, also as soon as `signal` aborts. */
  async admit<Subject>(
    { client, signal }: { readonly client: Identity; readonly signal?: AbortSignal | undefined },
    rule: Rule<Subject>,
    subject: Subject,
  ): Promise<void> {
    const { freshness } = rule;
    // This server may not know a new token or grant yet, so it never refuses by an unconfirmed state.
    if (freshness === 'ordered' && this.refusalOf(client, rule, subject) === undefined) return;
    const mustConfirm = this.#mustConfirm(rule);
    if (mustConfirm) await this.#confirm(signal);
    const isConfirmed = mustConfirm || (this.#triesToConfirm(freshness) && (await this.#attempt()));
    if (signal?.aborted === true) throw connectErrorOf(signal.reason);
    const refusal = this.refusalOf(client, rule, subject);
    if (refusal === undefined) return;
    throw isConfirmed || !MAY_BE_OUTDATED.has(refusal.code) ? refusal : etcdError('noLeader', refusal);
  }

  /**
   * Judges by the applied state. That suffices after ReadIndex, and for data that was read from that state:
   * a revocation is applied before any later write.
   */
  refusalOf<Subject>(client: Identity, rule: Rule<Subject>, subject: Subject): ConnectError | undefined {
    try {
      const { caller } = client;
      const refusal = caller && rule.needs(this.auth, caller, subject);
      if (refusal !== undefined) return errorOfRefusal(refusal);
      return rule.data !== undefined && this.#isCorrupt() ? this.#corruptError(rule.data) : undefined;
    } catch (thrown) {
      return connectErrorOf(thrown);
    }
  }

  /**
   * True while the applied state may be arbitrarily old: after a restart, and while a server with an empty
   * disk receives the log. It would show data from before authentication was enabled or an alarm was raised.
   */
  get isStarting(): boolean {
    if (this.#hasStarted) return false;
    const { hasRecovered, leaderId } = this.#node.status();
    this.#hasStarted = hasRecovered !== false && this.#node.hasCaughtUp?.() !== false;
    return !this.#hasStarted && (hasRecovered === false || leaderId !== null);
  }

  #mustConfirm({ freshness, data }: Pick<Rule, 'freshness' | 'data'>): boolean {
    if (freshness === 'ordered' || freshness === 'confirmed') return true;
    if (freshness !== 'diagnostic') return this.auth.isEnabled || this.isStarting;
    return data !== undefined && this.isStarting && this.#hasLeader();
  }

  /** Authentication can only be enabled when there is a user. */
  #triesToConfirm(freshness: Freshness): boolean {
    const isInDoubt = freshness === 'patient' || this.auth.users.size > 0 || this.isStarting;
    return isInDoubt && this.#hasLeader();
  }

  #hasLeader(): boolean {
    return this.#node.status().leaderId !== null;
  }

  #attempt(): Promise<boolean> {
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
      // The call has not begun. After `request timed out`, its client would not know that.
      const isTimeout = connectErrorOf(thrown).rawMessage === etcdError('timeout').rawMessage;
      throw isTimeout ? etcdError('noLeader', thrown) : thrown;
    }
  }

  #isCorrupt(): boolean {
    return this.#node.isCorrupt?.() ?? this.#node.comparison?.isCorrupt === true;
  }

  /** Clients retry after the code Unavailable, which only helps if another server can answer. */
  #corruptError(data: Rule['data']): ConnectError {
    const { members, memberId } = this.#node.status();
    const hasOthers = members.some(({ id, isReachable }) => id !== memberId && isReachable);
    return etcdError(data === 'shared' && hasOthers ? 'corrupt' : 'corruptForGood');
  }
}
