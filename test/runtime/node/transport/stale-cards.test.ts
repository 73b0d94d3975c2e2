/** A server judges its peers again when its own card changes, by the cards that they have sent last. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import type { History } from '../../../../generated/admission-vocabulary.ts';
import { defined } from '../../../../runtime/base/assert.ts';
import { toJson } from '../../../../runtime/node/base/json.ts';
import { Admission } from '../../../../runtime/node/cluster/admission.ts';
import { firstRecord } from '../../../../runtime/node/cluster/history-file.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { sendPeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import { n1, n2 } from './messages.ts';
import { hello, received, serve } from './tcp-cluster.ts';

const history: History = { id: 'h1', origin: 'founded', beganMs: 0, founders: '', ancestors: [] };

function founder(id: string, members: readonly string[], hasEntries: boolean): Admission {
  const log = () => ({ initialVoters: [n1, n2], members, hasEntries, hasLog: true });
  return new Admission({ id, log, founders: '' }, firstRecord('founder'));
}

it('refuses a removed founder by its stale card, but reports it only if it sends a new one', async () => {
  const admission = founder(n1, [n1], true);
  const { transport, problems } = await serve({
    id: n1,
    admission,
    screening: {
      introduce: async () => true,
      reportProgress: async () => {},
      answer: async (query) => query,
    },
  });
  const address = defined(transport.address);
  const card = { ...founder(n2, [], false).cardFor(n1), initialVoters: [n1, n2] };
  const dial = async () => {
    const socket = connect({ ...address });
    const closed = received(socket);
    socket.write(hello);
    await once(socket, 'data');
    const to = { environment: systemEnvironment, address, clusterId: 'test', timeoutMs: 10_000, tls: null };
    await sendPeerQuery(toJson({ ask: 'card', card, isConnected: true }), { ...to, kind: 'transport' });
    return { closed };
  };
  const reports = () => problems.filter(({ kind }) => kind === 'otherHistory');
  const { closed } = await dial();

  admission.send({ type: 'HistoryCommitted', history });
  await closed;

  expect(reports()).toEqual([]);
  await dial();
  expect(reports()).toMatchObject([{ peer: n2 }]);
});
