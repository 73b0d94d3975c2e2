/** Responds to etcd methods that raftchart does not implement. */
import { Code } from '@connectrpc/connect';
import type { CallRequest, CallResponse } from './call.ts';

const SERVED_SERVICES =
  'It implements KV, Watch, Lease, Lock, Election, Cluster, Auth, and Maintenance except Downgrade.';

/** The only path below `/v3/` that etcd has and raftchart lacks. Any other unknown path gets 404. */
export const DOWNGRADE_PATH = 'maintenance/downgrade';

/** `method` is the gRPC name or the path of the gateway. */
export function notImplementedText(method: string): string {
  return `raftchart does not implement ${method}. ${SERVED_SERVICES}`;
}

export function isGrpc(request: CallRequest): boolean {
  return request.headers['content-type']?.startsWith('application/grpc') ?? false;
}

/**
 * Responds with the gRPC status Unimplemented and no body, because clients show an obscure error for a plain
 * 404. gRPC-web reads the status from the headers.
 */
export function respondUnimplemented(path: string, request: CallRequest, response: CallResponse): void {
  const contentType = request.headers['content-type'] ?? '';
  const status = {
    'grpc-status': String(Code.Unimplemented),
    'grpc-message': encodeURI(notImplementedText(path.slice(1))),
  };
  const isWeb = contentType.startsWith('application/grpc-web');
  response.writeHead(200, { 'content-type': contentType, ...(isWeb ? status : {}) });
  if (!isWeb) response.addTrailers(status);
  request.resume();
  response.end();
}
