/** A Raft project of an earlier kit, whose spec lacks rules that the present runtime calls. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runProjectCommand } from '../../../../tools/kit/commands/project-commands.ts';
import { prepareTools, runRaftTool } from '../../../../tools/kit/commands/raft/raft-tools.ts';
import { linkPackage } from '../../../product/packaging/packed-package.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

function earlierProject(explorer = 'tools/check/explore/main.ts'): string {
  const project = newDirectory();
  for (const name of ['spec', 'package', 'packages']) mkdirSync(join(project, name));
  const sources = gzipSync(
    JSON.stringify({ 'tools/generate/main.ts': 'earlier', [explorer]: 'process.exitCode = 7;' }),
  );
  writeFileSync(join(project, 'package/raft-sources.json.gz'), sources);
  execFileSync('tar', ['-czf', 'packages/raftchart-kit-0.1.0.tgz', 'package'], { cwd: project });
  linkPackage(project, 'tsx');
  return project;
}

const generatorOf = (project: string) =>
  readFileSync(join(prepareTools(project), 'tools/generate/main.ts'), 'utf8');

it('runs with the tools of the kit that created it, also once that is replaced', () => {
  const project = earlierProject();

  expect(generatorOf(project)).toBe('earlier');
  rmSync(join(project, 'packages'), { recursive: true });
  expect(generatorOf(project)).toBe('earlier');
});

it.each(['check', 'cluster'])(
  'runs a tool in tools/%s, without the steps that its kit lacks',
  async (folder) => {
    expect(await runRaftTool(earlierProject(`tools/${folder}/explore/main.ts`), 'explore', [])).toBe(7);
  },
);

it.each([
  ['0.2.0', 'properties', 'invariant-checker.ts'],
  ['0.3.0', 'proof', 'model.ts'],
  ['0.4.0', 'proof', 'promises.ts'],
])('runs with its own tools if its spec is that of %s', (release, folder, file) => {
  const project = earlierProject();
  const kitOf = (version: string) => join(project, `packages/raftchart-kit-${version}.tgz`);
  renameSync(kitOf('0.1.0'), kitOf(release));
  mkdirSync(join(project, 'spec', folder));
  writeFileSync(join(project, 'spec', folder, file), '');

  expect(generatorOf(project)).toBe('earlier');
});

it.each(['generate', 'start'])('%s names the kit that it needs, if that is gone', async (name) => {
  const project = earlierProject();
  rmSync(join(project, 'packages'), { recursive: true });
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(process, 'cwd').mockReturnValue(project);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  const exitCode = await runProjectCommand({ words: [name], raftchart: '', hasOwnRaft: true });

  expect(exitCode).toBe(2);
  expect(write).toHaveBeenCalledWith(expect.stringContaining('needs the tools of raftchart-kit 0.1.0'));
});
