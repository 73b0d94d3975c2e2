import { expect, it } from 'vitest';
import { lockPrefix, writeValue } from '../../../runtime/calls/locks/lock-commands.ts';
import { bytesOfText, keyOfText, prefixOf } from '../../../runtime/calls/store-keys.ts';
import { forMachine, forStore, prefix } from '../../../runtime/calls/store-prefix.ts';
import { encodeCommand } from '../../../runtime/raft/sessions/envelope.ts';
import { deletion, ifUnchanged, put, touch } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../runtime/store/requests.ts';
import { contentOf } from '../../../tools/inspect/run/command-contents.ts';
import { commandText } from '../../../tools/inspect/run/entry-text.ts';

const textOf = (bytes: Uint8Array) => commandText(Buffer.from(bytes).toString('base64'));
const wholeTextOf = (bytes: Uint8Array) => contentOf(Buffer.from(bytes).toString('base64'));
const putX = put(keyOfText('x'), bytesOfText('1'));
const call = (command: KvCommand) =>
  encodeCommand({ kind: 'call', session: 4, sequence: 9, acknowledged: 8, payload: encodeRequest(command) });

it('a command with a session has the text of its payload', () => {
  expect(textOf(call(putX))).toBe('x=1');
  expect(textOf(encodeCommand({ kind: 'plain', payload: encodeRequest(putX) }))).toBe('x=1');
  expect(textOf(encodeRequest(deletion(keyOfText('abc'))))).toBe('delete abc');
});

it.each([
  ['a\u202eb', 'a\\u202eb'],
  ['two\nlines', 'two\\nlines'],
  ['12345678901234567890123', '12345678901234567890123'],
  ['<b>&amp;', '<b>&amp;'],
  ['', ''],
])('the value %j stays text, in a store with or without users and in a simulation', (value, shown) => {
  const request = put(keyOfText('x'), bytesOfText(value));
  const withUser = encodeRequest(request, { name: keyOfText('root'), since: 3 });

  const labels = [encodeRequest(request), withUser, bytesOfText(`x=${value}`)].map(textOf);

  expect(labels).toEqual(Array(3).fill(`x=${shown}`));
  expect(wholeTextOf(withUser)).toBe(`put x=${shown}`);
});

it('a transaction is shown with all its keys and values, also if they are not UTF-8', () => {
  const key = keyOfText(`/${'büro'.repeat(20)}`);
  const request = ifUnchanged(key, 7, put(key, Uint8Array.of(0x6b, 0xff)));

  expect(
    wholeTextOf(forStore(call({ ...request, failure: [deletion(keyOfText('y'))] }))).split('\n'),
  ).toEqual([`if mod(/${'büro'.repeat(20)}) = 7`, `then put /${'büro'.repeat(20)}=k\\xff`, 'else delete y']);
});

it('a put that was cut off shows its key and the beginning of its value', () => {
  const request = encodeRequest(put(keyOfText('big'), bytesOfText('w'.repeat(30_000))));

  expect(wholeTextOf(request.subarray(0, 20))).toBe('big=wwwwwww');
});

it('the beginning and the end of a session are named', () => {
  expect(textOf(encodeCommand({ kind: 'open' }))).toBe('new session');
  expect(textOf(encodeCommand({ kind: 'close', session: 4 }))).toBe('end of session 4');
});

it('commands for locks say what happens to the lock', () => {
  const key = `${lockPrefix('nightly büro')}4.23` as ByteString;
  const request = put(key, writeValue({ ttlMs: 2000, server: 'n1' }));

  expect(textOf(forStore(call(request)))).toBe('request for lock nightly büro');
  expect(textOf(forStore(call(touch(key))))).toBe('renewal of lock nightly büro');
  expect(textOf(forStore(call(deletion(key))))).toBe('release of lock nightly büro');
  expect(textOf(forStore(call(ifUnchanged(key, 7, deletion(key)))))).toBe('expiry of lock nightly büro');
});

it('commands for maps name the map, the key and the value', () => {
  const key = `${prefixOf('map', 'users')}${keyOfText('anna')}` as ByteString;

  expect(textOf(forStore(call(put(key, bytesOfText('5')))))).toBe('users: anna=5');
  expect(textOf(forStore(call(deletion(key))))).toBe('delete users: anna');
});

it('a command of the program that begins like one for locks keeps its own text', () => {
  expect(textOf(forMachine(Uint8Array.of(...prefix(), ...bytesOfText('hello'))))).toContain('hello');
});
