/** The inspector of the cluster that `raftchart start` runs. */

import { urlOf } from '../../../runtime/node/transport/endpoint.ts';
import { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import type { StartInspector } from '../../../runtime/server/command-line/start/start-cluster.ts';
import { InspectorServer } from './inspector-server.ts';
import { builtPage } from './page-files.ts';

/**
 * The inspector streams the servers' traces only while a browser is connected, so it costs nothing otherwise.
 */
export const startClusterInspector: StartInspector = (...given) => inspectorWith(builtPage(), ...given);

/** `page` is the folder of the built web app. Resolves with null if the app is not built. */
export async function inspectorWith(
  page: string | null,
  ...[members, { port, user, processes, view }]: Parameters<StartInspector>
): ReturnType<StartInspector> {
  if (page === null) return null;
  const client = new ClusterClient({ user });
  const servers = members.map((member) => ({ name: member.name, endpoint: urlOf(member.client), client }));
  const options = {
    servers,
    isAlwaysOn: false,
    stately: false,
    page,
    view,
    ...(processes === null ? {} : { controls: { processes } }),
  };
  return InspectorServer.start({ ...options, port }).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'EADDRINUSE') throw cause;
    return InspectorServer.start({ ...options, port: 0 });
  });
}
