/** The coverage page for the server's charts. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BootImage } from '../../../spec/boot.ts';
import { followerProgressMachine } from '../../../spec/machines/follower-progress.machine.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { repository } from '../../build/repository.ts';
import { coveragePage, type PageRow } from '../page/coverage-page.ts';
import type { CoverageRow } from '../report.ts';
import type { TestPath } from '../test-model.ts';
import { shortestPrefixes } from '../transition-paths.ts';
import { linkTo, stepsOf } from './path-steps.ts';

/** `inspector` is the address of the inspector that plays the paths. */
export function serverPage(
  rows: readonly CoverageRow[],
  paths: readonly TestPath<BootImage>[],
  inspector: string,
): string {
  const shortest = shortestPrefixes(paths);
  const pageRow = (row: CoverageRow): PageRow => {
    const path = shortest.get(row.transition.key);
    if (path === undefined) return { ...row, steps: [], link: null };
    return { ...row, steps: stepsOf(path), link: linkTo(path, inspector) };
  };
  const charts = [serverMachine, followerProgressMachine].map(({ id, root }) => ({
    name: id,
    rows: rows.filter(({ transition }) => transition.child === (root.meta?.childOf?.one ?? '')).map(pageRow),
    picture: readFileSync(join(repository, `generated/${id}.svg`), 'utf8'),
  }));
  return coveragePage(charts);
}
