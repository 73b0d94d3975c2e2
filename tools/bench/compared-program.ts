/** The programs that a comparison starts: etcd, this checkout of raftchart, and another version. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { COMMAND_LINE } from '../build/built-program.ts';
import { repository } from '../build/repository.ts';
import { buildReleasedProgram } from '../verification/torture/released-program.ts';
import { temporaryFolder } from './with-servers.ts';

export interface ComparedProgram {
  readonly name: string;
  /** The command that starts a server. It accepts etcd's flags. */
  readonly command: readonly [program: string, ...words: string[]];
  /** The directory of the raftchart checkout. Null for etcd and for a commit. */
  readonly checkout: string | null;
}

export const raftchart: ComparedProgram = {
  name: 'raftchart',
  command: [process.execPath, COMMAND_LINE, 'serve'],
  checkout: repository,
};

const etcd = ['etcd', '--logger', 'zap', `--quota-backend-bytes=${8 * 2 ** 30}`] as const;

/** Throws an Error that says what to install if there is no etcd. */
export function installedEtcd(): ComparedProgram {
  const { error, stdout } = spawnSync(etcd[0], ['--version'], { encoding: 'utf8' });
  const version = /etcd Version: (\S+)/.exec(stdout ?? '')?.[1];
  if (version !== undefined) return { name: `etcd ${version}`, command: etcd, checkout: null };
  const reason =
    error === undefined ? '`etcd --version` prints no version' : 'the command `etcd` was not found';
  throw new Error(
    `Cannot compare with etcd: ${reason}. Install etcd 3.4 or later, on Debian and Ubuntu with \`apt install etcd-server\`, on macOS with \`brew install etcd\`.`,
  );
}

/** `source` is the folder of a built checkout, or a commit of this repository, which is then bundled. */
export async function otherVersion(source: string): Promise<ComparedProgram> {
  if (existsSync(source)) return otherCheckout(source);
  const program = await buildReleasedProgram(source, temporaryFolder());
  return { name: source, command: [process.execPath, program, 'serve'], checkout: null };
}

/** Throws an Error that says what to do if the checkout is not built. */
export function otherCheckout(folder: string): ComparedProgram {
  const checkout = resolve(folder);
  const commandLine = programIn(checkout, COMMAND_LINE);
  if (!existsSync(commandLine))
    throw new Error(
      `Cannot compare with ${checkout}: it has no ${relative(checkout, commandLine)}. Run \`npm ci\` and \`npm run build\` there.`,
    );
  return { name: 'other', command: [process.execPath, commandLine, 'serve'], checkout };
}

/** Maps the path of a program in this checkout to another checkout. */
export const programIn = (checkout: string, program: string) => join(checkout, relative(repository, program));
