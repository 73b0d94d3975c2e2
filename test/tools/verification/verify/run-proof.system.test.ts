import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { runProof } from '../../../../tools/verification/verify/run-proof.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

/** Stands in for the prover, which test/spec/proof/ tests. Each of its runs prints another number. */
const PROVER = `import { readFileSync } from 'node:fs';
const isProved = readFileSync('spec/proof/model.ts', 'utf8').includes('t > term(n)');
console.log('Proving 1 of 1');
console.log(isProved ? 'PROVED' : 'NOT PROVED', Math.random());
process.exitCode = isProved ? 0 : 1;`;

it('an earlier proof does not stand for a model that has been weakened since', async () => {
  const root = newDirectory();
  const model = join(root, 'spec/proof/model.ts');
  cpSync(join(repository, 'spec/proof'), join(root, 'spec/proof'), { recursive: true });
  cpSync(join(repository, 'package.json'), join(root, 'package.json'));
  symlinkSync(join(repository, 'node_modules'), join(root, 'node_modules'), 'junction');
  mkdirSync(join(root, 'tools/verification/prove'), { recursive: true });
  writeFileSync(join(root, 'tools/verification/prove/main.ts'), PROVER);

  const proved = await runProof(root);
  const remembered = await runProof(root);
  writeFileSync(model, readFileSync(model, 'utf8').replaceAll('t > term(n)', 't >= term(n)'));

  expect(proved).toEqual({ isPassed: true, output: expect.stringMatching(/^PROVED/) });
  expect(remembered).toEqual(proved);
  expect(await runProof(root)).toEqual({ isPassed: false, output: expect.stringMatching(/^NOT PROVED/) });
});
