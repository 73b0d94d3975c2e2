/**
 * Clients that change users and permissions at random servers, and then try old and new passwords and tokens
 * at all of them.
 */

import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Outcome } from '../../workload/store.ts';
import { ClientLoops } from '../client-loops.ts';
import { eventually } from '../eventually.ts';
import { type Access, base64, DENIAL, Gateway, reasonOf } from '../gateway.ts';
import { History, textOfIllegal } from '../history.ts';
import { type AccountCall, type AccountChange, accountModel } from './account-model.ts';

export interface AuthClientsOptions {
  readonly servers: readonly Server[];
  readonly access: Access;
  /** A call without a response after this time has an unknown outcome. */
  readonly timeoutMs: number;
  readonly random: SeededRandom;
  readonly onViolation: (message: string) => void;
}

interface Server {
  readonly name: string;
  readonly endpoint: string;
}

interface Login {
  readonly password: string;
  /** Null: the call has no token. */
  readonly token: string | null;
}

interface User {
  /** The user name. It is also the name of the user's role, and the key that this role may read and write. */
  readonly name: string;
  /** The passwords that may have been set, and the auth tokens that were obtained, newest first. */
  readonly passwords: string[];
  readonly logins: Login[];
  /** The initial changes, which grant the user access. Later changes are random. */
  readonly planned: AccountChange[];
  unknownChanges: number;
}

const CLIENTS = 2;
const PAUSE_MS = 1000;
const JUDGE_MS = 60_000;
/**
 * A user is replaced after this many changes with an unknown outcome, because each of them can double the
 * work of the linearizability checker.
 */
const MAX_UNKNOWN_PER_USER = 4;
/**
 * Changes that grant access are drawn more often than those that revoke it, because access needs all three of
 * a user, a role and a permission.
 */
const CHANGES: readonly AccountChange[] = [
  ...(['addUser', 'changePassword', 'grantRole', 'grantPermission'] as const).flatMap((op) => [op, op, op]),
  'deleteUser',
  'revokeRole',
  'revokePermission',
];
const WITH_TOKEN = ['get', 'serializableGet', 'put', 'watch', 'getUser', 'listMembers'] as const;
/** The errors for a change that conflicts with the state of the user. */
const REJECTION = /user name (already exists|not found)|is not granted/;

export class AuthClients {
  readonly counts = { changes: 0, accepted: 0, denied: 0, unanswered: 0, undecided: 0 };
  readonly #options: AuthClientsOptions;
  readonly #gateway: Gateway;
  readonly #history = new History(accountModel);
  readonly #users: User[] = [];
  #lastNumber = 0;
  readonly #loops = new ClientLoops();

  constructor(options: AuthClientsOptions) {
    this.#options = options;
    this.#gateway = new Gateway(options.timeoutMs, options.access);
  }

