/** A Raft project of an earlier kit, whose spec does not fit the present runtime and tools. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { packageVersion } from '../../../../runtime/base/package-version.ts';
import { runProjectCommand } from '../../../../tools/kit/commands/project-commands.ts';
import { runRaftTool } from '../../../../tools/kit/commands/raft/raft-tools.ts';
import { linkPackage } from '../../../product/packaging/packed-package.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const KIT = 'packages/raftchart-kit-0.0.9.tgz';
const EXIT_OF_ITS_GENERATOR = 7;
const others = [
  'verification/verify',
  'verification/explore',
  'verification/simulate',
  'inspect',
  'command-line',
];

/** The tarball of the installed kit lies beside that of the kit that created the project. */
function earlierProject(tools: readonly string[] = others): string {
  const project = newDirectory();
  for (const name of ['spec', 'package', 'packages']) mkdirSync(join(project, name));
  const sources = {
    ...Object.fromEntries(tools.map((folder) => [`tools/${folder}/main.ts`, ''])),
    'tools/generate/main.ts': `process.exitCode = ${EXIT_OF_ITS_GENERATOR};`,
    'package.json': '{ "version": "0.0.9" }',
  };
  writeFileSync(join(project, 'package/raft-sources.json.gz'), gzipSync(JSON.stringify(sources)));
  execFileSync('tar', ['-czf', KIT, 'package'], { cwd: project });
  writeFileSync(join(project, `packages/raftchart-kit-${packageVersion()}.tgz`), '');
  linkPackage(project, 'tsx');
  return project;
}

it('runs with the tools of the kit that created it, also once that tarball is deleted', async () => {
  const project = earlierProject();

  expect(await runRaftTool(project, 'generate', [])).toBe(EXIT_OF_ITS_GENERATOR);
  rmSync(join(project, KIT));
  expect(await runRaftTool(project, 'generate', [])).toBe(EXIT_OF_ITS_GENERATOR);
});

it('is told to install its own kit, if that has the tools in other folders', async () => {
  const project = earlierProject(['check/verify']);

  await expect(runRaftTool(project, 'verify', [])).rejects.toThrow('Install the two packages of 0.0.9');
});

it.each(['generate', 'start'])('%s names the kit that it needs, if that is damaged', async (name) => {
  const project = earlierProject();
  writeFileSync(join(project, KIT), 'damaged');
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(process, 'cwd').mockReturnValue(project);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  const exitCode = await runProjectCommand({ words: [name], raftchart: '', hasOwnRaft: true });

  expect(exitCode).toBe(2);
  expect(write).toHaveBeenCalledWith(expect.stringContaining(`tar cannot read ${KIT}`));
});
