/**
 * A specification that loads its machines from bundles, because importing some fifty single files is slow.
 */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { type SourceFile, SpecSource } from './spec-source.ts';

export class BundledSource extends SpecSource {
  #built: Promise<unknown> | null = null;

  override async load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
    try {
      this.#built ??= this.#build();
      await this.#built;
      const name = file.getBaseName().replace(/\.ts$/, '.mjs');
      return await import(pathToFileURL(join(this.root, 'bundles', name)).href);
    } catch {
      // Load the file itself, so that the error has the right source location.
      return super.load(file);
    }
  }

  #build(): Promise<unknown> {
    const files = this.machineFiles.concat(this.timersFile ?? []);
    return build({
      absWorkingDir: this.root,
      entryPoints: files.map((file) => this.pathOf(file)),
      entryNames: '[name]',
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
