/** The coverage page for the server's charts. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { followerProgressMachine } from '../../../spec/machines/follower-progress.machine.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { repository } from '../../build/repository.ts';
import { derivePaths, shortestPrefixes } from '../derive-paths.ts';
import { coveragePage, type PageRow } from '../page/coverage-page.ts';
import type { CoverageRow } from '../report.ts';
import { linkTo, stepsOf } from './path-steps.ts';
import type { Surveyed } from './survey.ts';

/** `inspector` is the address of the inspector that plays the paths. */
export function serverPage(
  rows: readonly CoverageRow[],
  graphs: readonly Surveyed[],
  inspector: string,
): string {
  const paths = graphs.flatMap(({ graph, paths: found }) => derivePaths(graph.model, found));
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
