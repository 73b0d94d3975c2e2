/** --listen-metrics-urls: a port for metrics and health that does not serve the store. */

import { TlsCredentials } from '../../../node/tls/credentials.ts';
import type { TlsOptions } from '../../../node/tls/tls-options.ts';
import type { Endpoint } from '../../../node/transport/endpoint.ts';
import type { EtcdBackend } from '../../api/etcd/etcd-backend.ts';
import type { CallRequest, CallResponse } from '../../api/http/call.ts';
import { DEFAULT_KEEP_ALIVE } from '../../api/http/connections/keep-alive.ts';
import { SharedPort } from '../../api/http/connections/shared-port.ts';
import { serveMetrics } from '../../api/pages/metrics-page.ts';
import { probeAt, serveProbe } from '../../api/pages/probe-pages.ts';
import { serveHealth } from '../../api/pages/status-pages.ts';

/** Enough for all monitoring clients. */
const MAX_CONNECTIONS = 100;

export interface MetricsPortOptions {
  /** This must be the same object that the client ports use, because the counters are keyed by it. */
  readonly node: EtcdBackend;
  /** The certificate for an https:// URL. */
  readonly tls: TlsOptions | null;
  readonly onFailure: (error: unknown) => void;
  readonly onWarning: (warning: string) => void;
}

/** Rejects if the port cannot be opened. */
export async function openMetricsPort(
  { host, port, isTls }: Endpoint,
  { node, tls, onFailure, onWarning }: MetricsPortOptions,
): Promise<SharedPort> {
  const handle = (request: CallRequest, response: CallResponse) => {
    request.resume();
    servePage(node, request, response).catch((thrown: unknown) => {
      onFailure(thrown);
      response.destroy();
    });
  };
  const opened = new SharedPort({
    handle,
    maxConnections: MAX_CONNECTIONS,
    keepAlive: DEFAULT_KEEP_ALIVE,
    onFailure,
    onRefused: onWarning,
    tls: isTls === true && tls !== null ? new TlsCredentials(tls, onWarning) : null,
  });
  await opened.listen(host, port);
  return opened;
}

async function servePage(
  node: EtcdBackend,
  { method = '', url = '' }: CallRequest,
  response: CallResponse,
): Promise<void> {
  const path = url.split('?', 1)[0] ?? '';
  const checks = probeAt(path);
  if (['GET', 'HEAD'].includes(method)) {
    if (checks !== undefined) return serveProbe(node, { url, checks }, response);
    if (path === '/metrics') return serveMetrics(node, url, response);
    if (path === '/health') return serveHealth(node, url, response);
  }
  response.writeHead(404).end('Not found. This port serves /metrics, /health, /livez and /readyz.\n');
}
