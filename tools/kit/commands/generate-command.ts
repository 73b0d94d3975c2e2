/** `raftchart generate`: compiles the charts of a project. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { textOf } from '../../generate/refusal.ts';
import { generateOnChange } from '../../generate/watch.ts';
import { differenceLines } from '../../generate/write-files.ts';
import { type GenerateOptions, type GenerateResult, generateProject } from '../compiler/generate-project.ts';
import { withoutActors } from './load-system.ts';

interface GenerateFlags {
  readonly check?: boolean;
  readonly stately?: boolean;
  readonly watch?: boolean;
}

export function generateCommand(end: (exitCode: number) => void): Command {
  return new Command('generate')
    .description(
      'Compile spec/**/*.machine.ts to plain TypeScript in generated/. ' +
        'Exit code 1: a chart was rejected, or --check found generated/ out of date.',
    )
    .option('--check', 'write nothing, and compare generated/ with spec/')
    .option('--stately', 'also write each chart to stately/, as one file for the editor of stately.ai')
    .option('--watch', 'generate now, and again after each change in spec/')
    .action(async ({ check = false, stately = false, watch = false }: GenerateFlags) => {
      const folder = process.cwd();
      if (!watch) return end(report(await compileCharts(folder, { check, stately }), check));
      await generateOnChange(folder, [process.argv[1] as string, 'generate']);
    });
}

export async function compileCharts(folder: string, options: GenerateOptions): Promise<GenerateResult> {
  if (existsSync(join(folder, 'spec'))) return withoutActors(folder, () => generateProject(folder, options));
  throw new CommandLineError(
    'This folder has no spec/, from which charts are compiled. Move each chart to spec/NAME.machine.ts, or ' +
      'create a project: raftchart new my-protocol',
  );
}

/** Prints what was done, and returns the exit code. */
function report({ files, refusals, ...difference }: GenerateResult, check: boolean): 0 | 1 {
  if (refusals.length > 0) {
    console.log(textOf(refusals));
    return 1;
  }
  const lines = differenceLines(difference, check);
  for (const line of lines) console.log(line);
  if (!check) console.log(`Generated ${files.length} files, ${lines.length || 'none'} of them different.`);
  else if (lines.length > 0) console.log('generated/ does not match spec/. Run `npm run generate`.');
  return check && lines.length > 0 ? 1 : 0;
}
