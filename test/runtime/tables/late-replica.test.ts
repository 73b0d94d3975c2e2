/** One replica of a shard lags in applying the log while the shard's key range migrates. */

import { expect, it } from 'vitest';
import { bytesOfText, textOfBytes } from '../../../runtime/calls/store-keys.ts';
import type { SlicedWork } from '../../../runtime/raft/state-machine.ts';
import { deletion, onlyKey, range } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { migrate } from '../../../runtime/tables/migration.ts';
import { ShardClient } from '../../../runtime/tables/shard-client.ts';
import { initializeShard, rowKey } from '../../../runtime/tables/shard-state.ts';
import { eventually } from '../../product/server/eventually.ts';
import { Journal } from '../../product/server/opened-nodes.ts';
import { OpenedHosts } from '../groups/opened-hosts.ts';
import { leading, migrationOf, places, rowsIn, write } from './migrated-shards.ts';

/** A replica with this machine applies nothing after the command 'wait' until it is released. */
class LateMachine extends Journal {
  isReleased = false;

  applyInSlices(command: Uint8Array): Uint8Array | SlicedWork {
    if (textOfBytes(command) !== 'wait') return this.apply(command);
    const own = command.slice();
    return { next: () => (this.isReleased ? this.apply(own) : null), abandon: () => undefined };
  }
}

const row = rowKey('row' as ByteString);

/** Two shards. The first one owns the whole key range, and its replica on h3 lags. */
async function openParts() {
  const hosts = await OpenedHosts.open();
  const late = new LateMachine();
  const open = (name: 'h1' | 'h2' | 'h3') => {
    const stateMachine = name === 'h3' ? late : new Journal();
    return hosts.host(name).openGroup('first', { priorities: { h1: 1 }, stateMachine });
  };
  const [leader, , behind] = await Promise.all([open('h1'), open('h2'), open('h3')]);
  const [second] = await hosts.group('second');
  if (second === undefined) throw new Error('h1 has not opened the second group.');
  await initializeShard(leader.sharedStore, places);
  await eventually('h1 leads', () => leader.status().leaderId === 'h1');
  return { leader, late, source: leader.sharedStore, behind: behind.sharedStore, target: second.sharedStore };
}

it('a replica that applies the seal late serves no key', async () => {
  const { leader, late, source, behind, target } = await openParts();
  expect(await write([source], 'row')).toBe(1);
  const client = new ShardClient(behind);
  expect(await client.read('row', () => range(onlyKey(row)))).toMatchObject({ owned: places });
  await leader.propose(bytesOfText('wait'));

  expect(await migrate({ migration: migrationOf(1), source, target, ...leading })).toBe(true);

  const answers = [client.read('row', () => range(onlyKey(row))), client.change('row', deletion(row))];
  late.isReleased = true;

  expect(await Promise.all(answers)).toEqual([undefined, undefined]);
  expect(await rowsIn(target)).toEqual(['row']);
});
