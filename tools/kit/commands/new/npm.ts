/** Runs npm for a new project. */

import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandLineError } from '../../../../runtime/server/command-line/command-errors.ts';

/** Error codes that indicate an unreachable registry. */
const offline =
  /\b(ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ENETUNREACH|EHOSTUNREACH|ETIMEDOUT|ENOTCACHED)\b/;
/** How many lines of npm's output to show. */
const SHOWN_LINES = 12;

/** Maps package names to their dependency specifiers in package.json. */
export type PackageSources = Readonly<Record<string, string>>;

/**
 * Packs the installed packages into the project. They are not on a registry, and the tarballs from which they
 * were installed may be deleted later, so each project keeps its own copies.
 */
export async function packPackages(project: string, installed: readonly string[]): Promise<PackageSources> {
  const folder = join(project, 'packages');
  mkdirSync(folder, { recursive: true });
  const packing = ['pack', '--silent', '--ignore-scripts', '--pack-destination', folder];
  const { succeeded, output } = await npm([...packing, ...installed], project);
  if (!succeeded) throw new CommandLineError(`Cannot pack raftchart for the project. npm says:\n${output}`);
  return Object.fromEntries(
    installed.map((path) => {
      const { name, version } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));
      return [name, `file:packages/${name}-${version}.tgz`];
    }),
  );
}

/** `shown` is the folder as the user wrote it. */
export async function installPackages(project: string, shown: string): Promise<void> {
  const { succeeded, output } = await npm(['install', '--no-audit', '--no-fund'], project);
  if (succeeded) return;
  const reason = offline.test(output)
    ? 'npm cannot reach its registry. Check the network connection'
    : `npm failed:\n${output}\nCorrect this`;
  throw new CommandLineError(
    `Created the project in ${shown}, but cannot install its packages: ${reason}, and then run: cd ${shown} && npm install`,
  );
}

interface NpmResult {
  readonly succeeded: boolean;
  /** The last lines of standard output and standard error. */
  readonly output: string;
}

function npm(args: readonly string[], cwd: string): Promise<NpmResult> {
  return new Promise((resolve, reject) => {
    const child = spawn('npm', args, { cwd, shell: process.platform === 'win32' });
    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    child.once('error', (cause) => reject(new CommandLineError(noNpm(cause), { cause })));
    child.once('close', (code) => {
      const lines = Buffer.concat(chunks).toString('utf8').trim().split('\n');
      resolve({ succeeded: code === 0, output: lines.slice(-SHOWN_LINES).join('\n') });
    });
  });
}

const noNpm = ({ message }: Error) =>
  `Cannot run npm: ${message}. It ships with Node.js: install it, or add its folder to PATH.`;
