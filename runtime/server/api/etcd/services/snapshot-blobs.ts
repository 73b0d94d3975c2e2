/**
 * Encodes a snapshot as the file that `etcdctl snapshot save` writes: the output of the state machine, zeros
 * up to a multiple of 512 bytes, and the SHA-256 of both, which etcdctl verifies.
 */
import { createHash } from 'node:crypto';
import { setImmediate as turn } from 'node:timers/promises';
import type { SnapshotSource } from '../../../../raft/state-machine.ts';

const SECTOR_BYTES = 512;

export interface SnapshotBlob {
  readonly blob: Uint8Array;
  readonly isLast: boolean;
}

/** Yields to the event loop between blobs. Closes the source even if it is not read to the end. */
export async function* snapshotBlobs(source: SnapshotSource): AsyncGenerator<SnapshotBlob> {
  const hash = createHash('sha256');
  let length = 0;
  try {
    for (let blob = source.next(); blob !== null; blob = source.next()) {
      hash.update(blob);
      length += blob.length;
      if (blob.length > 0) yield { blob, isLast: false };
      await turn();
    }
  } finally {
    source.close();
  }
  const padding = new Uint8Array((SECTOR_BYTES - (length % SECTOR_BYTES)) % SECTOR_BYTES);
  yield { blob: Buffer.concat([padding, hash.update(padding).digest()]), isLast: true };
}
