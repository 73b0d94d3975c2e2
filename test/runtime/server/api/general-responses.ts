/** KV responses as protobuf messages, for the generic encoders. */

import { create } from '@bufbuild/protobuf';
import { keyValueMessage } from '../../../../runtime/server/api/etcd/watch/watch-translation.ts';
import * as rpc from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import type {
  DeleteRangeResult,
  OperationResult,
  PutResult,
  RangeResult,
  TxnResult,
} from '../../../../runtime/store/results.ts';

export function rangeResponse(answer: RangeResult, header: rpc.ResponseHeader): rpc.RangeResponse {
  const { kvs, more, count } = answer;
  return create(rpc.RangeResponseSchema, {
    header,
    kvs: kvs.map(keyValueMessage),
    more,
    count: BigInt(count),
  });
}

export function putResponse({ prevKv }: PutResult, header: rpc.ResponseHeader): rpc.PutResponse {
  const fields = prevKv === undefined ? { header } : { header, prevKv: keyValueMessage(prevKv) };
  return create(rpc.PutResponseSchema, fields);
}

export function deleteRangeResponse(
  { deleted, prevKvs }: DeleteRangeResult,
  header: rpc.ResponseHeader,
): rpc.DeleteRangeResponse {
  return create(rpc.DeleteRangeResponseSchema, {
    header,
    deleted: BigInt(deleted),
    prevKvs: prevKvs.map(keyValueMessage),
  });
}

export function txnResponse({ succeeded, answers }: TxnResult, header: rpc.ResponseHeader): rpc.TxnResponse {
  return create(rpc.TxnResponseSchema, { header, succeeded, responses: answers.map(responseOp) });
}

function responseOp(answer: OperationResult): rpc.ResponseOp {
  return create(rpc.ResponseOpSchema, { response: responseWithin(answer) });
}

/**
 * As in etcd, headers inside a transaction contain only the revision, and those of nested transactions are
 * empty.
 */
function responseWithin(answer: OperationResult): rpc.ResponseOp['response'] {
  const header = create(rpc.ResponseHeaderSchema, { revision: BigInt(answer.revision) });
  switch (answer.kind) {
    case 'range':
      return { case: 'responseRange', value: rangeResponse(answer, header) };
    case 'put':
      return { case: 'responsePut', value: putResponse(answer, header) };
    case 'deleteRange':
      return { case: 'responseDeleteRange', value: deleteRangeResponse(answer, header) };
    case 'txn':
      return { case: 'responseTxn', value: txnResponse(answer, create(rpc.ResponseHeaderSchema)) };
  }
}
