/** The `/faults` endpoint injects faults into this server, for demos and tests. */

import { Code } from '@connectrpc/connect';
import * as z from 'zod';
import { RaftError } from '../../../base/errors.ts';
import type { FaultRequest, ServedFaults } from '../../../node/base/faults.ts';
import { fromJson } from '../../../node/base/json.ts';
import type { CallRequest, CallResponse } from '../http/call.ts';
import { errorBody, sendJson } from '../http/gateway/json-gateway.ts';
import { readBody } from '../http/request-body.ts';
import { isLocalRequest } from './local-request.ts';

const NOT_ALLOWED =
  'cannot inject a fault: this server was started without --allow-faults. Start it with that flag.';
const NOT_LOCAL =
  'cannot inject a fault: the request comes from another machine or a foreign web page. Use ' +
  'http://127.0.0.1.';
const NOT_POSTED = 'cannot inject a fault: POST a JSON body such as {"order":"elect"}.';
const MAX_BODY_BYTES = 65_536;

const names = z.array(z.string());
const faultRequest: z.ZodType<FaultRequest> = z.discriminatedUnion('order', [
  z.strictObject({ order: z.enum(['elect', 'heartbeat', 'snapshot']) }),
  z.strictObject({ order: z.literal('transfer'), to: z.string().nullable() }),
  z.strictObject({ order: z.literal('cut'), to: names, from: names }),
]);

/** `faults` is null if the server was started without --allow-faults. */
export async function serveFaults(
  faults: ServedFaults | null,
  request: CallRequest,
  response: CallResponse,
): Promise<void> {
  const refuse = (status: number, code: Code, text: string) => {
    request.resume();
    sendJson(response, status, errorBody(code, text));
  };
  if (faults === null) return refuse(403, Code.PermissionDenied, NOT_ALLOWED);
  if (!isLocalRequest(request)) return refuse(403, Code.PermissionDenied, NOT_LOCAL);
  if (request.method === 'GET' && faults.cuts !== undefined) {
    request.resume();
    return sendJson(response, 200, faults.cuts());
  }
  if (request.method !== 'POST') return refuse(405, Code.Unimplemented, NOT_POSTED);
  const { data, error } = faultRequest.safeParse(fromJson((await readBody(request, MAX_BODY_BYTES)) ?? ''));
  if (error !== undefined)
    return refuse(400, Code.InvalidArgument, `cannot inject a fault: ${error.issues[0]?.message}.`);
  try {
    await faults.obey(data);
    sendJson(response, 200, {});
  } catch (thrown) {
    if (!(thrown instanceof RaftError)) throw thrown;
    refuse(400, Code.FailedPrecondition, thrown.message);
  }
}
