import { expect, it } from 'vitest';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { writeAll } from '../contracts/snapshot-pieces.ts';
import { ask, compact, del, key, put, range } from './kv-driver.ts';

/** Written by version 0.1.0, after the commands below. */
const released = Buffer.from(
  'UkFGVEtWAQC1AAAAAAAAAAEAAAAAAAAYQAAAAAAAAAhAAgIAAABuMQMAAABvbmUBAAAACAAAAGh0dHA6Ly9hAwEAAABhBAAAAAAAAAhAAAAAAAAA' +
    'AEAAAAAAAAAAQAEAAAAyAwEAAABiBAAAAAAAABBAAAAAAAAAEEAAAAAAAADwPwEAAAAzBQAAAAAAABRAAwEAAABjBAAAAAAAABhAAAAAAAAAGEAA' +
    'AAAAAADwPwEAAAB4BgAAAAAAAAhAAAAAAAAAEED8dFYv',
  'base64',
);
const commands = [
  { kind: 'announce', member: key('n1'), name: key('one'), clientUrls: [key('http://a')] } as const,
  put('a', '1'),
  put('a', '2'),
  put('b', '3'),
  del('b'),
  put('c', 'x'),
  compact(3),
];

it('a snapshot of the first release is restored, and the same state still gives the same bytes', () => {
  const [restored, machine] = [new KeyValueMachine(), new KeyValueMachine()];
  for (const command of commands) ask(machine, command);
  writeAll(restored.restore(), [released]);

  expect(ask(restored, range('a', { rangeEnd: key('\0'), revision: 4 }))).toMatchObject({
    revision: 6,
    kvs: [
      { key: 'a', value: '2', version: 2 },
      { key: 'b', value: '3' },
    ],
  });
  expect(ask(restored, { kind: 'alarms' })).toMatchObject({ members: [] });
  for (const each of [restored, machine]) {
    const piece = each.snapshot().next() ?? new Uint8Array(0);
    expect(released.equals(piece)).toBe(true);
  }
});
