/** Commands connect to a cluster with authentication and TLS, using etcdctl's flags and variables. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { clientSettings, userOf } from '../../../../runtime/server/command-line/client/client-settings.ts';
import {
  ClusterClient,
  tryEndpoints,
} from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { COMMAND_LINE } from '../../../../tools/build/built-program.ts';
import { repository } from '../../../../tools/build/repository.ts';
import { watchedNode } from '../../../tools/inspect/watched-server.ts';
import { certificateDirectory, makeAuthority } from '../../node/tls/test-certificates.ts';
import { serve } from '../api/served.ts';

const signal = new AbortController().signal;

/** A server that requires a client certificate. `enable` adds root, and eve, who has no role. */
async function protectedServer() {
  const tls = certificateDirectory(makeAuthority());
  const { url, node } = await watchedNode(0, tls);
  const files = { cacert: tls.trustedCaFile, cert: tls.certFile, key: tls.keyFile };
  const clientOf = (flags: object) => new ClusterClient(clientSettings(flags, {}));
  const root = clientOf({ ...files, user: 'root:se:cret' });
  const call = (path: string, body = {}) => root.json(url, `/v3/${path}`, { body, signal });
  const enable = async () => {
    await call('auth/user/add', { name: 'root', password: 'se:cret' });
    await call('auth/user/add', { name: 'eve', password: 'eve' });
    await call('auth/user/grant', { user: 'root', role: 'root' });
    await call('auth/enable');
  };
  const variables = {
    ETCDCTL_ENDPOINTS: url.slice('https://'.length),
    ETCDCTL_CACERT: files.cacert,
    ETCDCTL_CERT: files.cert,
    ETCDCTL_KEY: files.key,
    ETCDCTL_USER: 'root',
    ETCDCTL_PASSWORD: 'se:cret',
  };
  return { url, node, files, clientOf, call, enable, variables };
}

/** Resolves with the exit code and the output of Node. */
function run(words: readonly string[], env: Record<string, string>): Promise<string> {
  return new Promise((resolve) => {
    execFile(process.execPath, words, { env }, (error, stdout, stderr) =>
      resolve(`${error?.code ?? 0}: ${stdout}${stderr}`),
    );
  });
}

it('the client authenticates once that is required, and again when its token is invalid', async () => {
  const { call, enable } = await protectedServer();
  const users = { users: ['eve', 'root'] };

  await enable();
  expect(await call('auth/user/list')).toMatchObject(users);
  await call('auth/user/changepw', { name: 'root', password: 'se:cret' });

  expect(await call('auth/user/list')).toMatchObject(users);
});

it('each error names the flag that fixes it', async () => {
  const { url, files, clientOf, enable } = await protectedServer();
  const { cacert, ...own } = files;
  const withoutTls = (await serve()).url.replace('http', 'https');
  await enable();
  const ask = (flags: object, endpoint = url) =>
    tryEndpoints('list', { endpoints: [endpoint], timeoutMs: 100_000 }, () =>
      clientOf(flags).json(endpoint, '/v3/auth/user/list', { body: {}, signal }),
    ).then(() => 'listed', String);

  expect(await ask(own)).toContain('unknown authority: give --cacert');
  expect(await ask({ cacert })).toContain('give --cert and --key');
  expect(await ask(files, withoutTls)).toMatch(/does not use TLS|connection lost/);
  expect(await ask({}, url.replace('https', 'http'))).toContain('it requires TLS: write https://');
  expect(await ask(files)).toContain('the cluster has users: give --user');
  expect(await ask({ ...files, user: 'root' })).toContain('give the password of the user root (--password');
  expect(await ask({ ...files, user: 'root:old' })).toContain('check the password of the user root');
  expect(await ask({ ...files, user: 'eve:eve' })).toContain('grant the user eve the role root');
  expect(await ask({ ...own, user: 'root:se:cret', insecureSkipTlsVerify: 'true' })).toBe('listed');
});

it.each([
  [{ user: 'a:b:c' }, { ETCDCTL_USER: 'x', ETCDCTL_PASSWORD: 'y' }, { name: 'a', password: 'b:c' }],
  [{ user: 'a:b', password: 'c' }, {}, { name: 'a:b', password: 'c' }],
  [{ user: 'a' }, { ETCDCTL_PASSWORD: 'y' }, { name: 'a', password: 'y' }],
  [{}, { ETCDCTL_USER: 'x:y', ETCDCTL_PASSWORD: '' }, { name: 'x', password: 'y' }],
  [{}, { ETCDCTL_USER: '' }, null],
])('the flags %j and the variables %j select the user %j', (flags, variables, user) => {
  expect(userOf(flags, variables)).toEqual(user);
});

it('certificates are verified unless the skip-verify variable is true', () => {
  const tlsWith = (text: string) => clientSettings({}, { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: text }).tls;

  expect(['', 'false', '0'].map(tlsWith)).toEqual([null, null, null]);
  expect(tlsWith('true')).toMatchObject({ skipsVerification: true });
  expect(() => tlsWith('no')).toThrow('Write true or false');
});

it('the commands use the variables, and flags take precedence', async () => {
  const { enable, variables } = await protectedServer();
  await enable();
  const raftchart = (words: string) => run([COMMAND_LINE, ...words.split(' '), '--timeout=100'], variables);

  expect(await raftchart('top --once')).toMatch(/^0: cluster .* leads/);
  expect(await raftchart('upgrade --hold')).toMatch(/^0: Store version \d+ is in use/);
  expect(await raftchart('top --once --password old')).toMatch(
    /^1: .*Cannot show the cluster: .*check the password/,
  );
});

it('`auth rotate-key` invalidates all tokens', async () => {
  const { url, clientOf, files, call, enable, variables } = await protectedServer();
  await enable();
  const { token } = (await call('auth/authenticate', { name: 'root', password: 'se:cret' })) as {
    token: string;
  };
  const useToken = async () =>
    (await clientOf(files).send(`${url}/v3/auth/user/list`, { body: {}, signal }, token)).status;
  expect(await useToken()).toBe(200);

  expect(await run([COMMAND_LINE, 'auth', 'rotate-key'], variables)).toMatch(
    /^0: The signing key was replaced/,
  );

  expect(await useToken()).toBe(401);
});

it('a new pod adds itself with the same variables', async () => {
  const { url, node, enable, variables } = await protectedServer();
  await enable();
  const manifest = readFileSync(join(repository, 'runtime/server/deploy/kubernetes.yaml'), 'utf8');
  const documents = parseAllDocuments(manifest).map((document) => document.toJS());
  const script = documents.find(({ kind }) => kind === 'ConfigMap').data['add-member.mjs'];
  const pod = {
    CLIENT_URL: url,
    RAFTCHART_INITIAL_ADVERTISE_PEER_URLS: `http://127.0.0.1:${await freePortRun(1)}`,
  };
  const add = (env: object) =>
    run(['--input-type=module', '--eval', script], { ...variables, ...pod, ...env });

  expect(await add({ ETCDCTL_USER: '' })).toMatch(/^1: .*Error: Cannot add this server.*user name is empty/s);
  expect([await add({}), await add({})]).toEqual(['0: ', '0: ']);

  expect(node.status().configuration.addresses).toHaveLength(2);
});
