/** Users and roles through the etcd3 npm package. Its own role tests cover the same cases. */
import {
  Etcd3,
  EtcdAuthenticationFailedError,
  EtcdPermissionDeniedError,
  EtcdRoleExistsError,
  EtcdRoleNotFoundError,
  EtcdRoleNotGrantedError,
  EtcdUserExistsError,
  EtcdUserNotFoundError,
  GRPCDeadlineExceededError,
  type IOptions,
} from 'etcd3';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { type Served, serve } from '../api/served.ts';

let served: Served;
let etcd: Etcd3;

const clientOf = (options: Partial<IOptions> = {}): Etcd3 => {
  const client = new Etcd3({ hosts: served.url, ...options });
  onTestFinished(() => client.close());
  return client;
};
const namesOf = (named: readonly { readonly name: string }[]) => named.map(({ name }) => name);

beforeEach(async () => {
  served = await serve();
  etcd = clientOf();
});

describe('a role', () => {
  it('is listed from its creation to its deletion', async () => {
    const role = await etcd.role('reader').create();
    expect(namesOf(await etcd.getRoles())).toEqual(['reader']);

    await role.delete();

    expect(await etcd.getRoles()).toEqual([]);
  });

  it('cannot be created twice', async () => {
    await etcd.role('reader').create();

    await expect(etcd.role('reader').create()).rejects.toThrow(EtcdRoleExistsError);
  });

  it('that does not exist cannot be deleted or granted a permission', async () => {
    const grant = { permission: 'Read', range: etcd.range({ prefix: 'a' }) } as const;

    await expect(etcd.role('reader').delete()).rejects.toThrow(EtcdRoleNotFoundError);
    await expect(etcd.role('reader').grant(grant)).rejects.toThrow(EtcdRoleNotFoundError);
  });

  it('has its permissions until they are revoked', async () => {
    const role = await etcd.role('reader').create();
    const grant = { permission: 'Read', range: etcd.range({ prefix: 'a' }) } as const;

    await role.grant(grant);
    expect(await role.permissions()).toEqual([grant]);
    await role.revoke(grant);

    expect(await role.permissions()).toEqual([]);
  });
});

describe('a user', () => {
  it('is listed, and cannot be created twice', async () => {
    await etcd.user('ann').create('password');

    expect(namesOf(await etcd.getUsers())).toEqual(['ann']);
    await expect(etcd.user('ann').create('password')).rejects.toThrow(EtcdUserExistsError);
  });

  it('that does not exist cannot be deleted', async () => {
    await expect(etcd.user('ann').delete()).rejects.toThrow(EtcdUserNotFoundError);
  });

  it('has a role from when it is granted until it is revoked', async () => {
    const [user, role] = [await etcd.user('ann').create('password'), await etcd.role('reader').create()];
    await expect(user.removeRole('reader')).rejects.toThrow(EtcdRoleNotGrantedError);
    await expect(user.addRole('writer')).rejects.toThrow(EtcdRoleNotFoundError);

    await user.addRole(role);
    expect(namesOf(await user.roles())).toEqual(['reader']);
    await user.removeRole(role);

    expect(await user.roles()).toEqual([]);
  });
});

describe('a client with a password', () => {
  const auth = { username: 'ann', password: 'password' };

  beforeEach(async () => {
    const writer = await etcd.role('writer').create();
    await writer.grant({ permission: 'Readwrite', range: etcd.range({ prefix: 'ann/' }) });
    await (await etcd.user('ann').create('password')).addRole(writer);
    await (await etcd.user('root').create('password')).addRole('root');
    await etcd.auth.authEnable();
  });

  it('writes the keys that its role permits, and no others', async () => {
    const ann = clientOf({ auth });

    await ann.put('ann/a').value('1');

    expect(await ann.get('ann/a').string()).toBe('1');
    await expect(ann.put('bob/a').value('1')).rejects.toThrow(EtcdPermissionDeniedError);
  });

  it('gets the errors for an exceeded deadline and a wrong password', async () => {
    const callOptions = { deadline: Date.now() - 1000 };
    const late = clientOf({ auth: { ...auth, callOptions } });
    const wrong = clientOf({ auth: { ...auth, password: 'wrong' } });

    await expect(late.put('ann/a').value('1')).rejects.toThrow(GRPCDeadlineExceededError);
    await expect(wrong.put('ann/a').value('1')).rejects.toThrow(EtcdAuthenticationFailedError);
  });

  it('authenticates again when its token is no longer valid', async () => {
    const [ann, root] = [clientOf({ auth }), clientOf({ auth: { ...auth, username: 'root' } })];
    await ann.put('ann/a').value('1');

    await root.user('ann').setPassword('password');
    await ann.put('ann/a').value('2');

    expect(await ann.get('ann/a').string()).toBe('2');
  });
});
