/**
 * Runs the bundled program with V8's code cache, so that a server starts in two thirds of the time. It is
 * bundled as `main.cjs`.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { cachedDataVersionTag } from 'node:v8';
import { constants, Script } from 'node:vm';

declare const programPath: string;

/** V8 accepts a code cache only with the flags that it was recorded with. */
const cachePath = `${programPath}.${cachedDataVersionTag()}.cache`;
const isRecording = process.env.RECORD_CODE_CACHE === 'true';
// A server changes some flags when it starts.
if (isRecording) require('node:v8').setFlagsFromString = () => undefined;

const script = new Script(readFileSync(programPath, 'utf8'), {
  filename: programPath,
  ...(!isRecording && existsSync(cachePath) && { cachedData: readFileSync(cachePath) }),
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
});
script.runInThisContext()(require);
if (isRecording) process.on('exit', () => writeFileSync(cachePath, script.createCachedData()));
