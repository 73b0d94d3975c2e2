/** `raftchart snapshot restore`, with the flags of etcdctl and etcdutl. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { VOTE_FILE } from '../../node/system/file-system.ts';
import { type Endpoint, hostAndPort, sameEndpoint, urlOf } from '../../node/transport/endpoint.ts';
import { CommandLineError, say } from '../command-line/command-errors.ts';
import { loadForCommand } from '../command-line/load-command.ts';
import type { ClusterList } from '../command-line/settings/cluster-list.ts';
import {
  clusterList,
  clusterToken,
  name as nameOf,
  peerUrls,
  readSetting,
  wholeNumber,
  yesOrNo,
} from '../command-line/settings/setting-type.ts';
import { shellWord } from '../command-line/shell-word.ts';

const DEFAULT_PEER_URL = 'http://127.0.0.1:2380';

interface RestoreFlags {
  readonly dataDir?: string;
  readonly name: string;
  readonly initialCluster?: string;
  readonly initialClusterToken: string;
  readonly initialAdvertisePeerUrls: string;
  readonly skipHashCheck?: boolean;
  readonly bumpRevision: string;
  readonly markCompacted?: boolean;
}

/** The maximum of --bump-revision. Numbers with more digits may not be exact in JavaScript. */
const MAX_REVISIONS = 999_999_999_999_999;

/** Accepts `--skip-hash-check=true`, like etcdutl. An optional value would swallow the file after the flag. */
class RestoreCommand extends Command {
  override parseOptions(words: string[]): ReturnType<Command['parseOptions']> {
    const withBareSwitches = words.flatMap((word) => {
      const [, flag, value = ''] = /^(--skip-hash-check|--mark-compacted)=(.*)/.exec(word) ?? [];
      if (flag === undefined) return [word];
      return readSetting(yesOrNo, value, flag) ? [flag] : [];
    });
    return super.parseOptions(withBareSwitches);
  }
}

/** A flag of etcdutl for etcd's storage engine. */
const withoutEffect = (flag: string) => new Option(flag).hideHelp();

export function restoreCommand(): Command {
  return new RestoreCommand('restore')
    .argument('<file>', 'a snapshot of raftchart, or of etcd 3.4 to 3.6')
    .description(
      'Create the data directory for one server of a new cluster. Run it for each server, with the same ' +
        'file.',
    )
    .option('--data-dir <path>', 'the new directory (default: "<name>.raftchart")')
    .option('--name <name>', 'the name of this server in --initial-cluster', 'default')
    .option('--initial-cluster <name=url,…>', 'the servers of the new cluster (default: only this one)')
    .option('--initial-cluster-token <token>', 'the token for raftchart serve', 'raftchart')
    .option('--initial-advertise-peer-urls <url>', 'the peer URL of this server', DEFAULT_PEER_URL)
    .option('--skip-hash-check', 'accept a file whose checksum is missing or wrong')
    .option(
      '--bump-revision <count>',
      'add this to the revision, to exceed any that clients have seen; requires --mark-compacted',
      '0',
    )
    .option('--mark-compacted', 'compact the new revision, so that all watchers must resynchronize')
    .addOption(withoutEffect('--wal-dir <path>'))
    .addOption(withoutEffect('--initial-memory-map-size <bytes>'))
    .exitOverride()
    .action(restore);
}

async function restore(path: string, flags: RestoreFlags): Promise<void> {
  const { name, initialAdvertisePeerUrls: ownUrls } = flags;
  const list = flags.initialCluster ?? ownUrls.replaceAll(/[^,]+/g, (url) => `${name}=${url}`);
  readSetting(nameOf('server'), name, '--name');
  const token = clusterToken.read(flags.initialClusterToken);
  const advertised = readSetting(peerUrls, ownUrls, '--initial-advertise-peer-urls');
  const cluster = readSetting(clusterList, list, '--initial-cluster');
  checkServerIsListed(name, cluster, ownUrls === DEFAULT_PEER_URL ? [] : advertised);
  const dataDir = flags.dataDir ?? `${name}.raftchart`;
  const members = new Map([...cluster].map(([each, endpoint]) => [each, hostAndPort(endpoint)]));
  const skipsHashCheck = flags.skipHashCheck === true;
  const skippedRevisions = skippedRevisionsOf(flags);
  const { restoreDirectory } = await loadForCommand(() => import('./restored-directory.ts'));
  const revision = await restoreDirectory({
    path,
    skipsHashCheck,
    dataDir,
    name,
    members,
    token,
    skippedRevisions,
  });
  if (process.geteuid?.() === 0 && statSync(join(dataDir, VOTE_FILE)).uid === 0)
    say(`The files belong to root. If the server runs as another user: chown -R USER: ${shellWord(dataDir)}`);
  const words = [
    '--name',
    name,
    '--data-dir',
    dataDir,
    '--initial-cluster',
    list,
    '--initial-cluster-token',
    token,
  ];
  process.stdout.write(
    `Restored revision ${revision} to ${dataDir}. When all servers of the new cluster are restored, ` +
      'start this one, with your other settings:\n' +
      `raftchart serve ${words.map(shellWord).join(' ')}\n`,
  );
}

/** As in etcd, --bump-revision and --mark-compacted each require the other. */
function skippedRevisionsOf({ bumpRevision, markCompacted = false }: RestoreFlags): number {
  const count = readSetting(wholeNumber('count', 0, MAX_REVISIONS), bumpRevision, '--bump-revision');
  if (count > 0 && !markCompacted) {
    throw new CommandLineError(
      'Cannot use --bump-revision without --mark-compacted: watchers would wait for the skipped ' +
        'revisions. Add it.',
    );
  }
  if (count === 0 && markCompacted) {
    throw new CommandLineError(
      'Cannot use --mark-compacted without --bump-revision: name the number of revisions to skip, for ' +
        'example --bump-revision 1000000000.',
    );
  }
  return count;
}

/** If --initial-advertise-peer-urls is given, it must match the address in the list. */
function checkServerIsListed(name: string, cluster: ClusterList, advertised: readonly Endpoint[]): void {
  const listed = cluster.get(name);
  if (listed === undefined) {
    throw new CommandLineError(
      `Cannot restore server "${name}": --initial-cluster lists ${[...cluster.keys()].join(', ')}. ` +
        `Correct --name, or add ${name}=http://host:port to the list.`,
    );
  }
  if (advertised.length === 0 || advertised.some((url) => sameEndpoint(listed, url))) return;
  throw new CommandLineError(
    `Cannot restore server "${name}": --initial-advertise-peer-urls is ${advertised.map(urlOf)}, but ` +
      `--initial-cluster lists http://${hostAndPort(listed)}. Make them the same, or leave out ` +
      '--initial-advertise-peer-urls.',
  );
}