  /** Enables authentication, gives all clients root's auth token, and plans the first users. */
  async enable(): Promise<void> {
    const root = { name: 'root', password: 'torture' };
    // An attempt without a response may have succeeded. The retry then fails with an error that matches
    // `ifRepeated`, which counts as success.
    const retry = (path: string, body: object, ifRepeated: RegExp) =>
      eventually(path, async () => decided(await this.#callAny(path, body, { token: null }), ifRepeated));
    await retry('auth/user/add', root, REJECTION);
    await retry('auth/user/grant', { user: 'root', role: 'root' }, REJECTION);
    await retry('auth/enable', {}, DENIAL);
    // A lagging server may still serve requests without authentication. Once a login has succeeded on it, it
    // has applied the change.
    for (const { endpoint } of this.#options.servers) {
      const login = () =>
        this.#gateway.call<{ token: string }>(endpoint, 'auth/authenticate', root, { token: null });
      this.#options.access.token = (await eventually('the login of root', login)).token;
    }
    for (let slot = 0; slot < CLIENTS; slot += 1)
      await eventually('adding a role', () => this.#replaceUser(slot));
  }

  start(): void {
    this.#loops.start(CLIENTS, (slot) => this.#act(slot));
  }

  /** Resolves when every call has an outcome. */
  stop(): Promise<void> {
    return this.#loops.stop();
  }

  /** After the faults, probes the latest users once more on every server, and checks the history. */
  async finish(): Promise<void> {
    for (const user of this.#users)
      for (const server of this.#options.servers) {
        for (const password of user.passwords.slice(0, 2))
          await eventually(`a login at ${server.name}`, () => this.#authenticate(server, user, password));
        for (const login of user.logins.slice(0, 2))
          await eventually(`a get at ${server.name}`, () => this.#useToken(server, user, 'get', login));
      }
    const verdict = this.#history.judge(JUDGE_MS);
    if (verdict.verdict === 'undecided') this.counts.undecided = verdict.undecidedKeys.length;
    if (verdict.verdict === 'illegal') this.#options.onViolation(textOfIllegal(verdict));
  }

  close(): void {
    this.#gateway.close();
  }

  async #act(slot: number): Promise<number> {
    const { random, servers } = this.#options;
    const user = this.#users[slot] as User;
    if (user.unknownChanges >= MAX_UNKNOWN_PER_USER) await this.#replaceUser(slot);
    else {
      const op = user.planned.shift() ?? random.pick(CHANGES);
      await this.#change(random.pick(servers), user, op);
      // Probe immediately after the acknowledgement, when a follower is most likely to lag.
      await Promise.all(servers.map((server) => this.#probe(server, user, setsPassword(op))));
    }
    return PAUSE_MS * random.fraction();
  }

  async #replaceUser(slot: number): Promise<Outcome<unknown>> {
    const name = this.#unique('user');
    const outcome = await this.#callAny('auth/role/add', { name });
    if (outcome.kind !== 'ok') return outcome;
    // The empty password and the call without a token must always be denied.
    const [passwords, logins] = [[''], [{ password: 'no token', token: null }]];
    this.#users[slot] = {
      name,
      passwords,
      logins,
      planned: ['grantPermission', 'addUser', 'grantRole'],
      unknownChanges: 0,
    };
    return outcome;
  }

  async #change({ name, endpoint }: Server, user: User, op: AccountChange): Promise<void> {
    const password = setsPassword(op) ? this.#unique('pässword') : '';
    const [path, body] = requestFor(op, user.name, password);
    const send = async () => decided(await this.#gateway.call(endpoint, path, body), REJECTION);
    const outcome = await this.#history.record(name, { op, user: user.name, password }, send, Boolean);
    const mayHaveEffect = outcome.kind === 'ok' ? outcome.answer : outcome.kind === 'unknown';
    if (mayHaveEffect && setsPassword(op)) user.passwords.unshift(password);
    if (outcome.kind === 'unknown') user.unknownChanges += 1;
    else if (mayHaveEffect) this.counts.changes += 1;
  }

  async #probe(server: Server, user: User, hasNewPassword: boolean): Promise<void> {
    const { random } = this.#options;
    const recent = <Item>(items: readonly Item[]) =>
      random.pick(items.slice(0, random.chance(0.1) ? undefined : 2));
    const calls = WITH_TOKEN.map((op) => this.#useToken(server, user, op, recent(user.logins)));
    const lacksToken = user.logins[0]?.password !== user.passwords[0];
    if (hasNewPassword || random.chance(lacksToken ? 0.5 : 0.1))
      calls.push(this.#authenticate(server, user, recent(user.passwords)));
    await Promise.all(calls);
  }

  #authenticate(server: Server, user: User, password: string): Promise<Outcome<boolean>> {
    return this.#record(server, { op: 'authenticate', user: user.name, password }, async () => {
      const body = { name: user.name, password };
      const outcome = await this.#gateway.call<{ token: string }>(
        server.endpoint,
        'auth/authenticate',
        body,
        { token: null },
      );
      if (outcome.kind === 'ok' && !user.logins.some((login) => login.password === password))
        user.logins.unshift({ password, token: outcome.answer.token });
      return outcome;
    });
  }

  #useToken(server: Server, user: User, op: (typeof WITH_TOKEN)[number], { password, token }: Login) {
    const key = base64(user.name);
    const call = (path: string, body: object) => this.#gateway.call(server.endpoint, path, body, { token });
    const requests = {
      get: () => call('kv/range', { key }),
      serializableGet: () => call('kv/range', { key, serializable: true }),
      put: () => call('kv/put', { key, value: key }),
      listMembers: () => call('cluster/member/list', { linearizable: true }),
      getUser: () => call('auth/user/get', { name: user.name }),
      watch: () => this.#createWatch(server, key, token),
    };
    return this.#record(server, { op, user: user.name, password }, requests[op]);
  }

  async #createWatch({ endpoint }: Server, key: string, token: string | null): Promise<Outcome<unknown>> {
    const responses = this.#gateway.stream<{ cancel_reason?: string }>(
      endpoint,
      'watch',
      { create_request: { key } },
      { token },
    );
    try {
      for await (const { cancel_reason: reason } of responses)
        return reason === undefined ? { kind: 'ok', answer: null } : { kind: 'refused', reason };
      return { kind: 'unknown', reason: 'the stream has ended' };
    } catch (thrown) {
      return { kind: 'unknown', reason: reasonOf(thrown) };
    }
  }

  async #record(server: Server, input: AccountCall, send: () => Promise<Outcome<unknown>>) {
    const outcome = await this.#history.record(
      server.name,
      input,
      async () => decided(await send(), DENIAL),
      Boolean,
    );
    if (outcome.kind === 'ok') this.counts[outcome.answer ? 'accepted' : 'denied'] += 1;
    else this.counts.unanswered += 1;
    return outcome;
  }

  #callAny(path: string, body: object, options: { readonly token?: null } = {}) {
    const { random, servers } = this.#options;
    return this.#gateway.call(random.pick(servers).endpoint, path, body, options);
  }

  #unique(word: string): string {
    this.#lastNumber += 1;
    return `${word}${this.#lastNumber}`;
  }
}

const setsPassword = (op: AccountChange) => op === 'addUser' || op === 'changePassword';

/**
 * Maps an outcome to true if the call was accepted, and to false if it failed with `error`. Any other failure
 * says nothing about the user's state, and is returned unchanged.
 */
function decided(outcome: Outcome<unknown>, error: RegExp): Outcome<boolean> {
  if (outcome.kind === 'ok') return { kind: 'ok', answer: true };
  return error.test(outcome.reason) ? { kind: 'ok', answer: false } : outcome;
}

function requestFor(
  op: AccountChange,
  name: string,
  password: string,
): readonly [path: string, body: object] {
  const key = base64(name);
  const requests = {
    addUser: ['auth/user/add', { name, password }],
    changePassword: ['auth/user/changepw', { name, password }],
    deleteUser: ['auth/user/delete', { name }],
    grantRole: ['auth/user/grant', { user: name, role: name }],
    revokeRole: ['auth/user/revoke', { name, role: name }],
    grantPermission: ['auth/role/grant', { name, perm: { permType: 'READWRITE', key } }],
    revokePermission: ['auth/role/revoke', { role: name, key }],
  } as const;
  return requests[op];
}
