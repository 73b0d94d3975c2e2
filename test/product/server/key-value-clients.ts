/** Popular etcd clients behind one small interface, each connected to one endpoint. */

import { Etcd3 } from 'etcd3';
import { etcdctl as runEtcdctl } from './etcd-process.ts';
import { keysBelow, responseTo, valueAt } from './gateway-client.ts';

export interface KeyValueClient {
  readonly name: string;
  put(key: string, value: string): Promise<void>;
  get(key: string): Promise<string | null>;
  /** All keys with this prefix, in order. */
  keys(prefix: string): Promise<string[]>;
  close(): void;
}

/** Creates a client for an endpoint such as http://127.0.0.1:2379. */
export type Connect = (endpoint: string) => KeyValueClient;

export const gateway: Connect = (endpoint) => ({
  name: 'fetch',
  async put(key, value) {
    await responseTo((client) => client.put(endpoint, key, value));
  },
  get: (key) => valueAt(endpoint, key),
  keys: async (prefix) => (await keysBelow(endpoint, prefix)).map(({ key }) => key),
  close: () => undefined,
});

export const etcd3: Connect = (endpoint) => {
  const client = new Etcd3({ hosts: endpoint });
  return {
    name: 'etcd3',
    async put(key, value) {
      await client.put(key).value(value);
    },
    get: (key) => client.get(key).string(),
    keys: (prefix) => client.getAll().prefix(prefix).sort('Key', 'Ascend').keys(),
    close: () => client.close(),
  };
};

export const etcdctl: Connect = (endpoint) => ({
  name: 'etcdctl',
  async put(key, value) {
    await runEtcdctl(endpoint, 'put', key, value);
  },
  async get(key) {
    const lines = await linesOf(endpoint, ['get', key]);
    return lines[1] ?? null;
  },
  keys: (prefix) => linesOf(endpoint, ['get', prefix, '--prefix', '--keys-only', '--sort-by=KEY']),
  close: () => undefined,
});

async function linesOf(endpoint: string, words: readonly string[]): Promise<string[]> {
  return (await runEtcdctl(endpoint, ...words)).split('\n').filter((line) => line !== '');
}
