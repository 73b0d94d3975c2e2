/** The pods of the server's manifest form a cluster and scale up, with the manual's Secret or without TLS. */

import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { image, inManual, shipped } from '../../runtime/server/deploy/shipped-files.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { isInstalled } from '../../setup/programs.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { LocalPods, NAMESPACE } from './local-pods.ts';
import { PROGRAM } from './server-process.ts';

const COMMANDS = /(?<=```sh\n).*?(?=```)/s;

/** Runs the manual's commands, and mounts the Secret that they create. */
async function followTlsAdvice(pods: LocalPods): Promise<void> {
  const cwd = newDirectory();
  const names = inManual('server/deployment.md', 'TLS on Kubernetes', /subjectAltName=.*/).replaceAll(
    'default',
    NAMESPACE,
  );
  const script = [
    'kubectl() { echo "$@"; }',
    inManual('operations/certificates.md', 'Create certificates', COMMANDS).replace(
      /subjectAltName=[^']+/,
      names,
    ),
    inManual('server/deployment.md', 'TLS on Kubernetes', COMMANDS),
  ];
  const calls = await new TestProcess(['sh', '-ec', script.join('\n')], { cwd }).succeeded();
  const { volumes } = pods.statefulSet.spec.template.spec;
  const { name, secret } = volumes.find((volume: object) => 'secret' in volume);
  expect(calls).toContain(`create secret generic ${secret.secretName} `);
  for (const file of calls.match(/(?<=--from-file=)\S+/g) ?? [])
    for (const pod of pods.names) copyFileSync(join(cwd, file), join(pods.volume(`${name}-${pod}`), file));
}

const WITHOUT_TLS = {
  RAFTCHART_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
  RAFTCHART_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
};

test.for(['http', 'https'])('with %s, three pods get ready, and a fourth joins', async (scheme, { skip }) => {
  skip(scheme === 'https' && !isInstalled('openssl'), 'openssl is not installed');
  const directory = newDirectory();
  writeFileSync(join(directory, 'raftchart'), `#!/bin/sh\nexec node ${PROGRAM} "$@"\n`, { mode: 0o755 });
  const pods = await LocalPods.prepare(
    shipped('kubernetes.yaml').replace('replicas: 3', 'replicas: 4'),
    directory,
    {},
  );
  if (scheme === 'https') await followTlsAdvice(pods);
  pods.variables = { ...image.variables, ...(scheme === 'http' && WITHOUT_TLS) };

  for (const group of [pods.names.slice(0, 3), pods.names.slice(3)]) {
    for (const pod of group) await pods.start(pod);
    for (const pod of group) await pods.ready(pod);
  }

  for (const pod of pods.names) {
    expect(await pods.probe(pod, 'livenessProbe')).toBe(true);
    const { output } = pods.current(pod).running;
    expect(output).toContain(`"clientEndpoints":["${scheme}://${pod}.raftchart-peers.${NAMESPACE}.svc:`);
    expect(output).not.toContain('no effect');
  }
});
