import { describe, expect, it, vi } from 'vitest';
import type { ValueFiles } from '../../../runtime/store/disk-values.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { SizeResult } from '../../../runtime/store/results.ts';
import { piecesOf, writeAll } from '../contracts/snapshot-pieces.ts';
import { ask, compact, del, key, put, range } from './kv-driver.ts';
import { MemoryFiles } from './memory-files.ts';

const MIB = 1024 * 1024;

const machineWith = (files?: ValueFiles) =>
  new KeyValueMachine({ later: setImmediate, ...(files && { files }) });

/** Lets the machine move values until it has nothing to do. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 30; turn += 1) await new Promise(setImmediate);
}

const snapshotOf = (machine: KeyValueMachine) => Buffer.concat(piecesOf(machine.snapshot()));

function restored(snapshot: Uint8Array, files: ValueFiles): KeyValueMachine {
  const machine = machineWith(files);
  writeAll(machine.restore(), [snapshot]);
  return machine;
}

/** Revisions 2 to 1 + `count`, with values of 1 KiB that begin with their revision. */
function putVersions(machine: KeyValueMachine, count: number, first = 2): void {
  for (let revision = first; revision < first + count; revision += 1)
    ask(machine, put(`key ${revision % 7}`, `${revision} `.padEnd(1024, 'x')));
}

const valueAt = (machine: KeyValueMachine, revision: number) =>
  ask(machine, range(`key ${revision % 7}`, { revision }));

describe('a machine with values of earlier versions on the disk', () => {
  it('keeps 8 MiB of them in memory, also while it restores a snapshot', async () => {
    const files = new MemoryFiles(8 * MIB);
    const machine = machineWith(files);

    putVersions(machine, 8 * 1024);
    await settle();
    expect(files.created).toBe(0);
    putVersions(machine, 1024, 2 + 8 * 1024);
    await settle();

    expect(files.bytes).toBeGreaterThan(8 * MIB);
    const filesOfOther = new MemoryFiles(8 * MIB);
    const other = restored(snapshotOf(machine), filesOfOther);
    expect(filesOfOther.bytes).toBeGreaterThan(MIB / 2);
    for (const revision of [2, 3000, 9000])
      expect(valueAt(other, revision)).toEqual(valueAt(machine, revision));
  });

  it('gives back the memory of values that have moved, also without further commands', async () => {
    const machine = machineWith(new MemoryFiles(MIB));

    putVersions(machine, 1500);
    await settle();

    const { bytes, bytesInUse, isSwept } = ask(machine, { kind: 'size' }) as SizeResult;
    expect(isSwept).toBe(true);
    expect(bytes - bytesInUse).toBeLessThan(MIB / 8);
  });

  it('divides the values that one revision has deleted among files of a bounded size', async () => {
    const files = Object.assign(new MemoryFiles(), { maxFileBytes: MIB });
    const [moving, plain] = [machineWith(files), machineWith()];
    for (const machine of [moving, plain]) {
      for (let name = 0; name < 30; name += 1) ask(machine, put(`k${name}`, `${name} `.padEnd(MIB / 8, 'x')));
      ask(machine, del('k', { rangeEnd: key('l') }));
    }

    await settle();

    expect([...files.open].map(({ content }) => content.length / MIB)).toEqual([1, 1, 1, 0.75]);
    expect(snapshotOf(moving).equals(snapshotOf(plain))).toBe(true);
  });

  it('reads a range of few but long values in slices', async () => {
    const files = new MemoryFiles();
    const machine = machineWith(files);
    for (let name = 0; name < 10; name += 1) ask(machine, put(`k${name}`, 'x'.repeat(MIB / 8)));
    ask(machine, del('k', { rangeEnd: key('l') }));
    await settle();
    const reads = [...files.open].map((file) => vi.spyOn(file, 'read'));

    machine.queryInSlices(encodeRequest(range('k', { rangeEnd: key('l'), revision: 11 })));

    expect(reads.map(({ mock }) => mock.calls.length)).toEqual([0]);
  });

  it('removes a file when all its versions are compacted', async () => {
    const files = new MemoryFiles();
    const machine = machineWith(files);
    putVersions(machine, 100);
    await settle();
    expect(files.open.size).toBeGreaterThan(0);

    ask(machine, compact(101));
    await settle();

    expect(files.open.size).toBe(0);
    expect(valueAt(machine, 101)).toMatchObject({ kvs: [{ modRevision: 101 }] });
  });

  it('waits for compacted versions that a snapshot still reads', async () => {
    const files = new MemoryFiles(2 * 1024);
    const machine = machineWith(files);
    putVersions(machine, 10);
    const snapshot = machine.snapshot();
    ask(machine, compact(11));
    putVersions(machine, 30, 12);
    ask(machine, compact(41));

    putVersions(machine, 1, 42);
    await settle();

    snapshot.close();
    await settle();
    expect(valueAt(machine, 42)).toMatchObject({ kvs: [{ modRevision: 42 }] });
  });

  it('keeps the values in memory while the disk is full', async () => {
    const files = new MemoryFiles();
    const machine = machineWith(files);
    files.isFull = true;

    putVersions(machine, 100);
    await settle();

    expect(files.open.size).toBe(0);
    expect(valueAt(machine, 5)).toMatchObject({ kvs: [{ modRevision: 5 }] });
    files.isFull = false;
    putVersions(machine, 9 * 1024, 102);
    await settle();
    expect(files.bytes).toBeGreaterThan(8 * MIB);
    expect(valueAt(machine, 5)).toMatchObject({ kvs: [{ modRevision: 5 }] });
  });

  it('rejects a value whose bytes have changed on the disk, and says what to do', async () => {
    const files = new MemoryFiles();
    const machine = machineWith(files);
    putVersions(machine, 100);
    await settle();

    files.damage();

    expect(() => valueAt(machine, 5)).toThrow(/old value .* bytes have changed. Restart the server/);
    expect(ask(machine, range('key 3'))).toMatchObject({ kvs: [{ key: key('key 3') }] });
  });
});
