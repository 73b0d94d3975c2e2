/** Users, roles and tokens. */

import { hashSync } from 'bcryptjs';
import { WatchClient } from '../../runtime/server/api/watch-client.ts';
import { bytes, outcome, retried } from './observations.ts';
import { AS_ROOT, enableAuth, login, type Scenario, transcript } from './scenario.ts';
import { loseQuorum, type System } from './system.ts';

const AS_ANN = '--user=ann:secret';
const FAILED = 'InvalidArgument: etcdserver: authentication failed, invalid user ID or password';
const key = bytes('app/a');

async function withAuth(system: System) {
  const server = await system.single();
  await enableAuth(server);
  return server;
}

export const authScenarios: readonly Scenario[] = [
  {
    title: 'etcdctl sets up users and roles, and enables and disables authentication',
    both: { [`${AS_ANN} put app/a 1`]: 'OK', [`${AS_ANN} put b 1`]: 'etcdserver: permission denied' },
    async observe(system) {
      const before = [
        'auth enable',
        'user add root:first',
        'role add root',
        'user grant-role root root',
        'role add app',
        'role add app',
        'role grant-permission app readwrite app/ --prefix',
        'role grant-permission app read shared',
        'user add ann:secret',
        'user add ann:secret',
        'user grant-role ann other',
        'user grant-role ann app',
        'auth enable',
        'get app/a',
        '--user=ann:wrong get app/a',
      ];
      const ofAnn = [
        'put app/a 1',
        'put b 1',
        'get shared',
        'put shared 1',
        'get a z',
        'user list',
        'user get ann',
        'role get app',
        'role get root',
        'compact 2',
        'alarm list',
        'member list',
        'auth disable',
      ];
      const ofRoot = [
        'user list',
        'role list',
        'role get root',
        'user delete root',
        'user revoke-role root root',
        'role revoke-permission app shared',
        'role revoke-permission app shared',
        'role delete app',
        'user get ann',
        'user delete ann',
        'auth status',
        'auth disable',
      ];
      return transcript(await system.single(), [
        ...before,
        ...ofAnn.map((command) => `${AS_ANN} ${command}`),
        ...ofRoot.map((command) => `${AS_ROOT} ${command}`),
        'get app/a',
      ]);
    },
  },
  {
    title: 'Defragment without the root role',
    claims: {
      'Fails with `PermissionDenied`.': { error: 'PermissionDenied: etcdserver: permission denied' },
      'Fails with `Unknown`.': { error: 'Unknown: auth: permission denied' },
    },
    async observe(system) {
      const server = await system.shared(withAuth);
      const ann = await login(server, 'ann', 'secret');
      return { error: await outcome(server.api.maintenance.defragment({}, ann)) };
    },
  },
  {
    title: 'Empty password',
    claims: {
      'Never authenticates.': { login: FAILED },
      'Accepted if the user was added with it.': { login: 'ok' },
    },
    async observe(system) {
      const server = await system.shared(withAuth);
      const { auth } = server.api;
      const root = await login(server, 'root', 'first');
      await auth.userAdd({ name: 'empty', options: { noPassword: false } }, root);
      return { login: await outcome(auth.authenticate({ name: 'empty' })) };
    },
  },
  {
    title: '`hashedPassword` in UserAdd',
    claims: {
      'Used.': { given: 'ok', empty: FAILED },
      'Replaced by the hash of the empty password.': { given: FAILED, empty: 'ok' },
    },
    async observe(system) {
      const server = await system.shared(withAuth);
      const { auth } = server.api;
      const root = await login(server, 'root', 'first');
      await auth.userAdd(
        { name: 'hashed', hashedPassword: bytes(hashSync('given', 4)).toString('base64') },
        root,
      );
      return {
        given: await outcome(auth.authenticate({ name: 'hashed', password: 'given' })),
        empty: await outcome(auth.authenticate({ name: 'hashed' })),
      };
    },
  },
  {
    title: 'Serializable read with authentication',
    claims: {
      'Needs a quorum.': { read: 'Unavailable: etcdserver: no leader' },
      'Served locally.': { read: 'ok' },
    },
    async observe(system) {
      const servers = await system.cluster(2);
      await enableAuth(servers[0]);
      const ann = await login(servers[0], 'ann', 'secret');
      await retried(() => servers[0].api.kv.range({ key }, ann));
      const { kv } = (await loseQuorum(servers)).api;
      return { read: await outcome(kv.range({ key, serializable: true }, ann)) };
    },
  },
  {
    title: 'Revoked watch permission',
    claims: {
      'Cancels the watch.': { canceled: true, eventCount: 0 },
      'Checked only at creation.': { canceled: false, eventCount: 1 },
    },
    async observe(system) {
      const server = await withAuth(system);
      const watch = new WatchClient(server.url, (await login(server, 'ann', 'secret')).headers);
      watch.create({ key: 'app/a' });
      await watch.next();
      await server.etcdctl(`${AS_ROOT} user revoke-role ann app`);
      await server.etcdctl(`${AS_ROOT} put app/a 1`);
      const { canceled, events } = await watch.next();
      watch.abort();
      return { canceled, eventCount: events.length };
    },
  },
  {
    title: 'an old token is ignored while authentication is disabled',
    both: { put: 'ok', range: 'ok' },
    async observe(system) {
      const server = await withAuth(system);
      const root = await login(server, 'root', 'first');
      await server.api.auth.authDisable({}, root);
      return {
        put: await outcome(server.api.kv.put({ key }, root)),
        range: await outcome(server.api.kv.range({ key }, root)),
      };
    },
  },
  {
    title: 'Token after a restart',
    claims: {
      'Stays valid.': { read: 'ok' },
      'A simple token is rejected.': { read: 'Unauthenticated: etcdserver: invalid auth token' },
    },
    async observe(system) {
      const server = await withAuth(system);
      const ann = await login(server, 'ann', 'secret');
      await server.api.kv.put({ key }, ann);
      await server.stop('SIGTERM');
      await server.start().serves();
      return { read: await outcome(server.api.kv.range({ key }, ann)) };
    },
  },
];
