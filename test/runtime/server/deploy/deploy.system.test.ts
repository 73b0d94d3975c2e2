/** The files in `runtime/server/deploy/` are consistent with the server. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { diskSyncs } from '../../../../runtime/node/system/disk-syncs.ts';
import { SocketTraffic } from '../../../../runtime/node/transport/socket-traffic.ts';
import { EXIT_REMOVED } from '../../../../runtime/server/command-line/command-errors.ts';
import { settingNames } from '../../../../runtime/server/command-line/settings/setting-table.ts';
import { repository } from '../../../../tools/build/repository.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { busyFollower, FakeNode, memberOf, n1 } from '../api/fake-node.ts';
import { serve } from '../api/served.ts';
import { missingFor, type Rule, seriesOn } from './rule-series.ts';

const folder = join(repository, 'runtime/server/deploy');
const textOf = (name: string) => readFileSync(join(folder, name), 'utf8');

const rules: readonly Rule[] = parse(textOf('alerts.yaml')).groups[0].rules;

/** The metrics of the leader of two servers, before any client call. */
async function firstPage(): Promise<string> {
  diskSyncs.observe(0.001);
  const node = Object.assign(new FakeNode(), {
    space: { quotaBytes: 1, hasSpaceFor: () => true, raise: async () => undefined },
    trafficWith: () => new SocketTraffic(),
  });
  node.members = [memberOf(n1, 'n1'), memberOf(2n, 'n2', { peerUrls: ['http://127.0.0.1:1'] })];
  node.followers = [busyFollower];
  const { url } = await serve({ node });

  return (await fetch(`${url}/metrics`)).text();
}

it('the first scrape has every series that the alerts and the dashboard use', async () => {
  const page = await firstPage();

  const used = `${textOf('alerts.yaml')}${textOf('dashboard.json')}`.match(
    /\b(etcd|grpc_server|process|raftchart)_\w+/g,
  );
  expect([...new Set(used)].filter((name) => !page.includes(`\n${name}`))).toEqual([]);
});

it('alert expressions and annotations use only labels and values that the metrics have', async () => {
  const series = seriesOn(await firstPage());

  const missing = rules.flatMap((rule) => missingFor(rule, series));

  expect(missing).toEqual([]);
});

it('each alert says what is wrong and what to do next', () => {
  const sentences = { summary: expect.stringMatching(/\.$/), description: expect.stringMatching(/\.$/) };

  expect(rules.map(({ annotations }) => annotations)).toEqual(rules.map(() => sentences));
});

it('three new leaders, as in a rolling restart, cause no alert, and four do', () => {
  const expr = rules.find(({ alert }) => alert === 'RaftchartManyLeaderChanges')?.expr ?? '';
  const [, comparison, limit] = /\[15m\]\) (>=?) (\d+)$/.exec(expr) ?? [];
  // Samples every 15 seconds cover 885 of the 900 seconds, and `increase` extrapolates.
  const fires = (leaders: number) => {
    const increase = (leaders * 900) / 885;
    return comparison === '>=' ? increase >= Number(limit) : increase > Number(limit);
  };

  expect([fires(3), fires(4)]).toEqual([false, true]);
});

it('all settings exist, and the systemd unit has the exit code of a removed member', () => {
  const texts = readdirSync(folder).map(textOf).join('\n');

  // The variables of `raftchart admin` are not settings of the server.
  const variables = new Set(
    texts.match(/(?<=\b(RAFTCHART|RAFTCHART_DEFAULT|ETCD)_)(?!ADMIN_|DEFAULT_)[A-Z_]+/g),
  );
  const settings = [...variables].map((name) => name.toLowerCase().replaceAll('_', '-'));

  expect(settings.filter((name) => !settingNames.some((known) => known === name))).toEqual([]);
  expect(textOf('raftchart.service')).toContain(`\nRestartPreventExitStatus=${EXIT_REMOVED}\n`);
});

it('in Kubernetes, three servers bootstrap the cluster, and later ones add themselves once', () => {
  const work = newDirectory();
  const state = '$RAFTCHART_INITIAL_CLUSTER_STATE $ETCD_INITIAL_CLUSTER_STATE';
  for (const program of ['node', 'raftchart']) {
    const script = `#!/bin/sh\necho ${program} "$@" ${state} $ETCD_INITIAL_CLUSTER\n`;
    writeFileSync(join(work, program), script, { mode: 0o755 });
  }
  const documents = parseAllDocuments(textOf('kubernetes.yaml')).map((document) => document.toJS());
  const { data } = documents.find(({ kind }) => kind === 'ConfigMap');
  const run = (HOSTNAME: string, settings = {}) => {
    const env = {
      ...settings,
      PATH: `${work}:${process.env.PATH}`,
      HOSTNAME,
      RAFTCHART_DEFAULT_DATA_DIR: join(work, 'data'),
    };
    return execFileSync('sh', ['-c', data['start.sh']], { env, encoding: 'utf8' }).split('\n').slice(0, -1);
  };
  const peer = (number: number) => `raftchart-${number}=https://raftchart-${number}.raftchart-peers:2380`;
  const three = [0, 1, 2].map(peer).join(',');

  expect(run('raftchart-1')).toEqual([`raftchart serve ${three}`]);
  const joins = `raftchart serve existing ${three},${peer(3)}`;
  expect(run('raftchart-3')).toEqual([expect.stringMatching(/^node .*add-member\.mjs existing/), joins]);
  // One of the first three replaces its lost volume in the same way.
  expect(run('raftchart-0', { RAFTCHART_INITIAL_CLUSTER_STATE: 'existing' })).toEqual([
    expect.stringMatching(/^node .*add-member\.mjs/),
    `raftchart serve existing ${three}`,
  ]);
  mkdirSync(join(work, 'data'));
  writeFileSync(join(work, 'data/identity.json'), '{}');
  expect(run('raftchart-3')).toEqual([joins]);
});

it.each([
  ['is removed', `exit ${EXIT_REMOVED}`, 0],
  ['fails', 'exit 1', 1],
  ['is stopped by a signal to the container', "trap 'exit 7' TERM; kill $PPID; while :; do :; done", 7],
])('in compose, the exit code of a server that %s decides about a restart', (_, body, code) => {
  const work = newDirectory();
  writeFileSync(join(work, 'raftchart'), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const [shell, flag, script] = parse(textOf('compose.yaml'))['x-server'].entrypoint;

  const env = { PATH: `${work}:${process.env.PATH}` };
  expect(spawnSync(shell, [flag, script.replaceAll('$$', () => '$')], { env }).status).toBe(code);
});

it('in compose, no two services build the same tag, because concurrent builds of one tag fail', () => {
  const { services } = parse(textOf('compose.yaml'), { merge: true });

  const tags = Object.entries<{ build?: object; image?: string }>(services)
    .filter(([, { build }]) => build !== undefined)
    .map(([name, { image }]) => image ?? name);

  expect(tags).toEqual([...new Set(tags)]);
});

it.each(['kubernetes.yaml', 'kubernetes-library.yaml'])('%s spreads pods over usable nodes only', (name) => {
  const documents = parseAllDocuments(textOf(name)).map((document) => document.toJS());

  const { spec } = documents.find(({ kind }) => kind === 'StatefulSet').spec.template;

  expect(spec.topologySpreadConstraints).toMatchObject([{ nodeTaintsPolicy: 'Honor' }]);
});
