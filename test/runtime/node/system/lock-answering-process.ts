/** A process that answers lock probes, without a kernel lock, until it is killed. */

import { readFileSync, writeSync } from 'node:fs';
import { keepLockRecord } from '../../../../runtime/node/system/lock/lock-probe.ts';

const [, , path = '', byteLength] = process.argv;
keepLockRecord(path, readFileSync(path).subarray(0, Number(byteLength)));
// Its timer does not keep a process alive.
setInterval(() => undefined, 1_000_000);
writeSync(1, 'answering');
