/** Runs Windows' Node under Wine, in a copy of this checkout that has Windows' packages. */

import { execFileSync, spawnSync } from 'node:child_process';
import {
  closeSync,
  cpSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { versionsOf } from '../../../tools/build/packages/manifest.ts';
import { repository } from '../../../tools/build/repository.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { isInstalled } from '../../setup/programs.ts';

const nodeFolder = join(repository, '.cache/windows-node');

/** What the tests run and read. */
const copied = [
  ...['README.md', 'package-lock.json', 'tsconfig.json', 'spec', 'generated', 'runtime', 'tools'],
  ...['bundle', 'inspect', 'spec', 'generated', 'runtime', 'tools'].map((name) => `dist/${name}`),
];
/** The other development packages are three quarters of an install. */
const generatorPackages = [
  '@biomejs/biome',
  '@types/node',
  'elkjs',
  'esbuild',
  'fast-wrap-ansi',
  'ts-morph',
  'tsx',
  'typescript',
  'ws',
  'xstate',
];

/** Installs what is missing, if the machine has apt and micromamba. Returns false if it has not. */
export function installWine(): boolean {
  const succeeds = (program: string, ...words: string[]) => spawnSync(program, words).status === 0;
  if (!isInstalled('wine') || !isInstalled('ld')) {
    console.info('Installing Wine from Debian.');
    succeeds('apt-get', 'update');
    const packages = ['wine', 'wine64', 'binutils'];
    if (!succeeds('apt-get', 'install', '--yes', '--no-install-recommends', ...packages)) return false;
  }
  const flags = ['--yes', '--platform', 'win-64', '--override-channels', '--channel', 'conda-forge'];
  return (
    existsSync(join(nodeFolder, 'node.exe')) ||
    succeeds('micromamba', 'create', ...flags, '--prefix', nodeFolder, 'nodejs=20')
  );
}

export interface WindowsProgram {
  readonly process: Subprocess;
  output(): string;
}

export class WindowsCheckout {
  readonly #prefix = mkdtempSync(join(tmpdir(), 'raftchart-wine-'));
  /** On drive C:, because Z: would show the programs Linux's /proc. */
  readonly folder = join(this.#prefix, 'drive_c', 'Raft [copy] (1)');
  readonly #env = {
    ...process.env,
    WINEPREFIX: this.#prefix,
    WINEARCH: 'win64',
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree=;mshtml=;winemenubuilder.exe=',
    WINEPATH: `Z:${nodeFolder.replaceAll('/', '\\')}`,
  };
  #programCount = 0;

  /** Needs the npm registry, and dist/. */
  install(): void {
    // Otherwise Wine would end after each program, and start its services anew for the next.
    this.#call(this.#prefix, 'wineserver', '--persistent=120');
    this.#call(this.#prefix, 'wine', 'wineboot', '--init');
    this.#call(this.#prefix, 'wine', 'winecfg', '-v', 'win10');
    // Wine 8 lacks this library, which programs in Go and Rust need for random numbers.
    const exports = 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n';
    writeFileSync(join(this.#prefix, 'random.def'), exports);
    const library = 'drive_c/windows/system32/bcryptprimitives.dll';
    if (!existsSync(join(this.#prefix, library)))
      this.#call(this.#prefix, 'ld', '-m', 'i386pep', '--shared', '-e', '0', '-o', library, 'random.def');
    for (const path of copied) cpSync(join(repository, path), join(this.folder, path), { recursive: true });
    const manifest = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));
    const devDependencies = versionsOf(generatorPackages);
    writeFileSync(join(this.folder, 'package.json'), JSON.stringify({ ...manifest, devDependencies }));
    const flags = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links', '--prefer-offline'];
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: process.env.MACHINE_CA_CERTS };
    execFileSync('npm', ['ci', '--no-audit', ...flags], { cwd: this.folder, env, stdio: 'pipe' });
    // As `npm run build` does. Under Wine, a server needs many seconds to load its separate modules.
    const ESBUILD_BINARY_PATH = join(repository, 'node_modules/@esbuild/linux-x64/bin/esbuild');
    const bundler = join(this.folder, 'tools/build/bundle-serve.mjs');
    execFileSync(process.execPath, [bundler], { env: { ...process.env, ESBUILD_BINARY_PATH } });
  }

  /** Its output goes to a file, because Wine cannot write to a pipe of Linux. */
  node(...words: readonly string[]): WindowsProgram {
    this.#programCount += 1;
    const path = join(this.#prefix, `output-${this.#programCount}`);
    const file = openSync(path, 'a');
    const command = ['wine', join(nodeFolder, 'node.exe'), ...words];
    const started = new Subprocess(command, {
      cwd: this.folder,
      env: this.#env,
      stdio: ['ignore', file, file],
    });
    closeSync(file);
    return { process: started, output: () => readFileSync(path, 'utf8') };
  }

  /** Also ends all programs of this Wine. */
  remove(): void {
    for (const flag of ['--kill', '--wait']) spawnSync('wineserver', [flag], { env: this.#env });
    rmSync(this.#prefix, { recursive: true, force: true });
  }

  #call(cwd: string, program: string, ...words: readonly string[]): void {
    execFileSync(program, words, { cwd, env: this.#env, stdio: 'ignore' });
  }
}
