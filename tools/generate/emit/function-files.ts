/** Assigns generated functions to files. A file that would be too long is split: see ../split-files.ts. */

import { posix } from 'node:path';
import type { Chart } from '../chart.ts';
import { type GeneratedFile, type Importable, Printer } from '../printer.ts';
import { groupBy } from './group-by.ts';

export class FunctionFiles {
  readonly #printers: ReadonlyMap<string, Printer>;

  /** `declared` are the functions and constants that will be printed. */
  constructor({ source }: Chart, declared: readonly Importable[]) {
    const files = groupBy(declared, ({ file }) => file);
    this.#printers = new Map(
      files.map((own) => {
        const { file } = own[0] as Importable;
        const names = own.map(({ name }) => name);
        return [file, new Printer(posix.relative('generated', file), source, names)];
      }),
    );
  }

  /** The printer of the file to which a function belongs. */
  printerOf({ file }: Importable): Printer {
    return this.#printers.get(file) as Printer;
  }

  all(): readonly GeneratedFile[] {
    return [...this.#printers.values()].map((printer) => printer.file());
  }
}
