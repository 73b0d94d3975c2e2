/**
 * A process that locks a directory with one entry until it is killed. It prints a word when it has the lock.
 */

import { writeSync } from 'node:fs';
import { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import { entry, vote, voting } from './entries.ts';
import { plainEntryCodec } from './plain-entry-codec.ts';

const [, , directory = ''] = process.argv;
const storage = new FileStorage({ directory, clusterId: 'orchard', nodeId: 'n1', codec: plainEntryCodec });
const { log } = await storage.open();
await storage.write(voting(vote(1, 'n1'), [entry(log.length + 1, 1)]));
writeSync(1, 'holding');
// An open storage does not keep a process alive.
setInterval(() => undefined, 1_000_000);
