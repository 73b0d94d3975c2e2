/** `npm run verify -- --induction`: lists the fields that the lemmas do not constrain enough. */

import { generatedCore } from '../../../runtime/raft/server-core.ts';
import { StatusLine } from '../../lib/terminal/status-line.ts';
import { testInduction } from '../search/induction.ts';

const RUNS = 5000;

export function reportInduction(json: boolean): void {
  const status = new StatusLine();
  const result = testInduction(generatedCore, (runs) => {
    if (runs % 100 === 0) status.show(`${runs} of ${RUNS} states changed`);
    return runs < RUNS;
  });
  status.clear();
  if (json) return console.log(JSON.stringify(result));
  const { changed, kept, gaps } = result;
  const broken = gaps.reduce((sum, { count }) => sum + count, 0);
  console.log(
    `All lemmas held in ${kept} of ${changed} changed states. After ${broken} of these, one broke later:`,
  );
  for (const { field, violation, count } of gaps)
    console.log(`${String(count).padStart(5)}  ${field}, then ${violation.id}: ${violation.seen}`);
}
