import { createHash } from 'node:crypto';

/** Cached, because hashing costs more than the rest of a response header. A cluster has few names. */
const idOfName = new Map<string, bigint>();

/** Returns the 64-bit id for a name in etcd's API: the first 8 bytes of its SHA-1, as in etcd. */
export function etcdIdOf(name: string): bigint {
  let id = idOfName.get(name);
  if (id === undefined) {
    id = createHash('sha1').update(name).digest().readBigUInt64BE(0);
    idOfName.set(name, id);
  }
  return id;
}
