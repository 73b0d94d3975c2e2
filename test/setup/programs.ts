/** External programs that some tests of the system tier run. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'vitest';

/** The conda-forge package of each program. */
const packages = {
  etcd: 'etcd',
  etcdctl: 'etcd',
  'kube-apiserver': 'kubernetes-server',
  kubeadm: 'kubernetes-server',
} as const;
type Program = keyof typeof packages;

const prefix = join(import.meta.dirname, '../../.cache/programs');

export const isInstalled = (program: string) =>
  (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, program)));

/** Ends the test and reports it as skipped if the program is missing. */
export function requireProgram({ skip }: Pick<TestContext, 'skip'>, program: Program): void {
  skip(!isInstalled(program), `${program} is not installed (conda-forge has it in ${packages[program]})`);
}

/** conda-forge has only etcd 3.4. This one is not on the PATH, so that other tests still cover 3.4. */
const etcd35Root = join(import.meta.dirname, '../../.cache/etcd-3.5');
/** The folder with etcd, etcdctl and etcdutl 3.5. */
export const ETCD_35 = join(etcd35Root, 'usr/bin');
const DOWNLOAD_MS = 180_000;

export function requireEtcd35({ skip }: Pick<TestContext, 'skip'>): void {
  skip(!existsSync(ETCD_35), 'etcd 3.5 is not in .cache/etcd-3.5/usr/bin (Debian has it)');
}

/** The suites of Debian with the latest etcd come first. Debian 13 will always have 3.5. */
const SUITES = ['unstable', 'testing', 'trixie'];

/** Unpacks etcd from Debian into `folder`. apt keeps its lists there, and installs nothing. */
function downloadEtcd35(folder: string, suite: string): void {
  const limit = { timeout: DOWNLOAD_MS, killSignal: 'SIGKILL' } as const;
  const run = (program: string, ...words: string[]) =>
    execFileSync(program, words, { cwd: folder, encoding: 'utf8', stdio: 'pipe', ...limit });
  const sources = run('apt-get', 'indextargets', '--no-release-info', '--format', '$(REPO_URI)');
  const mirror = sources.split('\n').find((uri) => uri.endsWith('/debian/'));
  if (mirror === undefined) throw new Error('apt has no Debian mirror.');
  const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';
  writeFileSync(join(folder, 'sources.list'), `deb [signed-by=${keyring}] ${mirror} ${suite} main\n`);
  mkdirSync(join(folder, 'lists/partial'), { recursive: true });
  const settings = [
    `Dir::Etc::SourceList "${folder}/sources.list";`,
    'Dir::Etc::SourceParts "-";',
    `Dir::State::Lists "${folder}/lists";`,
    `Dir::Cache "${folder}";`,
    'Acquire::Languages "none";',
    // These hooks would refresh the caches of the machine.
    '#clear APT::Update;',
  ];
  writeFileSync(join(folder, 'apt.conf'), `${settings.join('\n')}\n`);
  run('apt-get', '--config-file=apt.conf', 'update');
  run('apt-get', '--config-file=apt.conf', 'download', 'etcd-server', 'etcd-client');
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.deb')))
    run('dpkg', '-x', file, 'root');
  const version = run(join(folder, 'root/usr/bin/etcd'), '--version').split('\n')[0];
  if (!version?.includes(' 3.5.')) throw new Error(`It has ${version}.`);
}

function installEtcd35(): void {
  for (const suite of SUITES) {
    if (existsSync(ETCD_35) || !isInstalled('apt-get')) return;
    console.info(`Downloading etcd 3.5 from Debian ${suite} into .cache/etcd-3.5.`);
    mkdirSync(join(etcd35Root, '..'), { recursive: true });
    const folder = mkdtempSync(`${etcd35Root}-`);
    try {
      downloadEtcd35(folder, suite);
      renameSync(join(folder, 'root'), etcd35Root);
    } catch (thrown) {
      console.info(`The download failed. ${thrown}`);
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
}

/** The global setup of the system tier: installs missing programs, if the machine has micromamba and apt. */
export function setup(): void {
  installEtcd35();
  // The tests inherit this variable. Programs of the machine come first.
  process.env.PATH = [process.env.PATH, join(prefix, 'bin')].join(delimiter);
  if (Object.keys(packages).every(isInstalled) || !isInstalled('micromamba')) return;
  const names = [...new Set(Object.values(packages))];
  console.info(`Installing ${names.join(' and ')} from conda-forge into .cache/programs.`);
  const flags = ['--yes', '--quiet', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  const { status } = spawnSync('micromamba', ['create', ...flags, ...names], { stdio: 'inherit' });
  if (status !== 0) console.info('The installation failed. Tests that need these programs will be skipped.');
}
