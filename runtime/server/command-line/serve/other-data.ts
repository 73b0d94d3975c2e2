/** Detects data outside the data directory. An empty store in its place would look like data loss. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Logger } from 'pino';
import { VOTE_FILE } from '../../../node/system/file-system.ts';
import { CommandLineError } from '../command-errors.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';
import { DEFAULTS_PREFIX } from '../settings/setting-table.ts';
import type { SettingValue } from '../settings/setting-value.ts';
import { throwIfEtcdData } from './etcd-data.ts';

const hasData = (path: string) => existsSync(join(path, VOTE_FILE));
const canonical = (path: string) => (existsSync(path) ? realpathSync(path) : resolve(path));

/** Throws CommandLineError if the operator probably means another directory, and warns about unused data. */
export function checkOtherData(settings: ServeSettings, log: Logger): void {
  const { dataDir, namedDataDirs = [], isExisting } = settings;
  const own = canonical(dataDir);
  const chosenBy = namedDataDirs[0]?.source ?? '--data-dir';
  // A server that joins gets its data from the cluster, which also notices if it has lost its directory.
  const isFounding = !hasData(own) && !isExisting;
  const too = hasData(own) ? ' too' : '';
  const parent = { text: dirname(resolve(dataDir)), source: 'its parent' };
  const others = [...namedDataDirs, parent];
  for (const { text: other, source } of [...others, ...(isFounding ? usualPlaces(settings) : [])]) {
    if (!hasData(other) || canonical(other) === own) continue;
    const found = `${other} (${source}) has the data of a server`;
    // A restore needs an empty directory, so data inside the chosen one was written after its own.
    const isNewer = dirname(canonical(other)) === own;
    if (isFounding || isNewer)
      throw new CommandLineError(
        `Cannot ${isFounding ? 'found a cluster' : 'start'} in ${dataDir} (${chosenBy}): ${found}${too}.\n` +
          `To serve that data, set the data directory to ${other}. If it is obsolete, move it away.`,
      );
    log.warn({ event: 'otherData' }, `Using ${dataDir}, but ${found}. To serve that, change ${chosenBy}`);
  }
  if (isFounding) for (const { text } of others) throwIfEtcdData(text, dataDir);
}

/** Directories that no source names, but where a slip leaves the data. */
function usualPlaces({ name, dataDir, namedDataDirs }: ServeSettings): SettingValue[] {
  const isDefault = namedDataDirs?.[0]?.source.startsWith(DEFAULTS_PREFIX);
  return [
    { text: join(dataDir, 'data'), source: 'as the systemd unit names it' },
    { text: join(dataDir, 'raftchart'), source: 'as the image names it' },
    ...(isDefault ? [{ text: `${name}.raftchart`, source: 'the default of a restore' }] : []),
  ];
}
