import { expect, it } from 'vitest';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KeyValueStore } from '../../../runtime/store/key-value-store.ts';
import { wholeOf, writeAll } from '../contracts/snapshot-pieces.ts';
import { damagedSnapshots, pairsOfDamaged } from './damaged-snapshots.ts';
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

it.each(damagedSnapshots)(
  'a revision whose list $list is unwatchable until the next compaction',
  ({ bytes }) => {
    const [first, second] = [new KeyValueMachine(), new KeyValueMachine()];

    writeAll(first.restore(), [bytes]);
    writeAll(second.restore(), [wholeOf(first.snapshot())]);

    for (const machine of [first, second]) {
      const store = machine.readable as KeyValueStore;
      expect(ask(machine, range('a', { rangeEnd: key('\0') }))).toMatchObject({ kvs: pairsOfDamaged });
      expect([store.incompleteRevision, store.firstWatchable, store.mayStartAt(1024)]).toEqual([
        1024,
        1025,
        false,
      ]);
      ask(machine, compact(1025));
      expect([store.incompleteRevision, store.firstWatchable]).toEqual([undefined, 1025]);
    }
  },
);
