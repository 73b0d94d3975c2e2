/** What a server remembers about its peers' disks, and how it detects that one has lost data. */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { DiskDescription } from '../../../../generated/disk-vocabulary.ts';
import type { LogIndex, Term } from '../../../../generated/vocabulary.ts';
import { DiskFile } from '../../../../runtime/node/data-directory/disks/disk-file.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { DiskMemory } from '../../../../runtime/raft/storage/disk-memory.ts';
import { simpleConfiguration } from '../../../../spec/rules/membership.ts';
import { MemoryDisk } from './memory-disk.ts';

const disk = (changes: Partial<Record<keyof DiskDescription, unknown>> = {}) =>
  ({
    diskId: 'oak',
    startCount: 2,
    starts: ['s1', 's2'],
    currentTerm: 3 as Term,
    lastLogIndex: 9 as LogIndex,
    heldIndex: 7 as LogIndex,
    ...changes,
  }) as DiskDescription;

function memoryOf(description: DiskDescription): DiskMemory {
  const memory = new DiskMemory({});
  expect(memory.checkAndRecord('n2', description, null)).toBeNull();
  return memory;
}

const leading = (matchIndex: number, members = ['n1', 'n2'], next = members) => ({
  commitIndex: 9 as LogIndex,
  committedConfiguration: simpleConfiguration(members as never),
  configuration: simpleConfiguration(next as never),
  followers: { n2: { matchIndex } as never },
});

describe('a remembered disk', () => {
  it.each([
    ['another disk', { diskId: 'elm' }, 'everything'],
    ['a copy from before the latest start', { startCount: 1, starts: ['s1'] }, 'start'],
    ['such a copy that was started since', { starts: ['s1', 's3'] }, 'start'],
    ['such a copy that was started twice', { startCount: 3, starts: ['s1', 's3', 's4'] }, 'start'],
    ['an earlier term, and perhaps without a vote', { currentTerm: 2 }, 'term'],
    ['a log without a committed entry', { lastLogIndex: 6, heldIndex: 6 }, 'entries'],
    ['the same content', {}, null],
    [
      'a restart, with the loss of uncommitted entries',
      { startCount: 3, starts: ['s1', 's2', 's3'], lastLogIndex: 7 },
      null,
    ],
    ['so many restarts that the latest known one is not listed', { startCount: 600, starts: ['s600'] }, null],
  ])('is compared with %s', (_, changes, loss) => {
    expect(memoryOf(disk()).checkAndRecord('n2', disk(changes), null)).toBe(loss);
  });

  it('must have the committed entries that the leader has seen acknowledged', () => {
    const memory = memoryOf(disk());

    expect(memory.lossOf('n2', disk({ lastLogIndex: 8 }), leading(8))).toBeNull();
    expect(memory.lossOf('n2', disk({ lastLogIndex: 8 }), leading(9))).toBe('entries');
    // The leader forgets the acknowledgements when the connection is lost; the disk memory keeps them.
    memory.noticeLost('n2', leading(9));
    expect(memory.lossOf('n2', disk({ lastLogIndex: 8 }), null)).toBe('entries');
  });

  it('is not replaced by the disk that was rejected', () => {
    const memory = memoryOf(disk());
    memory.checkAndRecord('n2', disk({ diskId: 'elm' }), null);

    expect(memory.checkAndRecord('n2', disk(), null)).toBeNull();
  });

  it('is kept while its server is being added', () => {
    const memory = memoryOf(disk());
    memory.noticeLost('n2', leading(0, ['n1', 'n3'], ['n1', 'n2', 'n3']));

    expect(memory.checkAndRecord('n2', disk({ diskId: 'elm' }), null)).toBe('everything');
  });

  it('is forgotten when its server was removed from the cluster', () => {
    const memory = memoryOf(disk());
    memory.noticeLost('n2', leading(0, ['n1', 'n3']));

    expect(memory.checkAndRecord('n2', disk({ diskId: 'elm' }), null)).toBeNull();
  });
});

describe('the identity file of a directory', () => {
  it('records each start, and keeps its disk id', () => {
    const files = new MemoryDisk('/data');
    const first = new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart();
    const second = new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart();

    expect(second?.diskId).toBe(first?.diskId);
    expect(second?.starts).toEqual([first?.starts[0], expect.any(String)]);
    expect(second?.startCount).toBe(2);
  });

  it('keeps the latest 500 starts', () => {
    const files = new MemoryDisk('/data');
    for (let start = 0; start < 501; start += 1)
      new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart();

    expect(new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart()).toMatchObject({
      startCount: 502,
    });
    expect(
      new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart()?.starts,
    ).toHaveLength(500);
  });

  it('does not prevent a start on a full disk', () => {
    const files = new MemoryDisk('/data');
    const before = new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart();
    files.capacityBytes = 0;

    expect(new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart()).toEqual(
      before,
    );
  });

  it.each(['', '{}', 'null', '{"diskId":1}'])('is rejected if it contains %j', (text) => {
    const files = new MemoryDisk('/data', new Map([['disks.json', Buffer.from(text)]]));

    expect(() => new DiskFile({ ...systemEnvironment, files: files }, resolve('/data')).noteStart()).toThrow(
      /disks\.json.*move the file away/s,
    );
  });
});
