/** Snapshots that earlier releases have damaged, and a way to damage new ones. */
import { onTestFinished, vi } from 'vitest';
import { KeyValueStore } from '../../../runtime/store/key-value-store.ts';

/**
 * Written by versions 0.2.0, 0.3.0 and 0.4.0, which all give these bytes. Revision 1024 is compacted. It has
 * deleted `gone`, put `a` and `b`, and deleted `last`, and a block of changes ends after `a`. Revision 1025
 * has put `c`. A compaction at 1025 and a size request arrived while the snapshot was open. The store with
 * the empty list had been restored before, which puts the whole revision into one block.
 */
export const damagedSnapshots = Object.entries({
  'is empty':
    'UkFGVEtWBQC9AAAAAAAAAAEAAAAAAASQQAAAAAAAAJBAAwEAAABhBAAAAAAAAJBAAAAAAAAAkEAAAAAAAADwPwEAAAAxAwEAAABi' +
    'BAAAAAAAAJBAAAAAAAAAkEAAAAAAAADwPwEAAAAyAwEAAABjBAAAAAAABJBAAAAAAAAEkEAAAAAAAADwPwEAAAAzAwMAAABvbGQE' +
    'AAAAAADoj0AAAAAAAAAAQAAAAAAA4I9AAQAAAHgOAAAAAAAAkEAGAAAAAAAAEEAAAAAAAAAQQJVmQ2g=',
  'lacks a put':
    'UkFGVEtWBQDMAAAAAAAAAAEAAAAAAASQQAAAAAAAAJBAAwEAAABhBAAAAAAAAJBAAAAAAAAAkEAAAAAAAADwPwEAAAAxAwEAAABi' +
    'BAAAAAAAAJBAAAAAAAAAkEAAAAAAAADwPwEAAAAyAwEAAABjBAAAAAAABJBAAAAAAAAEkEAAAAAAAADwPwEAAAAzAwMAAABvbGQE' +
    'AAAAAADoj0AAAAAAAAAAQAAAAAAA4I9AAQAAAHgOAAAAAAAAkEAPAQAAAGIQBAAAAGxhc3QGAAAAAAAAEEAAAAAAAAAQQFc8JCo=',
}).map(([list, text]) => ({ list, bytes: Buffer.from(text, 'base64') }));

export const pairsOfDamaged = [
  { key: 'a', value: '1' },
  { key: 'b', value: '2' },
  { key: 'c', value: '3' },
  { key: 'old', value: 'x' },
];

/** Makes all stores write snapshots without keys, until the returned function is called or the test ends. */
export function omitKeysFromSnapshots(): () => void {
  const spy = vi.spyOn(KeyValueStore.prototype, 'recordsFrom').mockReturnValue([]);
  onTestFinished(() => spy.mockRestore());
  return () => spy.mockRestore();
}
