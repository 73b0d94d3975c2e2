/** The program and the commands of docs/library/kubernetes.md work with the manifest for the library. */

import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import type { AdminStatus } from '../../../runtime/node/client-port/admin/admin-status.ts';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { compilePrograms, programsIn } from '../packaging/documented-programs.ts';
import { linkPackage } from '../packaging/packed-package.ts';
import { eventually, HUNG_MS } from './eventually.ts';
import { LocalKubectl } from './local-kubectl.ts';
import { LocalPods, type PodSpec } from './local-pods.ts';
import { PROGRAM } from './server-process.ts';

const read = (path: string) => readFileSync(join(repository, path), 'utf8');
const manifest = read('runtime/server/deploy/kubernetes-library.yaml');
const page = read('docs/library/kubernetes.md');

function commandsOf(heading: string): string {
  const commands = new RegExp(`^## ${heading}\n.*?^\`\`\`sh\n(.*?)^\`\`\``, 'ms').exec(page)?.[1];
  if (commands === undefined) throw new Error(`The page has no commands under "${heading}".`);
  return commands;
}

/** Prints a line for each acknowledged write until stdin ends. A failed write ends it with code 1. */
const writer = `
import { connect, openMachine } from 'raftchart/client';
const tls = { secret: process.env.CLIENT_SECRET };
const options = { endpoints: [process.argv[2]], tls, requestTimeoutMs: ${HUNG_MS} };
const client = connect(options);
process.stdin.resume();
while (!process.stdin.readableEnded) {
  await openMachine(client, 'inventory').commands.restock('pear');
  console.log('written');
  await new Promise((resolve) => setTimeout(resolve, 25));
}
await client.close();`;

const imageDirectory = newDirectory(afterAll);
let imageFiles: Record<string, string> | undefined;

/** Returns the files in the working directory of the image. */
function buildImage(directory: string): Record<string, string> {
  linkPackage(directory, 'raftchart', '..');
  const programs = ['docs/library/kubernetes.md', 'docs/library/machines.md']
    .flatMap((path) => programsIn({ path, text: read(path) }))
    .filter(({ path }) => /\b(pod|inventory)\.ts$/.test(path));
  expect(compilePrograms(directory, programs)).toBe('');
  mkdirSync(join(directory, 'node_modules/.bin'));
  const command = `#!/bin/sh\nexec node ${PROGRAM} "$@"\n`;
  writeFileSync(join(directory, 'node_modules/.bin/raftchart'), command, { mode: 0o755 });
  const compiled = (name: string) => readFileSync(join(directory, 'docs/library', name), 'utf8');
  return {
    'pod.js': compiled('pod.js'),
    'inventory.js': compiled('inventory.js'),
    'writer.js': writer,
    'package.json': '{ "type": "module" }',
  };
}

/** An installation of the manifest, and what its operator does. */
class Shop {
  readonly pods: LocalPods;
  readonly kubectl: LocalKubectl;

  constructor(pods: LocalPods, directory: string) {
    this.pods = pods;
    this.kubectl = new LocalKubectl(pods, directory);
  }

  static async install(): Promise<Shop> {
    const directory = newDirectory();
    imageFiles ??= buildImage(imageDirectory);
    symlinkSync(join(imageDirectory, 'node_modules'), join(directory, 'node_modules'));
    const pods = await LocalPods.prepare(manifest, directory, imageFiles);
    pods.variables = { NODE_COMPILE_CACHE: join(imageDirectory, 'compile-cache') };
    const shop = new Shop(pods, directory);
    await shop.follow('Install');
    return shop;
  }

  follow(heading: string): Promise<string> {
    return this.kubectl.shell(commandsOf(heading));
  }

  setUp(pod: string, words: string, container = 'setup'): Promise<string> {
    return this.kubectl.shell(`kubectl exec ${pod} -c ${container} -- sh /etc/shop/setup.sh ${words}`);
  }

  async admin(words: string) {
    const command = `kubectl exec shop-0 -c member -- sh /etc/shop/admin.sh ${words} --json`;
    return JSON.parse(await this.kubectl.shell(`${command} 2>/dev/null || true`));
  }

  /** Waits until all pods are ready and vote. Resolves with the ids of all members, in the order of pods. */
  async voters(): Promise<readonly string[]> {
    await Promise.all(this.pods.names.map((pod) => this.pods.ready(pod)));
    let status: AdminStatus | undefined;
    const unsettled = async () => {
      status = await this.admin('status');
      return status?.members.filter(({ role, isConnected }) => role === 'learner' || !isConnected);
    };
    await expect.poll(unsettled, { interval: 500 }).toEqual([]);
    return status?.members.map(({ id }) => id).toSorted() ?? [];
  }

  /** The number of writes that the cluster has. Each adds ten pears. */
  async writes(): Promise<number> {
    return (await this.admin('get machine inventory.stock pear')).entries[0].value / 10;
  }

  /** Writes through the Service for clients. */
  startWriter() {
    const spec: PodSpec = this.pods.statefulSet.spec.template.spec;
    const endpoint = `shop:${this.pods.object('Service/shop').spec.ports[0].port}`;
    const running = this.pods.run('writer', spec, spec.containers[0], ['node', 'writer.js', endpoint]);
    const count = () => running.output.split('written\n').length - 1;
    return {
      progress(): Promise<unknown> {
        const before = count();
        return eventually('a write', () => running.hasEnded || count() > before);
      },
      async stop(): Promise<number> {
        running.child.stdin?.end();
        await running.succeeded();
        return count();
      },
    };
  }

  async write(): Promise<number> {
    const { progress, stop } = this.startWriter();
    await progress();
    return await stop();
  }

