/** The sequential specification of a user with one role, which has one permission. */

import type { Model } from '../../../judge/model.ts';
import { UNKNOWN } from '../../../judge/operation.ts';

export interface Account {
  /** Null while the user does not exist. */
  readonly password: string | null;
  readonly hasRole: boolean;
  /** Whether the role has the permission. */
  readonly isPermitted: boolean;
}

type Rule = (account: Account, password: string) => Account | false;

const exists = ({ password }: Account) => password !== null;

/** Each rule returns the next state if the call succeeds, and false if it is rejected. */
const changes = {
  addUser: (account, password) => !exists(account) && { ...account, password },
  changePassword: (account, password) => exists(account) && { ...account, password },
  deleteUser: (account) => exists(account) && { ...account, password: null, hasRole: false },
  grantRole: (account) => exists(account) && { ...account, hasRole: true },
  revokeRole: (account) => account.hasRole && { ...account, hasRole: false },
  grantPermission: (account) => ({ ...account, isPermitted: true }),
  revokePermission: (account) => account.isPermitted && { ...account, isPermitted: false },
} satisfies Record<string, Rule>;

const isAuthenticated: Rule = (account, password) => account.password === password && account;
const isAuthorized: Rule = (account, password) =>
  account.hasRole && account.isPermitted && isAuthenticated(account, password);

/**
 * No password is set twice, so an auth token is valid if and only if the password that obtained it is
 * current.
 */
const probes = {
  authenticate: isAuthenticated,
  getUser: isAuthenticated,
  listMembers: isAuthenticated,
  get: isAuthorized,
  serializableGet: isAuthorized,
  put: isAuthorized,
  watch: isAuthorized,
} satisfies Record<string, Rule>;

export type AccountChange = keyof typeof changes;
type AccountProbe = keyof typeof probes;
const rules: Readonly<Record<AccountChange | AccountProbe, Rule>> = { ...changes, ...probes };

export interface AccountCall {
  readonly op: AccountChange | AccountProbe;
  readonly user: string;
  /** The password that is set or tried, or with which the auth token was obtained. */
  readonly password: string;
}

/** The output is true if the call was accepted. */
export const accountModel: Model<Account, AccountCall, boolean> = {
  name: 'account',
  init: () => ({ password: null, hasRole: false, isPermitted: false }),
  partition: ({ user }) => user,
  canonical: ({ password, hasRole, isPermitted }) => `${password} ${hasRole} ${isPermitted}`,
  step(account, { op, password }, output) {
    const next = rules[op](account, password);
    return { ok: output === UNKNOWN || output === (next !== false), state: next || account };
  },
  nature: ({ op }, output) => (op in probes || output === false ? 'observes' : 'builds'),
  dependsOn: () => true,
};
