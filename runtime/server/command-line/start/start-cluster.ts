/** Runs a local cluster, and reports its events as text or as JSON lines. */

import { join } from 'node:path';
import { messageOf } from '../../../base/value-kinds.ts';
import { visibleLines } from '../../../base/visible-text.ts';
import { type Identity, readIdentity } from '../../../node/data-directory/identity/identity-file.ts';
import { makeDirectory } from '../../../node/system/file-system.ts';
import { systemEnvironment } from '../../../node/system/system-environment.ts';
import type { User } from '../client/client-settings.ts';
import { CommandLineError, EXIT_REFUSED, say } from '../command-errors.ts';
import { onHangUp } from '../hang-up.ts';
import { notifyServiceManager } from '../notify-systemd.ts';
import { throwIfEtcdData } from '../serve/etcd-data.ts';
import { evenSizeWarning } from '../settings/cluster-list.ts';
import { gatherSettings } from '../settings/gathered-settings.ts';
import { serveSettings } from '../settings/serve-settings.ts';
import { type ClusterEvent, humanText, jsonLine } from './cluster-events.ts';
import { firstLibraryPort, firstPort } from './cluster-ports.ts';
import { LocalCluster, type ProcessFaults } from './local-cluster.ts';
import { type Member, membersFrom, serverNames } from './members.ts';
import { serverEnvironment } from './server-process.ts';
import { type InspectorView, inspectorPort, type StartSettings, serverFlags } from './start-settings.ts';

export interface ClusterDependencies {
  /** The file that is forked for each server. */
  readonly entryPoint: string;
  /** Opens the inspector. Resolves with null if it is not available. */
  readonly inspect?: StartInspector;
}

export type StartInspector = (
  members: readonly Member[],
  options: InspectorOptions,
) => Promise<Inspector | null>;

export interface InspectorOptions {
  /** If it is 0 or in use, a free port is taken. */
  readonly port: number;
  /** A user with the root role, or null if the inspector does not authenticate. */
  readonly user: User | null;
  /** Null if the inspector may not inject faults. */
  readonly processes: ProcessFaults | null;
  /** The view in which it opens. Default: 'health'. */
  readonly view?: InspectorView;
}

interface Inspector {
  readonly url: string;
  close(): Promise<void>;
}

/** How long to wait at exit for stdout to drain. */
const UNREAD_MS = 1000;

/**
 * Runs until it is stopped by a signal or a server cannot be started. Resolves with the exit code. Rejects
 * with CommandLineError if no server could be started.
 */
export async function startCluster(
  settings: StartSettings,
  { entryPoint, inspect }: ClusterDependencies,
): Promise<number> {
  const { dataDir, nodes } = settings;
  const warning = evenSizeWarning(nodes);
  if (warning !== null) say(warning);
  throwIfEtcdData(dataDir);
  checkClusterSize(settings);
  prepareDirectory(dataDir, '--data-dir');
  if (settings.trace !== undefined) prepareDirectory(settings.trace, '--trace');
  const members = await membersOnFreePorts(settings);
  checkServerSettings(settings, members);
  const report = (clusterEvent: ClusterEvent) => {
    const text = settings.json ? jsonLine(clusterEvent) : humanText(clusterEvent);
    if (text !== null) process.stdout.write(`${visibleLines(text)}\n`);
  };
  // The servers keep running if stdout is closed.
  process.stdout.on('error', () => {});
  report({ event: 'starting', nodes, dataDir });
  let inspector: Promise<Inspector | null> = Promise.resolve(null);
  let isEnding = false;
  const showInspector = async (processes: ProcessFaults) => {
    const options = {
      port: inspectorPort(settings),
      user: settings.user,
      processes: settings.allowFaults ? processes : null,
      view: settings.view,
    };
    const shown = (await inspect?.(members, options).catch(reportNoInspector)) ?? null;
    if (shown !== null && !isEnding) report({ event: 'inspector', url: shown.url });
    return shown;
  };
  const exitCode = await new Promise<number>((resolve) => {
    const cluster: LocalCluster = new LocalCluster({
      settings,
      members,
      entryPoint,
      onEvent: (clusterEvent) => {
        report(clusterEvent);
        // Start the inspector only when all servers listen. Before that, it could take a server's port.
        if (clusterEvent.event !== 'ready') return;
        inspector = showInspector(cluster.faults);
        void notifyServiceManager('READY=1').catch(reportNotNotified);
      },
      onWarning: (name, text) => say(`${name}: ${text}`),
      onServerFailed: (name, reason) => say(serverFailedText(name, reason)),
      onEnd: () => end(EXIT_REFUSED),
    });
    const end = (code: number) => {
      if (isEnding) return;
      isEnding = true;
      report({ event: 'stopping' });
      void cluster.stop().then(() => resolve(code));
    };
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => end(0));
    onHangUp({ stop: () => end(0), ignore: () => {} });
    cluster.start();
  });
  await (await inspector)?.close();
  report({ event: 'stopped', dataDir });
  // The process exits when stdout has drained, or after this delay.
  setTimeout(() => process.exit(exitCode), UNREAD_MS).unref();
  return exitCode;
}

async function membersOnFreePorts(settings: StartSettings): Promise<readonly Member[]> {
  const servers = membersFrom(await firstPort(settings), serverNames(settings.nodes));
  const libraryPort = await firstLibraryPort(settings);
  return servers.map((member, at) => ({
    ...member,
    library: { ...member.client, port: libraryPort + at },
  }));
}

/** Throws CommandLineError if the data belongs to a cluster of another size. */
function checkClusterSize({ dataDir, nodes }: Pick<StartSettings, 'dataDir' | 'nodes'>): void {
  const initialVoters = identityIn(join(dataDir, 'n1'))?.initialVoters ?? [];
  // A restored server's list has an extra entry that identifies the snapshot.
  const known = serverNames(initialVoters.length).filter((name) => initialVoters.includes(name)).length;
  if (known === 0 || known === nodes) return;
  throw new CommandLineError(
    `Cannot start ${nodes} servers with the data in ${dataDir}: it belongs to a cluster of ${known}. ` +
      `Start it with --nodes ${known}, or choose another --data-dir.`,
  );
}

/** Returns null if the file cannot be read. The server reports that itself. */
function identityIn(directory: string): Identity | null {
  try {
    return readIdentity(systemEnvironment.files, directory);
  } catch {
    return null;
  }
}

/**
 * Validates the servers' settings, including those from the environment, before any server starts. Checking
 * the first server is enough, because all get the same environment.
 */
function checkServerSettings(settings: StartSettings, members: readonly Member[]): void {
  const [first] = members;
  if (first === undefined) return;
  const flags = serverFlags(settings, members, first);
  const { notes } = serveSettings(gatherSettings(flags, serverEnvironment(process.env)));
  for (const { text } of notes) say(text);
}

function reportNoInspector(cause: unknown): null {
  say(`The inspector cannot be opened: ${messageOf(cause)}`);
  return null;
}

function reportNotNotified(cause: unknown): void {
  say(`Cannot notify systemd that the cluster is ready: ${messageOf(cause)}`);
}

function serverFailedText(name: string, reason: string): string {
  return `${name} will not be restarted. Its output:\n${reason.replaceAll(/^raftchart: /gm, '')}`;
}

function prepareDirectory(path: string, flag: '--data-dir' | '--trace'): void {
  try {
    makeDirectory(path);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new CommandLineError(
      `Cannot use the directory ${path}: ${reason}. ` +
        `Grant this user write access, or choose another with ${flag}.`,
      { cause },
    );
  }
}
