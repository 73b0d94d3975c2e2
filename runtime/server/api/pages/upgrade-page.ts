/**
 * The `/upgrade` endpoint behind `raftchart upgrade`. Reports the store version and the versions that the
 * members support. A POST raises or holds the version.
 */

import { Code, ConnectError } from '@connectrpc/connect';
import * as z from 'zod';
import { RaftError } from '../../../base/errors.ts';
import { fromJson } from '../../../node/base/json.ts';
import type { EtcdBackend } from '../etcd/etcd-backend.ts';
import { connectErrorOf } from '../etcd/etcd-errors.ts';
import type { CallRequest, CallResponse } from '../http/call.ts';
import { errorBody, sendJson } from '../http/gateway/json-gateway.ts';
import { readBody } from '../http/request-body.ts';

const MAX_BODY_BYTES = 1024;

/** `raise`: upgrade now. `hold`: do not upgrade automatically. */
const upgradeRequest = z.strictObject({ order: z.enum(['raise', 'hold']) });

export async function serveUpgrade(
  node: EtcdBackend,
  request: CallRequest,
  response: CallResponse,
): Promise<void> {
  const { versions } = node;
  try {
    if (versions === undefined)
      throw new ConnectError('raftchart: this server does not support store upgrades', Code.Unimplemented);
    if (request.method !== 'POST') request.resume();
    else if ((await readUpgradeRequest(request)) === 'hold') versions.hold();
    else {
      await node.requireVersion((await versions.report()).supported);
      await versions.raiseClusterVersion();
    }
    sendJson(response, 200, await versions.report());
  } catch (thrown) {
    if (!(thrown instanceof RaftError || thrown instanceof ConnectError)) throw thrown;
    const { code, rawMessage } = connectErrorOf(thrown);
    sendJson(response, 400, errorBody(code, rawMessage));
  }
}

async function readUpgradeRequest(request: CallRequest) {
  const { data } = upgradeRequest.safeParse(fromJson((await readBody(request, MAX_BODY_BYTES)) ?? ''));
  if (data !== undefined) return data.order;
  throw new ConnectError(
    'raftchart: the body must be {"order":"raise"} or {"order":"hold"}',
    Code.InvalidArgument,
  );
}
