/** A restarted server's log is already on disk, but the trace must record it anyway. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import { openTrace } from '../../../runtime/node/trace/open-trace.ts';
import { logLines } from '../../../runtime/raft/trace/trace-lines.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { toBase64 } from '../../../tools/trace/base64.ts';
import { EXIT_LEGAL, validateTraces } from '../../../tools/trace/validate-traces.ts';
import { newDirectory } from '../../setup/new-directory.ts';

it('a restarted server records the entries on its disk in full', async () => {
  const directory = newDirectory();
  const path = join(directory, 'n1.ndjson');
  const peers = { n1: `127.0.0.1:${await freePortRun(1)}` };
  const stateMachine = { apply: () => new Uint8Array(0), query: () => new Uint8Array(0) };
  const live = async (command: string) => {
    const trace = await openTrace(path);
    const options = { id: 'n1', dataDir: join(directory, 'n1'), clusterToken: 'lives', peers, stateMachine };
    const node = await openNode({ ...options, core: trace.core });
    await node.propose(Buffer.from(command));
    await node.stop();
    await trace.close();
  };

  await live('first');
  await live('second');

  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  const told = lines
    .map((line) => JSON.parse(line))
    .flatMap(({ kind, entries }) => (kind === 'log' ? entries : []));
  expect(told).toContainEqual({
    term: 1,
    index: 2,
    kind: 'command',
    configuration: null,
    command: { base64: Buffer.from('first').toString('base64') },
  });
  expect(await validateTraces([path], { printVerdict: () => {}, printProgress: () => {} })).toBe(EXIT_LEGAL);
});

it('an entry that a snapshot has replaced on the disk, before it was recorded, has no command any more', () => {
  const entry = {
    term: 1,
    index: 1,
    kind: 'command',
    configuration: null,
    get command(): Uint8Array {
      throw new Error('The segment is gone.');
    },
  };

  const [line = ''] = logLines([entry as never], toBase64);

  expect(JSON.parse(line).entries).toMatchObject([{ index: 1, command: { base64: '' } }]);
});
