/** Runs one server until it is stopped: a durable node with etcd's key-value API. */

import { setDefaultResultOrder } from 'node:dns';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { messageOf } from '../../../base/value-kinds.ts';
import type { RaftNode } from '../../../member/raft-node.ts';
import { TlsCredentials } from '../../../node/tls/credentials.ts';
import { onHangUp } from '../hang-up.ts';
import { notifyServiceManager } from '../notify-systemd.ts';
import { evenSizeWarning } from '../settings/cluster-list.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';
import { openPortsWarning } from '../settings/tls-settings.ts';
import { keepEtcdOut, throwIfEtcdData, throwIfReplacingEtcd } from './etcd-data.ts';
import { serverLog } from './log-output.ts';
import { membershipOf } from './membership.ts';
import { type OpenServer, openServer } from './open-server.ts';
import { checkOtherData } from './other-data.ts';
import { parentIsGone } from './parent-reports.ts';
import { type Removal, removedError, untilRemoved } from './removal.ts';
import { startFailure } from './start-failure.ts';

/** Shutdown timeout, after which the process exits even if something is still open. */
const STOP_MS = 5000;
/** The part of `STOP_MS` during which open calls may finish. Removing their lock keys may take as long. */
const FINISH_CALLS_MS = 2000;

/**
 * Resolves when the server has shut down. Rejects with a RaftError if it cannot start. If the node fails, the
 * process exits with code 1.
 */
export async function serve(settings: ServeSettings): Promise<void> {
  throwIfEtcdData(settings.dataDir);
  throwIfReplacingEtcd(settings.name, settings.dataDir);
  // Prefer 127.0.0.1 to [::1] for http://localhost:2379, as Go does.
  setDefaultResultOrder('ipv4first');
  const queryTls = credentialsOf(settings);
  const log = serverLog(settings);
  checkOtherData(settings, log);
  const stopReason = stopReasonOf(log);
  for (const { level, text } of settings.notes) log[level]({ event: 'settings' }, text);
  const warning = settings.isExisting ? null : evenSizeWarning(settings.cluster.size);
  if (warning !== null) log.warn({ event: 'evenSize', servers: settings.cluster.size }, warning);
  const openPorts = openPortsWarning(settings);
  if (openPorts !== null) log.warn({ event: 'withoutTls' }, openPorts);
  const findingMembership = membershipOf({ ...settings, queryTls }, log).catch((thrown: unknown) => {
    throw startFailure(thrown, settings);
  });
  const membership = await Promise.race([findingMembership, stopReason]);
  // A server that is still waiting for its peers has not opened anything that needs closing.
  if (typeof membership === 'string') return void log.info({ event: 'stopped' }, `Stopped: ${membership}`);
  const opening = openServer({ settings, membership, log });
  // A full disk must not prevent the start, and the next start tries again.
  void opening.then(() => keepEtcdOut(settings.dataDir)).catch(() => undefined);
  // `removal` reports a failure to open. The wait for readiness is aborted when the server stops.
  void opening.then(({ node, ending }) => notifyWhenReady(node, ending.signal, log)).catch(() => undefined);
  const removal = opening.then(({ node, ending }) =>
    untilRemoved(node, membership.clusterToken, ending.signal),
  );
  let howRemoved: Removal | undefined;
  const wasRemoved = removal.then((how) => {
    howRemoved = how;
    return 'this server has been removed from the cluster';
  });
  const reason = await Promise.race([stopReason, wasRemoved]);
  log.info({ event: 'stopping', reason }, `Stopping: ${reason}`);
  void notifySystemd('STOPPING=1', log);
  setTimeout(() => {
    log.warn({ event: 'stopped' }, `Stopped after ${STOP_MS} ms, before everything was closed`);
    process.exit(0);
  }, STOP_MS).unref();
  await close(await opening, settings, log);
  log.info({ event: 'stopped' }, 'Stopped');
  if (howRemoved !== undefined) throw removedError(settings.name, settings.dataDir, howRemoved);
}

/** Validates all certificates and returns those for peer queries. Throws InvalidOptionsError. */
function credentialsOf({ clientTls, peerTls, trustsPeerNetwork }: ServeSettings): TlsCredentials | null {
  // Ignore warnings here: the node and the ports load the certificates again, and report later problems
  // themselves.
  const ignore = () => {};
  if (clientTls !== null) new TlsCredentials(clientTls, ignore);
  return peerTls === null ? null : new TlsCredentials(peerTls, ignore, { trustNetwork: trustsPeerNetwork });
}

async function close(server: OpenServer, settings: ServeSettings, log: Logger): Promise<void> {
  const { node, ports, metricsPorts, trace, live, ending } = server;
  ending.abort();
  await transferLeadership(node, settings.electionTimeoutMs, log);
  live?.close();
  await Promise.all([...ports, ...metricsPorts].map((port) => port.close(FINISH_CALLS_MS)));
  await node.stop();
  await trace?.close();
}

const READY_POLL_MS = 20;

/** `systemctl restart` returns at this message, so a rolling restart relies on it. Rejects on abort. */
async function notifyWhenReady(node: RaftNode, signal: AbortSignal, log: Logger): Promise<void> {
  while (!node.isReady()) await delay(READY_POLL_MS, undefined, { signal, ref: false });
  await notifySystemd('READY=1', log);
}

async function notifySystemd(state: string, log: Logger): Promise<void> {
  await notifyServiceManager(state).catch((thrown: unknown) => {
    const reason = messageOf(thrown);
    log.warn({ event: 'notifyFailed' }, `Cannot send ${state} to systemd: ${reason}. Check NOTIFY_SOCKET`);
  });
}

/**
 * Transfers leadership before shutdown, so that the others need not wait for an election timeout.
 * @thesis §3.10
 */
async function transferLeadership(node: RaftNode, electionTimeoutMs: number, log: Logger): Promise<void> {
  const { id, leaderId, configuration } = node.status();
  if (leaderId !== id || configuration.voters.every((voter) => voter === id)) return;
  try {
    await Promise.race([node.transferLeadership(null), delay(electionTimeoutMs, undefined, { ref: false })]);
  } catch (thrown) {
    const reason = messageOf(thrown);
    log.warn({ event: 'transferFailed' }, `Leadership was not transferred before the stop: ${reason}`);
  }
}

function stopReasonOf(log: Logger): Promise<string> {
  return new Promise((resolve) => {
    onHangUp({
      stop: () => resolve('SIGHUP'),
      ignore: () =>
        log.info({ event: 'hangUp' }, 'Ignored SIGHUP, because this server does not write to a terminal'),
    });
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => resolve(signal));
    void parentIsGone().then(() => resolve('the parent process has ended'));
  });
}
