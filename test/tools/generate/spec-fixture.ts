/** Temporary folders with a specification, on which a test runs the generator. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { generate } from '../../../tools/generate/generate.ts';
import type { GeneratedFile } from '../../../tools/generate/printer.ts';
import { ChartRefused, type Refusal } from '../../../tools/generate/refusal.ts';
import { writeFiles } from '../../../tools/generate/write-files.ts';

const repository = fileURLToPath(new URL('../../..', import.meta.url));

/** Machines with children share these with the real specification. Their folder only exports them again. */
const filesForChildren = [
  'children.ts',
  'machines/child-chart.ts',
  'machines/lift-child-rules.ts',
  'machines/role-path.ts',
];

export class SpecFixture {
  /** A glob would misread this name. */
  readonly root = mkdtempSync(join(tmpdir(), 'raftchart [generator] (1)-'));

  constructor() {
    symlinkSync(join(repository, 'node_modules'), join(this.root, 'node_modules'), 'junction');
    writeFileSync(join(this.root, 'package.json'), '{ "type": "module" }');
  }

  /** A fixture with the specification of one of the test machines. */
  static withMachine(name: string): SpecFixture {
    const fixture = new SpecFixture();
    const spec = join(fixture.root, 'spec');
    cpSync(fileURLToPath(new URL(`machines/${name}/spec`, import.meta.url)), spec, { recursive: true });
    for (const path of existsSync(join(spec, 'children.ts')) ? filesForChildren : [])
      cpSync(join(repository, 'spec', path), join(spec, path));
    return fixture;
  }

  /**
   * Another fixture with the same specification, the code that was generated from it, and the data that the
   * compiler has stored about it.
   */
  copy(): SpecFixture {
    const other = new SpecFixture();
    for (const folder of ['spec', 'generated', '.cache'].filter((each) => existsSync(join(this.root, each))))
      cpSync(join(this.root, folder), join(other.root, folder), { recursive: true });
    return other;
  }

  /** Puts a fault into a file; fails if the text that it replaces is not there. */
  plant(path: string, text: string, fault: string): void {
    const before = readFileSync(join(this.root, path), 'utf8');
    if (!before.includes(text)) throw new Error(`Cannot plant a fault: ${path} does not say ${text}.`);
    this.write({ [path]: before.replace(text, fault) });
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.root, path)), { recursive: true });
      writeFileSync(join(this.root, path), text);
    }
  }

  async generate(): Promise<readonly GeneratedFile[]> {
    const files = await generate(this.root);
    writeFiles(join(this.root, 'generated'), files);
    return files;
  }

  /** What the generator refuses; fails if it does not. */
  async refusals(): Promise<readonly Refusal[]> {
    try {
      await generate(this.root);
    } catch (error) {
      if (error instanceof ChartRefused) return error.refusals;
      throw error;
    }
    throw new Error('The generator refused nothing, so this test proves nothing. Look at its specification.');
  }

  async load(path: string): Promise<Record<string, unknown>> {
    return await import(/* @vite-ignore */ pathToFileURL(join(this.root, path)).href);
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }
}
