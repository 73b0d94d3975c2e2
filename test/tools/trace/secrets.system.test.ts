/** Traces go into bug reports, so they have neither signing keys nor password hashes. */

import { expect, it } from 'vitest';
import { ROOT } from '../../../runtime/store/auth/auth-state.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { AuthChange } from '../../../runtime/store/requests.ts';
import { ClusterCheck } from '../../../tools/trace/cluster-check.ts';
import { put } from '../../runtime/store/kv-driver.ts';
import { TracedCluster, verdictOn } from './traced-cluster.ts';

/** Any three bytes of it are recognized, so also those in a small piece of a snapshot. */
const secret = Buffer.alloc(32, '~');
const changes: readonly AuthChange[] = [
  { action: 'addUser', user: ROOT, password: secret },
  { action: 'changePassword', user: ROOT, password: secret },
  { action: 'enable', secret },
  { action: 'replaceSecret', previous: secret, secret },
];
const commands = changes.flatMap((change) => [
  encodeRequest({ kind: 'auth', change }),
  encodeRequest({ kind: 'auth', change }, { name: ROOT, since: 2 }),
]);

function bytesIn(lines: readonly string[]): Buffer {
  const texts = [...lines.join().matchAll(/"base64":"([^"]*)"/g)];
  return Buffer.concat(texts.map(([, text = '']) => Buffer.from(text, 'base64')));
}

it('proposals, messages, the log and snapshots in a trace have no secrets, and the trace is legal', async () => {
  const traced = new TracedCluster({ compactionLimits: { keptEntries: 1, pieceBytes: 64 } });
  const { cluster } = traced;
  for (const id of traced.traces.keys()) await traced.start(id);
  await cluster.elect('n1');
  await cluster.node('n3').stop();

  const all = [...commands, encodeRequest(put('a', 'visible'))];
  const responses = ['n1', 'n2'].flatMap((id) => all.map((command) => cluster.node(id).propose(command)));
  await cluster.advance(60);
  await Promise.all(responses);
  cluster.node('n1').trigger({ type: 'CompactionRequested' });
  await cluster.settle();
  await cluster.node('n2').stop();
  for (const id of ['n2', 'n3']) await traced.start(id);
  for (let beat = 0; beat < 30; beat += 1) await cluster.advance(60);
  await cluster.stop();

  const check = new ClusterCheck();
  for (const { lines } of traced.traces.values()) {
    expect(bytesIn(lines).includes('~~~')).toBe(false);
    expect(verdictOn(lines, check).text).toBe('');
  }
  expect(bytesIn(traced.trace('n2').lines).includes('visible')).toBe(true);
  expect(traced.trace('n3').lines.some((line) => line.includes('savePiece'))).toBe(true);
});