  backups(): readonly string[] {
    return readdirSync(this.pods.volume('shop-backups')).toSorted();
  }
}

// Other systems have only one loopback address.
const onLinux = test.runIf(process.platform === 'linux');

onLinux('no write fails or is lost while volumes are replaced and pods are updated', async () => {
  const shop = await Shop.install();
  const before = await shop.voters();
  const { progress, stop } = shop.startWriter();
  shop.kubectl.beforeUpdate = progress;
  await progress();

  // The pod that has created the cluster is replaced like any other.
  await shop.kubectl.shell(commandsOf('Replace a lost volume').replaceAll('shop-1', 'shop-0'));
  const replaced = await shop.voters();
  const status = await shop.follow('Status and updates');
  await progress();

  expect(replaced).toEqual([expect.stringMatching(/^shop-0-\d+$/), before[1], before[2]]);
  expect(replaced).not.toContain(before[0]);
  expect(status).toContain('No problems.');
  expect(await shop.voters()).toEqual(replaced);
  expect(await stop()).toBe(await shop.writes());
});

onLinux('lost volumes never form an empty cluster, and a backup brings the data back once', async () => {
  const shop = await Shop.install();
  await shop.voters();
  const saved = await shop.write();
  await backUpBesideOldFiles(shop);
  await shop.write();

  await loseTwoVolumes(shop);
  await shop.follow('Restore');

  expect(await shop.voters()).toEqual(shop.pods.names);
  expect(await shop.writes()).toBe(saved);
  const later = await shop.write();
  await Promise.all(shop.pods.names.map((pod) => shop.pods.stop(pod, 'SIGKILL')));
  await Promise.all(shop.pods.names.map((pod) => shop.pods.start(pod)));
  await shop.voters();
  await shop.follow('Replace a lost volume');
  expect(await shop.voters()).toEqual(['shop-0', expect.stringMatching(/^shop-1-\d+$/), 'shop-2']);
  expect(await shop.writes()).toBe(saved + later);
});

onLinux('the backup of a cluster that has begun anew is not restored by mistake', async () => {
  const shop = await Shop.install();
  await shop.voters();
  const earlier = await openNode({ dataDir: newDirectory() });
  onTestFinished(() => earlier.stop());
  await backUp(earlier, join(shop.pods.volume('shop-backups'), 'shop-20010101T030000Z.backup'));
  await shop.follow('Back up');
  const written = await shop.write();

  const output = await shop.follow('Restore').catch(String);

  expect(output).toMatch(/shop-20010101T030000Z\.backup.*history.*of several histories/s);
  expect(await shop.writes()).toBe(written);
});

async function backUpBesideOldFiles(shop: Shop): Promise<void> {
  const old = Array.from({ length: 15 }, (_, day) => `shop-200101${day + 10}T030000Z.backup`);
  for (const name of [...old, `${old[0]}.0badf00d.part`])
    writeFileSync(join(shop.pods.volume('shop-backups'), name), '');

  const secret = `${shop.pods.secrets.get('shop/admin')}`;
  shop.pods.secrets.set('shop/admin', 'the secret of another cluster');
  await expect(shop.follow('Back up')).rejects.toThrow('clients.admin');
  const afterFailure = shop.backups();
  shop.pods.secrets.set('shop/admin', secret);
  await shop.follow('Back up');

  expect(afterFailure).toEqual(old);
  expect(shop.backups()).toEqual([...old.slice(-13), expect.stringMatching(/^shop-\d{8}T\d{6}Z\.backup$/)]);
  // A restore starts a process to verify each file. One shows that it skips those that are damaged.
  for (const name of old.slice(-13, -1)) rmSync(join(shop.pods.volume('shop-backups'), name));
}

async function loseTwoVolumes(shop: Shop): Promise<void> {
  const { pods, kubectl } = shop;
  const lost = ['shop-0', 'shop-1'];

  for (const pod of lost) await kubectl.shell(`kubectl delete pvc/data-${pod} pod/${pod}`);

  await expect.poll(() => pods.probe('shop-2', 'readinessProbe')).toBe(false);
  expect(await pods.probe('shop-2', 'livenessProbe')).toBe(true);
  await Promise.all([
    expect(shop.setUp('shop-0', 'new')).rejects.toThrow('a member is running'),
    expect(shop.setUp('shop-1', 'join')).rejects.toThrow('majority'),
    expect(shop.setUp('shop-0', 'restore')).rejects.toThrow('received.backup'),
    expect(shop.setUp('shop-0', 'jion')).rejects.toThrow('must be new, join or restore'),
    expect(shop.setUp('shop-2', 'new', 'member')).rejects.toThrow('its volume has a member'),
  ]);
  expect(lost.map((pod) => pods.current(pod).container.name)).toEqual(['setup', 'setup']);
  const left = lost.map((pod) => readdirSync(pods.volume(`data-${pod}`), { recursive: true }));
  expect(left).toEqual([['member', 'member/restore.unfinished'], []]);
}

test('the budget and the Services select only members, and all pods start at once', async () => {
  const pods = await LocalPods.prepare(manifest, newDirectory(), {});
  const { template, podManagementPolicy } = pods.statefulSet.spec;
  const others = [
    pods.object('CronJob/shop-backup').spec.jobTemplate.spec.template,
    pods.object('Deployment/shop-backups').spec.template,
  ];

  const selector = { matchLabels: template.metadata.labels };
  expect(pods.object('PodDisruptionBudget/shop').spec).toEqual({ maxUnavailable: 1, selector });
  expect(others.map(({ metadata }) => metadata?.labels.app)).not.toContain(template.metadata.labels.app);
  expect(pods.object('Service/shop').spec.publishNotReadyAddresses).toBeUndefined();
  expect(podManagementPolicy).toBe('Parallel');
});
