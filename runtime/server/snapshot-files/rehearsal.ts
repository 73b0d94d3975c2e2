/** `raftchart snapshot rehearse`: restores a file to a temporary cluster, and compares the data. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { hostAndPort, urlOf } from '../../node/transport/endpoint.ts';
import { Passwords } from '../api/etcd/auth/passwords.ts';
import type { User } from '../command-line/client/client-settings.ts';
import { ClusterClient, reasonOf, ServerRefusalError } from '../command-line/client/cluster-client.ts';
import { CommandLineError } from '../command-line/command-errors.ts';
import { dataDirError } from '../command-line/serve/start-failure.ts';
import { freePortRun } from '../command-line/start/cluster-ports.ts';
import {
  type Member,
  memberFlags,
  membersFrom,
  serverNames,
  toArguments,
} from '../command-line/start/members.ts';
import { ServerProcess } from '../command-line/start/server-process.ts';
import { restoreDirectory } from './restored-directory.ts';
import { snapshotStatus } from './snapshot-status.ts';

export interface RehearsalOptions {
  readonly path: string;
  /** The file that is forked for each server. */
  readonly entryPoint: string;
  /** An existing directory for the temporary data. Default: the system's temporary directory. */
  readonly directory?: string;
  readonly nodes: number;
  /**
   * A user in the snapshot that has the root role. Default: root, which gets a random password in the
   * temporary cluster. If the snapshot has authentication enabled, it stays enabled either way, because every
   * user of this machine can reach the servers.
   */
  readonly user?: User | null;
}

const TOKEN = 'rehearsal';
/** How long the servers may take to elect a leader. */
const LEADER_MS = 60_000;
const RETRY_MS = 100;

/**
 * Resolves with the status of the file when all servers have its data and accept a put. Rejects with
 * CommandLineError. Either way, servers and directories are removed.
 */
export async function rehearse({
  path,
  entryPoint,
  directory = tmpdir(),
  nodes,
  user = null,
}: RehearsalOptions) {
  const saved = snapshotStatus(path);
  const password = randomUUID();
  const client = new ClusterClient({ user: user ?? { name: 'root', password } });
  const root = user === null ? { rootPassword: await new Passwords().hash(password) } : {};
  const members = membersFrom(await freePortRun(2 * nodes), serverNames(nodes));
  const work = temporaryIn(directory);
  const servers: ServerProcess[] = [];
  try {
    const addresses = new Map(members.map(({ name, peer }) => [name, hostAndPort(peer)]));
    for (const { name } of members) {
      const dataDir = join(work, name);
      const restoration = { path, skipsHashCheck: false, skippedRevisions: 0, token: TOKEN };
      await restoreDirectory({ ...restoration, ...root, dataDir, name, members: addresses });
    }
    const started = members.map((member) => {
      const flags = { ...memberFlags(member, members, work), 'initial-cluster-token': TOKEN };
      const logPath = join(work, `${member.name}.log`);
      const server = new ServerProcess({
        entryPoint,
        flags: toArguments(flags),
        logPath,
        env: withoutSettings(),
      });
      servers.push(server);
      return { member, server, client };
    });
    for (const each of started) await compare(each, saved);
    for (const each of started) await ask(each, 'kv/put', { key: Buffer.from(TOKEN).toString('base64') });
    return saved;
  } finally {
    for (const server of servers) server.signal('SIGKILL');
    await Promise.all(servers.map(({ ended }) => ended));
    rmSync(work, { recursive: true, force: true });
  }
}

function temporaryIn(directory: string): string {
  try {
    return mkdtempSync(join(directory, 'raftchart-rehearsal-'));
  } catch (thrown) {
    throw dataDirError(thrown, directory);
  }
}

/**
 * Blanks this machine's RAFTCHART_… environment variables, so that they do not affect the temporary servers.
 */
function withoutSettings(): Readonly<Record<string, string>> {
  const names = Object.keys(process.env).filter((name) => name.startsWith('RAFTCHART_'));
  return Object.fromEntries(names.map((name) => [name, '']));
}

interface StartedServer {
  readonly member: Member;
  readonly server: ServerProcess;
  readonly client: ClusterClient;
}

async function compare(
  started: StartedServer,
  { hash, revision }: { readonly hash: number; readonly revision: number },
): Promise<void> {
  const response = await ask(started, 'maintenance/hashkv', { revision });
  if (response.hash === hash) return;
  throw new CommandLineError(
    `The rehearsal failed: at revision ${revision}, ${started.member.name} has the hash ` +
      `${response.hash}, and the file has ${hash}. Do not rely on this file. Please report it as a bug of ` +
      'raftchart.',
  );
}

/** Retries until the server responds. Rejects if it exits, rejects the user, or times out. */
async function ask({ member, server, client }: StartedServer, path: string, body: object) {
  let reason = '';
  for (const deadlineMs = performance.now() + LEADER_MS; performance.now() < deadlineMs; ) {
    try {
      const call = { body, signal: AbortSignal.timeout(LEADER_MS) };
      return (await client.json(urlOf(member.client), `/v3/${path}`, call)) as { readonly hash?: number };
    } catch (thrown) {
      reason = reasonOf(thrown, LEADER_MS);
      if (thrown instanceof ServerRefusalError && /authentication failed|permission denied/.test(reason)) {
        throw new CommandLineError(
          `Cannot rehearse with this user: ${reason}. Without --user and ETCDCTL_USER, the rehearsal ` +
            'needs no password.',
        );
      }
    }
    if (!server.isRunning) reason = server.startupOutput;
    if (!server.isRunning) break;
    await delay(RETRY_MS);
  }
  throw new CommandLineError(
    `The rehearsal failed: ${member.name}, which was restored from the file, does not respond: ${reason}`,
  );
}
