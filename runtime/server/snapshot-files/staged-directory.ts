/**
 * Creates a data directory through a staging directory, so that no server can start from an interrupted
 * restore.
 */
import { existsSync, readdirSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { snapshotPositionOf } from '../../node/storage/snapshots/snapshot-format.ts';
import { nodeFileSystem as files, VOTE_FILE } from '../../node/system/file-system.ts';
import { CommandLineError } from '../command-line/command-errors.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** The staging directory inside an existing data directory. */
const STAGING = 'restore.unfinished';
/**
 * Matches the entries that file systems, storage appliances and desktops create on an empty volume. A server
 * ignores them too.
 */
const volumeEntry = /^(lost\+found|System Volume Information|[.@#$].*)$/;

/**
 * Lets `fill` write a staging directory, then moves its durable content to `path`. Rejects with
 * CommandLineError if `path` may hold data; errors of `fill` and system errors propagate.
 *
 * An existing directory is filled rather than replaced: it may be a mount point, its parent may be read-only,
 * and it already has the right owner.
 */
export async function stageDirectory<Result>(
  path: string,
  fill: (staging: string) => Promise<Result>,
): Promise<Result> {
  const exists = existsSync(path);
  const dataDir = exists ? realpathSync(path) : resolve(path);
  throwIfNotEmpty(dataDir);
  const staging = exists ? join(dataDir, STAGING) : `${dataDir}.unfinished`;
  const removeStaging = () => {
    // Without this check, newer versions of Node report an overlong path as an unknown error.
    if (existsSync(staging)) rmSync(staging, { recursive: true, force: true });
  };
  removeStaging();
  const interrupt = (signal: NodeJS.Signals) => {
    removeStaging();
    process.off(signal, interrupt);
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.on(signal, interrupt);
  try {
    const result = await fill(staging);
    throwIfNotEmpty(dataDir);
    // `throwIfNotEmpty` ran again above, in case a server was started on the directory during the restore.
    if (exists) moveFiles(staging, dataDir);
    else renameSync(staging, dataDir);
    files.flushDirectorySync(exists ? dataDir : dirname(dataDir));
    return result;
  } finally {
    for (const signal of SIGNALS) process.off(signal, interrupt);
    removeStaging();
  }
}

/**
 * A server refuses to start from a snapshot without a vote file. Moving the snapshot first and the vote file
 * last thus ensures that no server starts from a directory that a crash left incomplete.
 */
function moveFiles(staging: string, dataDir: string): void {
  const rank = (name: string) => (snapshotPositionOf(name) !== null ? 0 : name === VOTE_FILE ? 2 : 1);
  for (const name of readdirSync(staging).sort((one, other) => rank(one) - rank(other))) {
    renameSync(join(staging, name), join(dataDir, name));
    files.flushDirectorySync(dataDir);
  }
}

/** Throws CommandLineError if the path may hold data. */
export function throwIfNotEmpty(dataDir: string): void {
  if (!existsSync(dataDir)) return;
  const found = statSync(dataDir).isDirectory()
    ? readdirSync(dataDir).find((name) => name !== STAGING && !volumeEntry.test(name))
    : dataDir;
  if (found === undefined) return;
  throw new CommandLineError(
    `Cannot restore into ${dataDir}: it exists and is not empty (${found}), and may hold the data of a ` +
      'server. Name a new directory with --data-dir, or move this one away.',
  );
}
