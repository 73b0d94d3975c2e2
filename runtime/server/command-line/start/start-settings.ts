/** The settings of `raftchart start`, and the flags of its servers. */

import { join } from 'node:path';
import { urlOf } from '../../../node/transport/endpoint.ts';
import { type UserFlags, userOf } from '../client/client-settings.ts';
import { CommandLineError } from '../command-errors.ts';
import { settingTable } from '../settings/setting-table.ts';
import { path, readSetting, wholeNumber } from '../settings/setting-type.ts';
import { timersFrom } from '../settings/timer-settings.ts';
import { type Member, memberFlags } from './members.ts';

export type InspectorView = 'health' | 'now';

/** The options as Commander returns them. */
export interface StartFlags extends UserFlags {
  readonly dataDir: string;
  readonly nodes: string;
  readonly basePort: string;
  readonly electionTimeout?: string;
  readonly heartbeatInterval?: string;
  readonly trace?: string;
  readonly allowFaults?: true;
  readonly view?: InspectorView;
  readonly json?: true;
}

export type StartSettings = ReturnType<typeof startSettings>;

/** Throws CommandLineError. */
export function startSettings(flags: StartFlags) {
  const { allowFaults = false, view = 'health', json = false } = flags;
  const dataDir = readSetting(path('directory'), flags.dataDir, '--data-dir');
  const nodes = readSetting(wholeNumber('count', 1, 9), flags.nodes, '--nodes');
  const basePort = readSetting(wholeNumber('port', 0, 65_535), flags.basePort, '--base-port');
  const timers = timersFrom(
    timerOf('election-timeout', flags.electionTimeout),
    timerOf('heartbeat-interval', flags.heartbeatInterval),
  );
  const trace =
    flags.trace === undefined ? undefined : readSetting(path('directory'), flags.trace, '--trace');
  checkPortRange(basePort, nodes);
  return { dataDir, nodes, basePort, ...timers, trace, allowFaults, view, user: userOf(flags), json };
}

function timerOf(name: 'election-timeout' | 'heartbeat-interval', text: string | undefined) {
  return text === undefined ? undefined : readSetting(settingTable[name].type, text, `--${name}`);
}

function checkPortRange(basePort: number, nodes: number): void {
  const highest = 65_536 - 2 * nodes;
  if (basePort <= highest) return;
  throw new CommandLineError(
    `Cannot use --base-port ${basePort}: ${nodes} servers need ${2 * nodes} ports from there. ` +
      `Choose at most ${highest}.`,
  );
}

/** Returns the flags of `raftchart serve` for this server. */
export function serverFlags(
  { dataDir, electionTimeoutMs, heartbeatIntervalMs, allowFaults, trace }: StartSettings,
  members: readonly Member[],
  member: Member,
): Readonly<Record<string, string>> {
  return {
    ...memberFlags(member, members, dataDir),
    // The cluster token includes the number of servers, so that a server refuses data from a cluster of
    // another size.
    'initial-cluster-token': `local-${members.length}`,
    'election-timeout': String(electionTimeoutMs),
    'heartbeat-interval': String(heartbeatIntervalMs),
    watchable: 'yes',
    ...(member.library === undefined ? {} : { 'listen-library-url': urlOf(member.library) }),
    ...(allowFaults ? { 'allow-faults': 'yes' } : {}),
    ...(trace === undefined ? {} : { trace: join(trace, `${member.name}.ndjson`) }),
  };
}

/**
 * The offset of the inspector's port from --base-port. With the default base port, the inspector is at 2390.
 */
const INSPECTOR_OFFSET = 11;

/** Returns the port of the inspector, or 0 for any free port. */
export function inspectorPort({ basePort, nodes }: Pick<StartSettings, 'basePort' | 'nodes'>): number {
  const port = basePort + Math.max(INSPECTOR_OFFSET, 2 * nodes);
  return basePort === 0 || port > 65_535 ? 0 : port;
}
