/** Proposals whose responses are passed to callbacks. */

import { beforeEach, expect, it } from 'vitest';
import type { EtcdBackend } from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import { proposeFor } from '../../../../runtime/server/backend/callback-proposals.ts';
import { raftBackend } from '../../../../runtime/server/raft-backend.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { NodeCluster } from '../../raft/node-cluster.ts';
import { electedCluster } from '../../raft/started-cluster.ts';
import { put } from '../../store/kv-driver.ts';

let cluster: NodeCluster;
let backend: EtcdBackend;
/** The commands that were passed to an overridden method. */
let seen: Uint8Array[];
beforeEach(async () => {
  const machine = new KeyValueMachine();
  cluster = await electedCluster(1, { stateMachine: machine });
  backend = raftBackend(cluster.node('n1'), machine, 'callbacks');
  seen = [];
});

const command = encodeRequest(put('a', 'value'));

function recording(propose: EtcdBackend['propose']): EtcdBackend['propose'] {
  return (bytes) => {
    seen.push(bytes);
    return propose(bytes);
  };
}

async function answerTo(bytes: Uint8Array): Promise<unknown> {
  const answer = new Promise((done, failed) => proposeFor(backend, bytes, { done, failed }));
  const settled = answer.catch((error: unknown) => error);
  await cluster.settle();
  return settled;
}

it('callbacks get the same responses as promises', async () => {
  const promised = backend.propose(command);
  await cluster.settle();

  expect(await answerTo(command)).toEqual(expect.any(Uint8Array));
  expect(((await answerTo(command)) as Uint8Array).length).toBe((await promised).length);
  const refusal = await backend.propose(new Uint8Array(0)).catch((error: unknown) => error);
  expect(await answerTo(new Uint8Array(0))).toEqual(refusal);
  await cluster.node('n1').stop();
  expect(await answerTo(command)).toMatchObject({ name: 'NodeStoppedError', outcome: 'refused' });
});

it.each([
  [
    'a program that wraps its backend',
    () => {
      backend = { ...backend, propose: recording(backend.propose) };
    },
  ],
  [
    'a program that wraps its node',
    () => {
      const node = cluster.node('n1');
      node.propose = recording(node.propose.bind(node));
    },
  ],
])('%s sees every proposal', async (_, wrap) => {
  wrap();

  expect(await answerTo(command)).toEqual(expect.any(Uint8Array));

  expect(seen).toEqual([command]);
});

it('an error thrown by `propose` is propagated', async () => {
  const error = new Error('not today');
  backend = {
    ...backend,
    propose: () => {
      throw error;
    },
  };

  expect(await answerTo(command)).toBe(error);
});
