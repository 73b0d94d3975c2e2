import { expect, it } from 'vitest';
import { SystemSource } from '../../../../tools/kit/checker/chart-source.ts';
import { editedPartsOf, linesInDiff } from '../../../../tools/kit/checker/edited-parts.ts';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { fileOf } from '../../../../tools/kit/checker/system.ts';
import { careless, lock } from './lock-system.ts';

it('an edited guard is named with the steps that have used it', () => {
  const given = system({ ...lock, actors: { ...lock.actors, server: careless } });
  const { run } = exploreSystem(given, { maxStates: 5000 });
  const source = new SystemSource(fileOf(given) ?? '');
  const guard = source.linesOfRule('server', 'tokenIsNewest');

  const found = editedPartsOf(source, run, guard === null ? [] : [guard]);

  expect(found).toMatchObject([{ name: 'tokenIsNewest', steps: [8, 9] }]);
  expect(found[0]?.location).toMatch(/^tools\/kit\/templates\/lock\/spec\/server\.machine\.ts:\d+$/);
});

it('the edited lines are those after the edit', () => {
  const diff = [
    '--- a/spec/a.ts',
    '+++ b/spec/a.ts',
    '@@ -3 +3,2 @@ export',
    '-old',
    '+new',
    '+new',
    '@@ -9,2 +9,0 @@',
  ];

  expect(linesInDiff(diff.join('\n'))).toEqual([
    { file: 'spec/a.ts', first: 3, last: 4 },
    { file: 'spec/a.ts', first: 9, last: 9 },
  ]);
});
