/** Options that a node in a worker thread does not support. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { InvalidOptionsError } from '../../../../runtime/base/errors.ts';
import { ThreadNodes } from './thread-nodes.ts';

it.each([
  ['that is missing', null, /Cannot find module .* Correct the path/],
  ['in a format that Node cannot load', ['machine.txt', 'text'], /Compile TypeScript/],
  ['that throws', ['machine.mjs', "throw new Error('no shop');"], /Error: no shop\. Correct the module/],
  ['without a default export', ['machine.mjs', 'export const machine = {};'], /it has no default export/],
  ['that exports a class', ['machine.mjs', 'export default class {}'], /default export is Function, not an/],
])('rejects a module %s, and does not lock the directory', async (_, file, text) => {
  const cluster = await ThreadNodes.prepare('n1');
  const [name, content] = file ?? ['missing.mjs'];
  const path = join(cluster.directory, name as string);
  if (content !== undefined) writeFileSync(path, content);

  const opening = cluster.open('n1', { stateMachine: pathToFileURL(path) });

  await expect(opening).rejects.toThrow(InvalidOptionsError);
  await expect(opening).rejects.toThrow(text);
  await cluster.open('n1');
});

it.each<readonly [string, object, RegExp]>([
  [
    'a state machine',
    { stateMachine: { apply() {}, query() {} } },
    /Cannot use Object as .* Export the state/,
  ],
  ['a path', { stateMachine: './machine.js' }, /Cannot use ".\/machine.js" as .* pass new URL\(/],
  ['a core', { core: { step() {} } }, /the option core .* contains a function.* use openNode/],
  ['no token', { clusterToken: undefined }, /openNodeInThread without clusterToken/],
  ['an unset TLS secret', { tls: { secret: undefined } }, /Cannot use tls\.secret: .* the variable is set/],
])('rejects %s', async (_, options, text) => {
  const cluster = await ThreadNodes.prepare('n1');

  const opening = cluster.open('n1', options);

  await expect(opening).rejects.toThrow(InvalidOptionsError);
  await expect(opening).rejects.toThrow(text);
});

it('rejects requests as a node of the same thread does', async () => {
  const cluster = await ThreadNodes.prepare('n1');
  const node = await cluster.open('n1', { requestLimits: { maxOpenRequests: 1 } });

  const first = node.propose(Uint8Array.of(1));

  await expect(node.propose(Uint8Array.of(1))).rejects.toMatchObject({ name: 'QueueFullError' });
  await expect(node.propose((() => 1) as never)).rejects.toThrow(/it is Function\. Encode it/);
  await expect(node.trigger({ type: () => 1 } as never)).rejects.toThrow(/Pass data only/);
  await expect(node.whileLeading(() => 1, { maxBlockedMs: 1 })).rejects.toThrow(/maxBlockedMs/);
  await expect(node.whileLeading(undefined as never)).rejects.toThrow(/the job is Undefined/);
  await expect(node.locks.request('a', undefined as never)).rejects.toThrow(/the job is undefined/);
  await expect(node.locks.request('a', { signal: {} as never }, () => 1)).rejects.toThrow(/signal is Object/);
  await first;
});
