/** The certificates that the manual creates, on the ports for which it uses them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { newDirectory } from '../../../setup/new-directory.ts';
import { isInstalled } from '../../../setup/programs.ts';
import { TestProcess } from '../../../setup/test-process.ts';
import { inManual } from '../../server/deploy/shipped-files.ts';
import { diallerWith, PORTS } from './tls-ports.ts';

const commandsIn = (heading: string) =>
  inManual('operations/certificates.md', heading, /(?<=```sh\n).*?(?=```)/s);

it("the manual's client certificate passes for neither a peer nor a server", async ({ skip }) => {
  skip(!isInstalled('openssl'), 'openssl is not installed');
  const cwd = newDirectory();
  await new TestProcess(['sh', '-ec', commandsIn('Create certificates')], { cwd }).succeeded();
  const words = commandsIn('TLS in the server').split(/\s+/);
  const pathOf = (flag: string) => join(cwd, words[words.indexOf(flag) + 1] ?? '');
  const filesOf = (prefix: string) => ({
    certFile: pathOf(`${prefix}cert-file`),
    keyFile: pathOf(`${prefix}key-file`),
    trustedCaFile: pathOf(`${prefix}trusted-ca-file`),
  });
  const holder = (name: string) => ({
    cert: readFileSync(join(cwd, `${name}.crt`)),
    key: readFileSync(join(cwd, `${name}.key`)),
  });
  const [etcdApi, peers] = PORTS;

  const clientPort = await etcdApi.open(filesOf('--'));
  const peerPort = await peers.open(filesOf('--peer-'));
  const dialler = diallerWith(filesOf('--'));

  expect(await clientPort.admits(holder('client'))).toBe(true);
  expect(await peerPort.admits(holder('client'))).toBe(false);
  expect(await dialler.admits(holder('client'))).toBe(false);
  expect(await peerPort.admits(holder('peer'))).toBe(true);
  expect(await dialler.admits(holder('server'))).toBe(true);
});
