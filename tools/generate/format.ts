/** Formats generated TypeScript, JSON and Markdown with Biome, in one run and in a temporary folder. */

import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GeneratedFile } from './printer.ts';
import { writeFiles } from './write-files.ts';

/**
 * The repository's formatter settings. They are duplicated here, so that the output depends only on the
 * version of Biome, not on a configuration file.
 */
const configuration = {
  root: true,
  linter: { enabled: false },
  assist: { enabled: true, actions: { recommended: false, source: { organizeImports: 'on' } } },
  formatter: { indentStyle: 'space', indentWidth: 2, lineWidth: 110, lineEnding: 'lf' },
  javascript: { formatter: { quoteStyle: 'single', semicolons: 'always', trailingCommas: 'all' } },
};

class FormatterFailed extends Error {
  override readonly name = 'FormatterFailed';

  constructor(output: string, cause: unknown) {
    super(`Cannot format the generated code, it probably has a syntax error:\n${output}`, { cause });
  }
}

/** Most files are formatted again unchanged: after a long one was split, and in each run of `--watch`. */
const formatted = new Map<string, string>();
const keyOf = ({ path, text }: GeneratedFile) => hash('sha256', `${path}\0${text}`);

export function format(files: readonly GeneratedFile[]): readonly GeneratedFile[] {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-format-'));
  try {
    const written = files.filter((file) => /\.(ts|json|md)$/.test(file.path) && !formatted.has(keyOf(file)));
    writeFiles(folder, [...written, { path: 'biome.json', text: JSON.stringify(configuration) }]);
    runBiome(folder);
    for (const file of written) formatted.set(keyOf(file), readFileSync(join(folder, file.path), 'utf8'));
    return files.map((file) => ({ ...file, text: formatted.get(keyOf(file)) ?? file.text }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * The command that runs Biome. It prefers the native binary, because the package's launcher script takes
 * several times as long as the formatting itself.
 */
function biomeCommand(): readonly [program: string, ...words: string[]] {
  const script = createRequire(import.meta.url).resolve('@biomejs/biome/bin/biome');
  const { resolve } = createRequire(script);
  const native = `@biomejs/cli-${process.platform}-${process.arch}`;
  try {
    return [resolve(`${native}/biome${process.platform === 'win32' ? '.exe' : ''}`)];
  } catch {
    // Fall back to the launcher script. With another C library, such as musl, the package has another name.
    return [process.execPath, script];
  }
}

function runBiome(folder: string): void {
  const [biome, ...words] = biomeCommand();
  try {
    execFileSync(biome, [...words, 'check', '--write', '.'], { cwd: folder, stdio: 'pipe' });
  } catch (error) {
    const { stdout, stderr } = error as { stdout?: Buffer; stderr?: Buffer };
    throw new FormatterFailed(`${stdout ?? ''}${stderr ?? ''}`, error);
  }
}
