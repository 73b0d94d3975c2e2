/** The files of `raftchart admin backup --keep`: `shop.backup` gives `shop-20270105T120000Z.backup`. */

import { extname } from 'node:path';
import type { Environment } from '../system/environment.ts';
import { readerIn } from './backup-file.ts';
import { pruneFiles } from './prune-files.ts';
import { suffixesBeside } from './rename-in-turn.ts';

const stemOf = (path: string) => path.slice(0, path.length - extname(path).length);

export function datedFileOf(path: string, unixMs: number): string {
  const date = new Date(unixMs).toISOString().replace(/[-:]|\.\d+/g, '');
  return `${stemOf(path)}-${date}${extname(path)}`;
}

/** `newest` is the file that was just written. Later dates do not count, since a clock may have jumped. */
export async function pruneDatedFiles(environment: Environment, path: string, newest: string, keep: number) {
  const files = (await suffixesBeside(environment, stemOf(path), /^-\d{8}T\d{6}Z(.*)$/))
    .flatMap(([suffix, extension]) => (extension === extname(path) ? stemOf(path) + suffix : []))
    .filter((file) => file <= newest);
  const reason =
    'Its directory cannot be listed, so no old file was deleted. Let this user read the directory.';
  if (files.length === 0) return { deleted: [], retained: [{ file: newest, reason }] };
  return await pruneFiles(environment, files, keep, readerIn(environment));
}
