/** Servers with data directories and peers, opened in this process as `raftchart serve` opens them. */

import { onTestFinished } from 'vitest';
import { readForcedCluster } from '../../../../runtime/node/data-directory/forced-cluster/forced-cluster-file.ts';
import type { OpenNodeOptions } from '../../../../runtime/node/open/open-node.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { replaceKeyOfFormerCluster } from '../../../../runtime/server/api/etcd/auth/signing-key.ts';
import { raftBackend } from '../../../../runtime/server/raft-backend.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import type { OpenedNodes } from '../../../product/server/opened-nodes.ts';

export type DurableServer = Awaited<ReturnType<typeof openServer>>;

export async function openServer(cluster: OpenedNodes, id = 'n1', options: Partial<OpenNodeOptions> = {}) {
  const machine = new KeyValueMachine();
  const versions = { machineVersion: STORE_VERSION, machineVersionDelayMs: 24 * 60 * 60 * 1000 };
  const node = await cluster.open(id, { stateMachine: machine, ...versions, ...options });
  const dataDir = cluster.directoryOf(id);
  const backend = { ...raftBackend(node, machine, 'opened nodes'), dataDir };
  await replaceKeyOfFormerCluster(node, backend, readForcedCluster(systemEnvironment.files, dataDir)?.name);
  const api = await ApiServer.start({ node: backend, host: '127.0.0.1', port: 0, onFailure: () => {} });
  const stop = () => api.close(0).then(() => node.stop());
  onTestFinished(stop);
  const call = async (path: string, body: object = {}, authorization = '') => {
    const headers = authorization === '' ? {} : { authorization };
    const request = { method: 'POST', body: JSON.stringify(body), headers };
    const response = await fetch(`http://${api.address}/v3/${path}`, request);
    return (await response.json()) as { readonly error?: string; readonly token?: string };
  };
  const must = async (path: string, body?: object, token?: string) => {
    const { error, token: issued = '' } = await call(path, body, token);
    if (error !== undefined) throw new Error(`${path}: ${error}`);
    return issued;
  };
  const login = () => must('auth/authenticate', { name: 'root', password: 'root' });
  return {
    node,
    machine,
    backend,
    stop,
    call,
    must,
    login,
    /** Adds root, enables authentication, and returns an auth token. */
    async enable() {
      await must('auth/user/add', { name: 'root', password: 'root' });
      await must('auth/user/grant', { user: 'root', role: 'root' });
      await must('auth/enable');
      return await login();
    },
    /** The error of a put with this token. */
    refusalOf: async (token: string) => (await call('kv/put', { key: 'YQ==' }, token)).error,
  };
}
