import { expect, it } from 'vitest';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KvCommand } from '../../../runtime/store/requests.ts';
import { answerTo, ask, compact, del, key, put } from './kv-driver.ts';

/** The hash of the whole store, and the number of its parts. */
function hashOf(machine: KeyValueMachine, revision = 0): { hash: number; parts: number } {
  let [from, seed, parts] = [key(''), 0, 0];
  do {
    const answer = answerTo(machine, { kind: 'hash', revision, from, seed });
    if (answer?.kind !== 'hash') throw new Error('The question about the checksum was not answered.');
    from = answer.next;
    seed = answer.hash;
    parts += 1;
  } while (from !== '');
  return { hash: seed, parts };
}

function machineAfter(...commands: KvCommand[]): KeyValueMachine {
  const machine = new KeyValueMachine();
  for (const command of commands) answerTo(machine, command);
  return machine;
}

it('the hash differs if a value, a key, a revision, a deletion or a compaction differs', () => {
  const hashes = [
    [],
    [put('a', '1')],
    [put('a', '2')],
    [put('b', '1')],
    [put('a', '1'), put('a', '1')],
    [put('a', '1'), del('a')],
    [put('a', '1'), put('a', '1'), compact(3)],
    [put('b', '1'), put('a', '1')],
  ].map((commands) => hashOf(machineAfter(...commands)).hash);

  expect(new Set(hashes).size).toBe(hashes.length);
  expect(hashOf(machineAfter(put('a', '1')))).toEqual(hashOf(machineAfter(put('a', '1'))));
});

it('the hash at a revision does not change later', () => {
  const machine = machineAfter(put('a', '1'), put('b', '1'), del('a'));
  const then = hashOf(machine).hash;

  for (const command of [put('a', '2'), del('b'), put('c')]) answerTo(machine, command);

  expect(hashOf(machine, 4).hash).toBe(then);
  expect(hashOf(machine).hash).not.toBe(then);
});

it('the hash of a large store is computed in parts, and includes the last part', () => {
  const puts = Array.from({ length: 12_000 }, (_, at) => put(`k${10_000 + at}`, 'x'));
  const [one, other] = [machineAfter(...puts), machineAfter(...puts)];

  answerTo(one, put('k21999', '1'));
  answerTo(other, put('k21999', '2'));

  expect(hashOf(one).parts).toBeGreaterThan(2);
  expect(hashOf(one).hash).not.toBe(hashOf(other).hash);
});

it('the hash at a compacted or future revision is rejected', () => {
  const machine = machineAfter(put('a'), put('a'), compact(3));
  const at = (revision: number) => ask(machine, { kind: 'hash', revision, from: key(''), seed: 0 });

  expect([at(2), at(4)]).toEqual(['compacted', 'futureRevision']);
  expect(at(3)).toMatchObject({ revision: 3, hashRevision: 3, compactRevision: 3 });
});
