/** How a host joins the records in its file with those in the directory. */

import { expect, it } from 'vitest';
import { GroupRecords, type ReplicaRecord } from '../../../runtime/groups/group-records.ts';

const inFile: ReplicaRecord = {
  host: 'a',
  version: 2,
  name: 'orders',
  founders: ['a'],
  stage: 'founded',
  machine: null,
  voters: ['a'],
  learners: [],
  index: 0,
  histories: [],
};
const later = { learners: ['b'], index: 7, histories: ['of a backup'] };

function recordsAfterCrash(): GroupRecords {
  const records = new GroupRecords('a');
  records.add({ host: 'a', version: 1, hosts: [], removed: [], internalGroups: [] });
  records.add(inFile);
  records.setStored('orders', [{ ...inFile, ...later, version: 3 }]);
  return records;
}

it('a file that a crash has left behind the directory takes nothing out of it', () => {
  expect(recordsAfterCrash().isStored('orders')).toBe(true);
});

it('the deletion of a group keeps the history ids that only the directory has', () => {
  const records = recordsAfterCrash();

  records.add({ ...inFile, version: 3, stage: 'deleted' });

  expect(records.named('orders')).toMatchObject([{ ...later, stage: 'deleted' }]);
  expect(records.deletedHistories).toEqual(['of a backup']);
});
