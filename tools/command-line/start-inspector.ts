/** Starts the inspector for `raftchart start`. The published package does not contain it. */

import type { StartInspector } from '../../runtime/server/command-line/start/start-cluster.ts';

export const startInspector: StartInspector = async (...given) => {
  const inspector = await import('../inspect/serve/cluster-inspector.ts').catch(nullIfAbsent);
  return inspector === null ? null : inspector.startClusterInspector(...given);
};

/** Returns null if the inspector, or a package that it imports, is not installed. Rethrows other errors. */
function nullIfAbsent(cause: NodeJS.ErrnoException): null {
  if (cause.code === 'ERR_MODULE_NOT_FOUND') return null;
  throw cause;
}
