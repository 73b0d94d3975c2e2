/**
 * Counterexamples for bugs that the search rarely finds. A search replays them first, because another bug may
 * need the same sequence of events.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../build/repository.ts';
import type { Finding } from './finding.ts';

const folder = join(repository, 'tools/cluster/search/known-runs');

export const readKnownRuns = (): readonly KnownRun[] =>
  readdirSync(folder).map(
    (name) => JSON.parse(readFileSync(join(folder, name), 'utf8'), withBytes) as KnownRun,
  );

export type KnownRun = Pick<Finding, 'settings' | 'actions'>;

/** Commands are written as `{ "bytes": [1, 2] }`. */
const withBytes = (_name: string, value: unknown) =>
  typeof value === 'object' && value !== null && 'bytes' in value && Array.isArray(value.bytes)
    ? Uint8Array.from(value.bytes as number[])
    : value;
