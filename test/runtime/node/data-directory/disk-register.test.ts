/** No report of a peer's progress is lost, although reports and writes are five seconds apart. */

import { mkdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LogIndex, NodeId, Term } from '../../../../generated/vocabulary.ts';
import { DiskRegister } from '../../../../runtime/node/data-directory/disks/disk-register.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { simpleConfiguration } from '../../../../spec/rules/membership.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const REPORT_MS = 5000;
const [n1, n2] = ['n1', 'n2'] as [NodeId, NodeId];

function opened(id: NodeId) {
  const [dataDir, clock] = [newDirectory(), new VirtualClock()];
  const register = new DiskRegister({
    id,
    dataDir,
    environment: { ...systemEnvironment, backgroundClock: clock },
  });
  const configuration = simpleConfiguration([n1, n2]);
  const reach = (index: number) => {
    const last = index as LogIndex;
    const indexes = { lastLogIndex: last, lastApplied: last, commitIndex: last };
    const status = { ...indexes, followers: {}, configuration, committedConfiguration: configuration };
    register.follow({ status: () => status, stopWith() {} });
  };
  register.open(1 as Term);
  onTestFinished(() => register.close());
  reach(1);
  return { register, clock, reach, path: join(dataDir, 'disks.json') };
}

/** n1 has just saved the introduction of n2, whose next report is due. */
async function introduced() {
  const [receiver, sender] = [opened(n1), opened(n2)];
  const send = (query: Uint8Array) => receiver.register.answer(query);
  await sender.register.introduce(n1, send);
  sender.reach(7);
  sender.clock.advance(REPORT_MS);
  const savedIndex = () => JSON.parse(readFileSync(receiver.path, 'utf8')).others.n2.heldIndex;
  return { receiver, sender, savedIndex, report: () => sender.register.reportProgress(n1, send) };
}

it('a report that closely follows a write is saved five seconds after it', async () => {
  const { receiver, report, savedIndex } = await introduced();

  await report();
  receiver.clock.advance(REPORT_MS);

  await expect.poll(savedIndex).toBe(7);
});

it('such a report is saved when the server stops earlier', async () => {
  const { receiver, report, savedIndex } = await introduced();

  await report();
  await receiver.register.close();

  expect(savedIndex()).toBe(7);
});

it('a report that did not arrive is repeated without further progress', async () => {
  const { receiver, sender, report, savedIndex } = await introduced();
  await sender.register.reportProgress(n1, () => Promise.reject(new Error('The connection was reset.')));

  sender.clock.advance(REPORT_MS);
  await report();
  await receiver.register.close();

  expect(savedIndex()).toBe(7);
});

it('a write that has failed is repeated', async () => {
  const { receiver, sender, savedIndex } = await introduced();
  mkdirSync(`${receiver.path}.new`);
  await sender.register.introduce(n1, (query) => receiver.register.answer(query));
  rmdirSync(`${receiver.path}.new`);

  receiver.clock.advance(REPORT_MS);

  await expect.poll(savedIndex).toBe(7);
});

it('introductions that wait for the same write share the next one', async () => {
  const [receiver, sender] = [opened(n1), opened(n2)];
  const introduce = () => sender.register.introduce(n1, (query) => receiver.register.answer(query));
  const { flush } = systemEnvironment.files;
  const waiting: Promise<boolean>[] = [];
  const syncs = vi.spyOn(systemEnvironment.files, 'flush').mockImplementationOnce((file) => {
    sender.reach(7);
    waiting.push(introduce(), introduce(), introduce());
    return flush(file);
  });
  onTestFinished(() => syncs.mockRestore());

  await introduce();
  await waiting[0];
  const saved = JSON.parse(readFileSync(receiver.path, 'utf8'));
  await Promise.all(waiting);

  expect(saved.others.n2.heldIndex).toBe(7);
  expect(syncs).toHaveBeenCalledTimes(2);
});

it('an introduction that arrives after a later one is no proof of lost data, unless it is repeated', async () => {
  const [receiver, sender] = [opened(n1), opened(n2)];
  const queries: Uint8Array[] = [];
  await sender.register.introduce(n1, async (query) => {
    queries.push(query);
    return null;
  });
  sender.reach(7);
  await sender.register.introduce(n1, (query) => receiver.register.answer(query));

  const late = () => receiver.register.answer(queries[0] as Uint8Array);

  await expect(late()).rejects.toThrow('may be out of date');
  expect(JSON.parse(Buffer.from(await late()).toString())).toEqual({ loss: 'entries' });
});
