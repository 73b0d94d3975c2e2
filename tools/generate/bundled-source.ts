/** A specification whose machines run from bundles, because loading some fifty single files takes long. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { type SourceFile, SpecSource } from './source.ts';

export class BundledSource extends SpecSource {
  #built: Promise<unknown> | null = null;

  override async load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
    try {
      this.#built ??= this.#build();
      await this.#built;
      const name = file.getBaseName().replace(/\.ts$/, '.mjs');
      return await import(pathToFileURL(join(this.root, 'bundles', name)).href);
    } catch {
      // The error of the file itself has the right place.
      return super.load(file);
    }
  }

  #build(): Promise<unknown> {
    return build({
      absWorkingDir: this.root,
      entryPoints: this.machineFiles.map((file) => file.getFilePath()),
      outdir: 'bundles',
      outExtension: { '.js': '.mjs' },
      tsconfigRaw: {},
      bundle: true,
      splitting: true,
      packages: 'external',
      format: 'esm',
      platform: 'node',
      logLevel: 'silent',
    });
  }
}
