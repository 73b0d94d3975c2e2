import { Code, ConnectError } from '@connectrpc/connect';
import { expect, it, vi } from 'vitest';
import { Passwords } from '../../../../runtime/server/api/etcd/auth/passwords.ts';

it('a hash matches its password only, and does not contain it', async () => {
  const passwords = new Passwords();

  const hash = await passwords.hash('correct horse');

  expect(Buffer.from(hash).includes('correct')).toBe(false);
  expect(await passwords.matches('correct horse', hash)).toBe(true);
  expect(await passwords.matches('correct house', hash)).toBe(false);
});

it('two hashes of a password differ', async () => {
  const passwords = new Passwords();

  expect(await passwords.hash('same')).not.toEqual(await passwords.hash('same'));
});

it.each([
  ['an unknown user', undefined],
  ['a user without a password', new Uint8Array(0)],
])('no password matches the hash of %s', async (_who, hash) => {
  expect(await new Passwords().matches('', hash)).toBe(false);
});

it('password checks are rejected while too many are queued, and accepted afterwards', async () => {
  const passwords = new Passwords(1);
  const first = passwords.hash('first');

  await expect(passwords.hash('second')).rejects.toMatchObject({
    rawMessage: 'etcdserver: too many requests',
  });
  await first;

  expect(await passwords.hash('third')).toHaveLength((await first).length);
});

it('password checks are rejected while too many bytes are queued', async () => {
  const passwords = new Passwords();
  const first = passwords.hash('x'.repeat(8 * 1024 * 1024));

  await expect(passwords.hash('second')).rejects.toThrow('too many requests');
  await first;
});

it('a cancelled password check leaves the queue immediately, and the others keep their order', async () => {
  const passwords = new Passwords(3, 1);
  const client = new AbortController();
  const ended: string[] = [];
  const note = (name: string) => () => ended.push(name);
  const first = passwords.hash('first').then(note('first'));
  const abandoned = passwords.matches('abandoned', undefined, client.signal).catch(note('abandoned'));
  const third = passwords.hash('third').then(note('third'));

  client.abort();
  await abandoned;
  await Promise.all([first, third, passwords.hash('fourth').then(note('fourth'))]);

  expect(ended).toEqual(['abandoned', 'first', 'third', 'fourth']);
});

it('a slow password check does not hold up the next one', async () => {
  const [passwords, client] = [new Passwords(100, 2), new AbortController()];
  const slow = passwords.matches('password', Buffer.from(`$2a$14$${'a'.repeat(53)}`), client.signal);
  const fast = passwords.matches('password', Buffer.from(`$2a$04$${'a'.repeat(53)}`));

  const first = await Promise.race([slow.then(() => 'slow'), fast.then(() => 'fast')]);
  client.abort();

  expect(first).toBe('fast');
});

it('logins in a row use one thread', async () => {
  const passwords = new Passwords();
  const hash = await passwords.hash('password', undefined, 'bcrypt');
  const onWorker = vi.fn();
  process.on('worker', onWorker);

  for (const password of ['password', 'wrong'])
    expect(await passwords.matches(password, hash)).toBe(password === 'password');

  process.off('worker', onWorker);
  expect(onWorker).not.toHaveBeenCalled();
});

it('verifying a bcrypt hash does not block the event loop, and stops when the client cancels', async () => {
  const client = new AbortController();
  const hash = Buffer.from(`$2a$14$${'a'.repeat(53)}`);
  const verified = new Passwords().matches('password', hash, client.signal);

  setImmediate(() => client.abort(new ConnectError('gone', Code.Canceled)));

  await expect(verified).rejects.toThrow('[canceled] gone');
});

it('as in etcd, bcrypt reads the first 72 bytes of a password, even if that splits a character', async () => {
  const passwords = new Passwords();
  const hash = Buffer.from('$2a$04$NxUdBG3cZ.Nkk7TL77T4EOoSIZRpOO443tuikcDNdsd7ykodPUxMK');

  expect(await passwords.matches(`${'x'.repeat(71)}😀 and more`, hash)).toBe(true);
  expect(await passwords.matches(`${'x'.repeat(71)}y`, hash)).toBe(false);
});

it('a stored hash of the empty password matches nothing', async () => {
  const passwords = new Passwords();
  const ofBcrypt = Buffer.from('$2b$04$ZokqR/FK6rXwNX2U2cNihO8.lzgpqJq3NtwTJW5WwIt7um0NR/NGy');

  for (const hash of [await passwords.hash(''), ofBcrypt])
    for (const password of ['', '\0', `${'\0'.repeat(72)}x`])
      expect(await passwords.matches(password, hash)).toBe(false);
});
