/** Writes the trace of a server to a file. */

import { validateOptions } from '../../base/option-checks.ts';
import { packageVersion } from '../../base/package-version.ts';
import type { ServerCore } from '../../raft/server-core.ts';
import { TracingCore } from '../../raft/trace/tracing-core.ts';
import { withoutSecrets } from '../../store/auth/without-secrets.ts';
import { TraceFile, type TraceFileOptions, traceFileOptions } from './trace-file.ts';

export interface NodeTrace {
  /**
   * Pass this as the `core` option of openNode, openGroup or RaftNode. Use it for only one node, and open a
   * new trace for a restart.
   */
  readonly core: ServerCore;
  /** Call it after node.stop(). Resolves when the file is complete. */
  close(): Promise<void>;
}

/**
 * Appends every step of a server to an NDJSON file, which `raftchart validate-trace` replays. The node never
 * waits for the file: if the disk is too slow, lines are dropped, and the trace records how many. Rejects
 * with the error of the file system if the file cannot be opened.
 */
export async function openTrace(path: string, options: TraceFileOptions = {}): Promise<NodeTrace> {
  validateOptions('openTrace', options, traceFileOptions);
  const file = await TraceFile.open(path, options);
  const core = new TracingCore({ output: file, ...tracingDependencies() });
  return {
    core,
    close() {
      core.end();
      return file.close();
    },
  };
}

/** The dependencies of a trace in a Node process. */
export function tracingDependencies() {
  const nowMs = () => performance.timeOrigin + performance.now();
  return { nowMs, base64: toBase64, version: packageVersion() };
}

/**
 * Encodes a payload, with its secrets redacted. Every payload in a trace passes through here: proposals,
 * entries in messages, and the log.
 */
function toBase64(bytes: Uint8Array): string {
  const { buffer, byteOffset, byteLength } = withoutSecrets(bytes);
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64');
}
