/** An API server on a follower that applies the log only when a request makes it catch up. */

import { randomBytes } from 'node:crypto';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { onTestFinished } from 'vitest';
import { NoLeaderError } from '../../../../runtime/base/errors.ts';
import { ApiServer, type ApiServerOptions } from '../../../../runtime/server/api/api-server.ts';
import { DEFAULT_TOKEN_EXPIRY, Tokens } from '../../../../runtime/server/api/etcd/auth/tokens.ts';
import type { EtcdBackend } from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import { corruptionCheck } from '../../../../runtime/server/backend/corrupt-members.ts';
import { ROOT } from '../../../../runtime/store/auth/auth-state.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { AuthChange, KvCommand } from '../../../../runtime/store/requests.ts';
import { localBackend } from '../../../../tools/verification/fuzz/local-backend.ts';
import { key } from '../../store/kv-driver.ts';
import { FakeNode, n1 } from '../api/fake-node.ts';

export const addUser = (name: string): AuthChange => ({
  action: 'addUser',
  user: key(name),
  password: randomBytes(4),
});
export const ENABLE = { action: 'enable', secret: randomBytes(32) } as const;
const permission = { type: 'readwrite', key: key('a'), rangeEnd: key('b') } as const;

/** `root` and `admin` have the root role, `ann` may access keys with the prefix a, and `eve` nothing. */
export const USERS: readonly AuthChange[] = [
  ...['root', 'admin', 'ann', 'eve'].map(addUser),
  { action: 'addRole', role: key('app') },
  { action: 'grantPermission', role: key('app'), permission },
  { action: 'grantRole', user: ROOT, role: ROOT },
  { action: 'grantRole', user: key('admin'), role: ROOT },
  { action: 'grantRole', user: key('ann'), role: key('app') },
];

export class LaggingFollower {
  readonly leader = new KeyValueMachine();
  readonly follower = new KeyValueMachine();
  /** Provides the status, and records membership changes and leadership transfers. */
  readonly fake = new FakeNode();
  readonly #unapplied: Uint8Array[] = [];
  hasQuorum = true;
  hasCaughtUp = true;
  openSnapshots = 0;

  constructor() {
    for (const machine of [this.leader, this.follower]) machine.onVersion(STORE_VERSION);
  }

  /** Commits commands as root, on the leader only. */
  commit(...commands: readonly (KvCommand | AuthChange)[]): void {
    for (const each of commands) {
      const caller = this.leader.auth.isEnabled ? { name: ROOT, since: 0 } : undefined;
      this.#append(
        encodeRequest('action' in each && !('kind' in each) ? { kind: 'auth', change: each } : each, caller),
      );
    }
  }

  catchUp(): void {
    for (const command of this.#unapplied.splice(0)) this.follower.apply(command);
  }

  loseQuorum(): void {
    this.hasQuorum = false;
    this.fake.leaderId = null;
  }

  /** The token that the user would get by authenticating with the leader now. */
  tokenOf(name: string): string {
    const { users, secret } = this.leader.auth;
    const caller = { name: key(name), since: users.get(key(name))?.since ?? 1 };
    return new Tokens(DEFAULT_TOKEN_EXPIRY).issue(caller, secret);
  }

  async serve(options: Partial<ApiServerOptions> = {}) {
    const server = await ApiServer.start({ node: this.#backend(), host: '127.0.0.1', port: 0, ...options });
    onTestFinished(() => server.close(0));
    const url = `http://${server.address}`;
    return { url, transport: createGrpcTransport({ baseUrl: url }) };
  }

  #append(command: Uint8Array): Uint8Array {
    this.#unapplied.push(command);
    return this.leader.apply(command);
  }

  #reachLeader(): void {
    if (!this.hasQuorum) throw new NoLeaderError('There is no quorum.');
    this.catchUp();
  }

  #backend(): EtcdBackend {
    const { follower, fake } = this;
    return {
      ...localBackend(follower),
      propose: async (command) => {
        this.#reachLeader();
        const answer = this.#append(command);
        this.catchUp();
        return answer;
      },
      read: async (query) => {
        this.#reachLeader();
        this.hasCaughtUp = true;
        return follower.query(query);
      },
      hasCaughtUp: () => this.hasCaughtUp,
      isCorrupt: corruptionCheck(follower, n1),
      snapshot: () => {
        this.openSnapshots += 1;
        return { next: () => new Uint8Array(65_536), close: () => void this.openSnapshots-- };
      },
      changeMembers: (change) => fake.changeMembers(change),
      transferLeadership: (member) => fake.transferLeadership(member),
      askLeader: (query) => fake.askLeader(query),
      requireVersion: async () => undefined,
      status: () => fake.status(),
      store: () => follower.readable,
      identity: () => fake.status(),
    };
  }
}
