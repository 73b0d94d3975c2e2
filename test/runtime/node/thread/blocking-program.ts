/** A program with a job that blocks its thread until a file exists, and then prints whether it leads. */

import { existsSync, writeSync } from 'node:fs';
import { openNodeInThread } from '../../../../runtime/node/thread/open-node-in-thread.ts';

const STDOUT = 1;
const POLL_MS = 1;
const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
const [, , options = '', path = ''] = process.argv;

const node = await openNodeInThread(JSON.parse(options));
await node.whileLeading(({ token, isHeld }) => {
  writeSync(STDOUT, `${token}\n`);
  while (!existsSync(path)) Atomics.wait(cell, 0, 0, POLL_MS);
  writeSync(STDOUT, `${isHeld()}\n`);
  process.exit();
});
