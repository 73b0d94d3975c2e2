import type { DiskLoss } from '../../../generated/disk-vocabulary.ts';

/** Describes each kind of data loss that peers can detect. Each phrase follows the server's name or "it". */
export const lossDescriptions: Readonly<Record<DiskLoss, string>> = {
  everything: 'had another data directory before',
  start: 'has an older copy of its data directory, from before its latest start',
  term: 'has an older copy of its data directory, which may lack a vote',
  entries: 'has an older copy of its data directory, which lacks entries that it has acknowledged',
};
