/** `npm run verify -- --self-check`: plants edits with known verdicts and reports which the search finds. */

import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { repository } from '../../../build/repository.ts';
import { StatusLine } from '../../../lib/terminal/status-line.ts';
import { runTasks } from '../../../lib/worker-pool.ts';
import { SEARCH_V8_OPTIONS, searchesNear, searchesOfTree } from '../safety/search-safety.ts';
import type { EditTask, SearchedEdit } from './edit-worker.ts';
import { isExpected, otherBugs, type PlantedEdit, plantedEdits } from './planted-edits.ts';

export type Judgement = 'found' | 'missed' | 'hidden' | 'silent' | 'false alarm';

export interface JudgedEdit extends Omit<PlantedEdit, 'plant' | 'reason'>, SearchedEdit {
  readonly judgement: Judgement;
  /** Why the search cannot detect the bug. */
  readonly reason: string | null;
}

const startWorker = () =>
  fork(join(repository, 'tools/verification/verify/self-check/edit-worker.ts'), {
    cwd: repository,
    execArgv: [...SEARCH_V8_OPTIONS, '--import', 'tsx'],
  });

interface SelfCheckOptions {
  readonly json: boolean;
  /** Leave out the bugs with `hiddenFromSearch`. Each takes the whole budget, and cannot fail the check. */
  readonly skipsHidden: boolean;
}

/** Returns true if the search finds every bug that it should, and reports nothing for safe edits. */
export async function selfCheck({ json, skipsHidden }: SelfCheckOptions): Promise<boolean> {
  const planted = plantedEdits.filter((edit) => {
    if (skipsHidden && edit.reason !== undefined) return false;
    const notice = edit.staleNotice?.() ?? null;
    if (notice !== null) console.error(notice);
    return notice === null;
  });
  const tasks: EditTask[] = planted.map((edit) => ({
    index: plantedEdits.indexOf(edit),
    plans: [...searchesOfTree, ...searchesNear('edit')],
  }));
  const status = new StatusLine();
  const found = await runTasks<SearchedEdit>(tasks, {
    workers: availableParallelism(),
    startWorker,
    onResult: (done) => status.show(`${done} of ${tasks.length} edits searched`),
  });
  status.clear();
  const edits = planted.map((edit, index) => judged(edit, found[index] as SearchedEdit));
  const isPassed = edits.every(({ judgement }) => judgement !== 'missed' && judgement !== 'false alarm');
  const notPlanted = otherBugs.map(({ id, name }) => ({ id, name }));
  if (json) console.log(JSON.stringify({ isPassed, edits, notPlanted }));
  else console.log(describeSelfCheck(edits, notPlanted.length).join('\n'));
  return isPassed;
}

export function judged(edit: PlantedEdit, found: SearchedEdit): JudgedEdit {
  const { id, name, verdict } = edit;
  const reason = edit.reason ?? null;
  return { id, name, verdict, ...found, reason, judgement: judge(verdict, found, reason !== null) };
}

function judge(verdict: PlantedEdit['verdict'], found: SearchedEdit, isHidden: boolean): Judgement {
  const isRight = isExpected(verdict, found.severity, found.violation);
  if (verdict.startsWith('safe')) return isRight ? 'silent' : 'false alarm';
  if (isRight) return 'found';
  return isHidden ? 'hidden' : 'missed';
}

export function describeSelfCheck(edits: readonly JudgedEdit[], notPlanted: number): readonly string[] {
  const having = (judgement: Judgement) => edits.filter((edit) => edit.judgement === judgement);
  const [found, missed, hidden] = [having('found'), having('missed'), having('hidden')];
  const [silent, alarms] = [having('silent'), having('false alarm')];
  const outdated = found.filter(({ reason }) => reason !== null);
  return [
    `Found: ${found.length} of ${found.length + missed.length + hidden.length} planted bugs. CPU time:`,
    ...found.map((edit) => `${edit.seconds.toFixed(1).padStart(6)} s  ${titleOf(edit)}: ${edit.violation}`),
    '',
    `Not found, because this search cannot detect them: ${hidden.length}`,
    ...hidden.map((edit) => `  ${titleOf(edit)}\n    ${edit.reason}`),
    `Not planted, because they are outside of spec/: ${notPlanted} named bugs`,
    `No violation found in safe edits: ${silent.length} of ${silent.length + alarms.length}`,
    ...section(
      'FALSE ALARMS',
      alarms.map((edit) => `${titleOf(edit)}\n    ${edit.seen}`),
    ),
    ...section(
      'Found only near the edit, which needs git',
      found.filter(({ isNearEdit }) => isNearEdit).map(titleOf),
    ),
    ...section('MISSED', missed.map(titleOf)),
    ...section('Found, although their records have hiddenFromSearch', outdated.map(titleOf)),
  ];
}

const titleOf = ({ id, name }: JudgedEdit) => `${id} ${name}`;

const section = (title: string, lines: readonly string[]) =>
  lines.length === 0 ? [] : ['', `${title}: ${lines.length}`, ...lines.map((line) => `  ${line}`)];
