/**
 * Locates the native binary that TypeScript's `bin/tsc` starts, to run it without a Node.js process in
 * between.
 */

import * as fs from 'node:fs';
import * as module from 'node:module';
import * as path from 'node:path';
import * as url from 'node:url';

const typescript = module.createRequire(import.meta.url).resolve('typescript/package.json');
const finder = url.pathToFileURL(path.join(path.dirname(typescript), 'lib/getExePath.js')).href;
const { default: findProgram }: { readonly default: (modules: object) => string } = await import(finder);

/** The path of the binary. */
export const nativeCompiler = findProgram({ fs, module, path, url });
