/** --snapshot-format etcd: converts each snapshot for etcd's tools before it is sent. */

import { execFile } from 'node:child_process';
import { open, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Code, ConnectError } from '@connectrpc/connect';
import type { Logger } from 'pino';
import { messageOf } from '../../../base/value-kinds.ts';
import { makeDirectory } from '../../../node/system/file-system.ts';
import type { ConvertSnapshot } from '../../api/etcd/etcd-backend.ts';

/**
 * The conversion loads the whole store and blocks, so it runs as `raftchart snapshot export` in a process of
 * its own. Only one runs at a time, which bounds the memory and the disk space that it takes.
 */
export function etcdSnapshots(dataDir: string, log: Logger): ConvertSnapshot {
  const directory = join(dataDir, 'export.tmp');
  const [own, exported] = [join(directory, 'raftchart.db'), join(directory, 'etcd.db')];
  const remove = () => rm(directory, { recursive: true, force: true });
  // A crash leaves the files behind. If they cannot be removed now, each conversion tries again.
  let previous = remove().catch(() => undefined);
  const convert = async (blobs: () => AsyncIterable<Uint8Array>, signal: AbortSignal) => {
    try {
      signal.throwIfAborted();
      makeDirectory(directory);
      await writeFile(own, blobs(), { signal, mode: 0o600 });
      const words = [process.argv[1] as string, 'snapshot', 'export', own, exported];
      const { stderr } = await promisify(execFile)(process.execPath, words, { signal });
      for (const warning of stderr.match(/(?<=^raftchart: )The user .*/gm) ?? [])
        log.warn({ event: 'export' }, warning);
      // The open file outlives its name, so a slow client does not delay the next conversion.
      const file = await open(exported);
      return { file, bytes: (await file.stat()).size };
    } finally {
      await remove();
    }
  };
  return async function* (blobs, signal) {
    const converting = previous.then(() => convert(blobs, signal));
    // The error is thrown below. The next conversion only waits for its turn.
    previous = converting.then(
      () => undefined,
      () => undefined,
    );
    const { file, bytes } = await converting.catch((cause: unknown) => {
      throw conversionFailed(cause);
    });
    try {
      let left = bytes;
      for await (const blob of file.createReadStream({ autoClose: false })) {
        left -= blob.length;
        yield { blob, isLast: left === 0 };
      }
    } finally {
      await file.close();
    }
  };
}

/** Not `Unavailable`, on which etcdctl would retry forever. */
function conversionFailed(cause: unknown): ConnectError {
  const { stderr = '' }: { readonly stderr?: string } = Object(cause);
  const reason = stderr.includes('--password-file')
    ? "etcd cannot verify the scrypt hash of root's password; set it again with etcdctl user passwd root"
    : stderr.trim().split('\n').at(-1) || messageOf(cause);
  return new ConnectError(
    `raftchart: cannot write a snapshot in etcd's format: ${reason}`,
    Code.FailedPrecondition,
  );
}
