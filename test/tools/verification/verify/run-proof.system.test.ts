import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { runProof } from '../../../../tools/verification/verify/run-proof.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

it('an earlier proof does not stand for a model that has been weakened since', async () => {
  const root = newDirectory();
  const model = join(root, 'spec/proof/model.ts');
  cpSync(join(repository, 'spec/proof'), join(root, 'spec/proof'), { recursive: true });
  cpSync(join(repository, 'package.json'), join(root, 'package.json'));
  for (const name of ['tools', 'node_modules'])
    symlinkSync(join(repository, name), join(root, name), 'junction');

  const proved = await runProof(root);
  const remembered = await runProof(root);
  writeFileSync(model, readFileSync(model, 'utf8').replace('t > term(n)', 't >= term(n)'));

  expect(proved).toEqual({ isPassed: true, output: expect.stringMatching(/^PROVED/) });
  expect(remembered).toEqual(proved);
  expect(await runProof(root)).toEqual({ isPassed: false, output: expect.stringMatching(/^NOT PROVED/) });
});
