/** raftchart runs as kubeadm's static pod for etcd, and passes its check of an external etcd. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { requireProgram } from '../../setup/programs.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { PROGRAM } from './server-process.ts';

/** kubeadm rejects loopback addresses. This one is reserved for documentation, and nothing connects to it. */
const NODE_ADDRESS = '192.0.2.10';

/** Runs a phase of `kubeadm init` that writes only below `directory`. Resolves with all its output. */
async function kubeadm(directory: string, etcd: object, ...words: string[]): Promise<string> {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  const kubernetesVersion = (await new TestProcess(['kubeadm', 'version', '-o', 'short']).succeeded()).trim();
  const documents = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: NODE_ADDRESS },
      nodeRegistration: { name: 'localhost', criSocket: `unix://${directory}/none` },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion,
      certificatesDir: join(directory, 'pki'),
      etcd,
    },
  ];
  const config = join(directory, 'kubeadm.yaml');
  writeFileSync(config, documents.map((document) => stringify(document)).join('---\n'));
  const env = { ...process.env, KUBEADM_INIT_DRYRUN_DIR: directory };
  const phase = new TestProcess(['kubeadm', 'init', 'phase', ...words, '--config', config], { env });
  await phase.succeeded();
  return phase.output;
}

test('the command of the static pod starts a server that passes the probes and the preflight check', async (context) => {
  requireProgram(context, 'kubeadm');
  const directory = newDirectory();
  const local = { local: { dataDir: join(directory, 'data') } };
  for (const name of ['etcd-ca', 'etcd-server', 'etcd-peer', 'apiserver-etcd-client'])
    await kubeadm(directory, local, 'certs', name);
  await kubeadm(directory, local, 'etcd', 'local', '--dry-run');
  const [container] = parse(readFileSync(join(directory, 'etcd.yaml'), 'utf8')).spec.containers;
  // The ports 2379 to 2381 become free ones, and the client port of the node's address gets the fourth.
  const port = await freePortRun(4);
  const [command = '', ...flags] = (container.command as string[]).map((word) =>
    word
      .replaceAll(`${NODE_ADDRESS}:2379`, '127.0.0.1:2382')
      .replaceAll(NODE_ADDRESS, '127.0.0.1')
      .replace(/:(23\d\d)\b/g, (_, fixed) => `:${port + Number(fixed) - 2379}`),
  );
  writeFileSync(join(directory, 'raftchart'), `#!/bin/sh\nexec '${process.execPath}' '${PROGRAM}' "$@"\n`, {
    mode: 0o755,
  });

  const env = { PATH: `${directory}:${process.env.PATH}` };
  const server = new TestProcess([join(repository, 'runtime/server/deploy', command), ...flags], { env });

  for (const { httpGet } of [container.startupProbe, container.livenessProbe, container.readinessProbe])
    await server.serves(
      async () => (await fetch(`http://127.0.0.1:${port + 2}${httpGet.path}`)).status === 200,
    );
  const external = {
    endpoints: [`https://127.0.0.1:${port}`],
    caFile: join(directory, 'pki/etcd/ca.crt'),
    certFile: join(directory, 'pki/apiserver-etcd-client.crt'),
    keyFile: join(directory, 'pki/apiserver-etcd-client.key'),
  };
  // This machine is no Kubernetes node, so other checks fail. An ignored failure is printed as a warning.
  const words = ['preflight', '--dry-run', '--ignore-preflight-errors=all', '--v=1'];
  const output = await kubeadm(directory, { external }, ...words);
  expect(output).toContain('validating the external etcd version');
  expect(output).not.toContain('ExternalEtcdVersion');
});
