/** `raftchart top`: shows the state of a cluster once, or repeatedly until the user quits. */

import { setTimeout as delay } from 'node:timers/promises';
import { jsonLine, visibleText } from '../../../runtime/base/visible-text.ts';
import type { ClientSettings } from '../../../runtime/server/command-line/client/client-settings.ts';
import { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { statusFetcher } from '../../lib/members/ask-server.ts';
import type { ClusterStatus } from '../../lib/members/cluster-status.ts';
import { ClusterWatcher, type NoServer } from '../../lib/members/cluster-watcher.ts';
import { Output } from '../../lib/terminal/output.ts';
import { Screen } from './screen.ts';
import { tableOf } from './table.ts';

export interface TopSettings extends ClientSettings {
  readonly once: boolean;
  readonly json: boolean;
  readonly intervalMs: number;
  /** The timeout of the requests to one server. */
  readonly timeoutMs: number;
}

/** The width of the output if it is not a terminal. */
const defaultWidth = 200;

/**
 * Runs until the user quits, or until one status is printed with `once`. Rejects with CommandLineError if
 * no server responds to the first poll.
 */
export async function top(settings: TopSettings): Promise<void> {
  const { endpoints, areGuessed, timeoutMs, once, json } = settings;
  const fetchStatus = statusFetcher(timeoutMs, new ClusterClient(settings));
  // Warm up `fetch`. Its first call loads Node's HTTP client, and that time would otherwise count against a
  // server's timeout.
  await fetch('data:,');
  const watcher = new ClusterWatcher({ endpoints, areGuessed, fetchStatus, nowMs: Date.now });
  const first = await watcher.poll();
  if ('reasons' in first) throw noServerError(first, areGuessed);
  const output = new Output(process.stdout);
  const end = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => end.abort());
  const isLive = !once && !json && process.stdout.isTTY;
  if (isLive) return showLive(watcher, first, { settings, end });
  let count = 0;
  for await (const status of statuses(watcher, first, { settings, end })) {
    const gap = count === 0 || json ? [] : [''];
    for (const line of [...gap, ...linesOf(status, settings)]) await output.writeLine(line);
    await output.flush();
    count += 1;
    if (once) return;
  }
}

interface Watching {
  readonly settings: TopSettings;
  readonly end: AbortController;
}

async function showLive(watcher: ClusterWatcher, first: ClusterStatus, watching: Watching): Promise<void> {
  const { stdin, stdout } = process;
  const screen = new Screen(stdout, stdin.isTTY ? stdin : null, () => watching.end.abort());
  let shown = first;
  const draw = () => screen.draw([...linesOf(shown, watching.settings), '', 'Press q to quit.']);
  screen.open();
  stdout.on('resize', draw);
  try {
    for await (const status of statuses(watcher, first, watching)) {
      shown = status;
      draw();
    }
  } finally {
    stdout.off('resize', draw);
    screen.close();
  }
}

/** Yields `first`, and then a new status after each interval. */
async function* statuses(
  watcher: ClusterWatcher,
  first: ClusterStatus,
  { settings: { intervalMs }, end: { signal } }: Watching,
): AsyncGenerator<ClusterStatus> {
  yield first;
  for (;;) {
    await delay(intervalMs, undefined, { signal }).catch(() => {});
    if (signal.aborted) return;
    const status = await untilAborted(watcher.poll(), signal);
    if (status === null) return;
    if (!('reasons' in status)) yield status;
  }
}

/** Resolves with null if the user quits first. */
function untilAborted<Result>(pending: Promise<Result>, signal: AbortSignal): Promise<Result | null> {
  const aborted = new Promise<null>((resolve) => {
    signal.addEventListener('abort', () => resolve(null), { once: true });
  });
  return Promise.race([pending, aborted]);
}

function linesOf(status: ClusterStatus, { json }: TopSettings): readonly string[] {
  if (json) return [jsonLine(status)];
  const { isTTY, columns } = process.stdout;
  const colours = isTTY === true && (process.env.NO_COLOR ?? '') === '';
  return tableOf(status, { width: columns ?? defaultWidth, colours });
}

function noServerError({ reasons }: NoServer, areGuessed: boolean): CommandLineError {
  const rejection = [...reasons.values()].find(({ isRejected }) => isRejected);
  if (rejection !== undefined) return new CommandLineError(`Cannot show the cluster: ${rejection.reason}.`);
  const endpoints = [...reasons].map(([endpoint, { reason }]) => `${endpoint} (${reason})`).join(', ');
  const next = areGuessed
    ? 'Start a cluster with `raftchart start`, or pass the client URLs of its servers with --endpoints.'
    : 'Start the servers, or correct --endpoints: it takes their client URLs.';
  return new CommandLineError(
    `Cannot show the cluster: no server answers at ${visibleText(endpoints)}. ${next}`,
  );
}
