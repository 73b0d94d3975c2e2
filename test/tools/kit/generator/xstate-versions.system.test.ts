/** Generated code uses private parts of XState, so it is tested with both ends of the supported range. */

import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { copyLockTemplate } from '../../../../tools/build/packages/templates.ts';
import { repository } from '../../../../tools/build/repository.ts';
import { nativeCompiler } from '../../../../tools/generate/native-compiler.ts';
import { linkPackage } from '../../../product/packaging/packed-package.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const lock = 'tools/kit/templates/lock';
const tests = 'test/tools/kit/generator';
const sources = ['tools/kit/generator/templates', 'tools/kit/checker', 'tools/lib', 'runtime/base'];

const v8Options = process.execArgv.filter((word) => /^--[\w-]+=\d+$/.test(word));

const generatedLock = newDirectory(afterAll);
beforeAll(() => copyLockTemplate(generatedLock));

it.each(['xstate-oldest', 'xstate-newest'])(
  'generated code passes its tests and type check with %s',
  (version) => {
    const cwd = newDirectory();
    linkPackage(cwd, 'xstate', version);
    for (const name of ['vitest', '@types/node']) linkPackage(cwd, name);
    // Copies, because Node would resolve the imports of a link in the repository.
    for (const folder of [...sources, tests])
      cpSync(join(repository, folder), join(cwd, folder), { recursive: true });
    cpSync(generatedLock, join(cwd, lock), { recursive: true });
    const test = {
      include: [`${tests}/!(*.system|*.long).test.ts`, `${tests}/{same-run,random-runs}.system.test.ts`],
      testTimeout: 900_000,
      maxWorkers: 1,
      isolate: false,
      execArgv: v8Options,
    };
    const tsconfig = { extends: `./${lock}/tsconfig.json`, include: [`${lock}/program.ts`] };
    writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })};`);
    writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify(tsconfig));

    const tested = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
      cwd,
      encoding: 'utf8',
    });
    const checked = spawnSync(nativeCompiler, ['--singleThreaded'], { cwd, encoding: 'utf8' });

    expect(tested.status, tested.stdout + tested.stderr).toBe(0);
    expect(checked.status, checked.stdout).toBe(0);
  },
);
