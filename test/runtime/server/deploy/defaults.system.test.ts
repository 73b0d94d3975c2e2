/** No setting of a deployment file outranks one of the operator, whatever its source. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { gatherSettings } from '../../../../runtime/server/command-line/settings/gathered-settings.ts';
import { settingNames } from '../../../../runtime/server/command-line/settings/setting-table.ts';
import { serverEnvironment } from '../../../../runtime/server/command-line/start/server-process.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { image, shipped, unit, type Variables, variablesIn } from './shipped-files.ts';

interface Invocation {
  readonly words?: readonly string[];
  readonly variables?: Variables;
}

const scriptsIn = (manifest: string) =>
  parseAllDocuments(shipped(manifest))
    .map((document) => document.toJS())
    .find(({ kind }) => kind === 'ConfigMap').data;

const service = parse(shipped('compose.yaml'), { merge: true }).services.n1;
const launches = {
  unit: { words: unit.command.split(' '), variables: unit.variables },
  image: { words: image.command.split(' '), variables: image.variables },
  compose: {
    words: service.entrypoint.map((word: string) => word.replaceAll('$$', () => '$')),
    variables: { ...image.variables, ...service.environment },
  },
  pod: {
    words: ['sh', '-c', scriptsIn('kubernetes.yaml')['start.sh'], 'start.sh'],
    variables: { ...image.variables, HOSTNAME: 'raftchart-3' },
  },
};

type Values = readonly (readonly [name: string, value: string])[];

const variableOf = (name: string) => name.toUpperCase().replaceAll('-', '_');
const asVariables = (prefix: string) => (values: Values) => ({
  variables: Object.fromEntries(values.map(([name, value]) => [prefix + variableOf(name), value])),
});
const sources: Record<string, (values: Values) => Invocation> = {
  'a flag': (values) => ({ words: values.flatMap(([name, value]) => [`--${name}`, value]) }),
  'RAFTCHART_…': asVariables('RAFTCHART_'),
  'ETCD_…': asVariables('ETCD_'),
  'a config file': (values) => {
    const path = join(newDirectory(), 'etcd.yml');
    writeFileSync(path, values.map(([name, value]) => `${name}: '${value}' # Ours\n`).join(''));
    return { variables: { ETCD_CONFIG_FILE: path } };
  },
};

/** These switch other defaults off, which could then outrank nothing. So they get a launch of their own. */
const isSwitch = (name: string) => /^(listen-(peer|client)-urls|initial-cluster-state)$/.test(name);

/** Runs a launch with stand-ins for the server and for the script that adds a member. */
function launched(launch: Required<Invocation>, { words = [], variables }: Invocation = {}) {
  const work = newDirectory();
  const scripts = { raftchart: 'echo "$@"; env', node: 'echo ADDED=$RAFTCHART_INITIAL_ADVERTISE_PEER_URLS' };
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(work, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const env = { PATH: `${work}:${process.env.PATH}`, ...launch.variables, ...variables };
  const output = execFileSync('env', [...launch.words, ...words], { env, encoding: 'utf8' });
  const flags = Object.fromEntries([...output.matchAll(/ --(\S+) (\S+)/g)].map((match) => match.slice(1)));
  return { settings: gatherSettings(flags, variablesIn(output)), added: variablesIn(output).ADDED };
}

describe.each(Object.entries(sources))('%s', (_, set) => {
  it.each(Object.entries(launches))('overrides each default of the %s', (_, launch) => {
    const { settings } = launched(launch);
    const names = settingNames.filter((name) => settings.get(name) !== undefined);
    const own = (name: string) => (name === 'initial-cluster' ? 'own=own' : 'own');

    const kept = [names.filter(isSwitch), names.filter((name) => !isSwitch(name))].flatMap((some) => {
      const found = launched(launch, set(some.map((name) => [name, own(name)]))).settings;
      return some.filter((name) => found.get(name)?.text !== own(name));
    });

    expect(names).toContain('data-dir');
    expect(kept).toEqual([]);
    expect(settings.notes).toEqual([]);
  });

  it('tells a pod where its data is, so that it does not add itself again', () => {
    const dataDir = newDirectory();
    writeFileSync(join(dataDir, 'identity.json'), '{}');

    expect(launched(launches.pod, set([['data-dir', dataDir]])).added).toBeUndefined();
  });

  it.each([
    ['initial-advertise-peer-urls', 'http://own:1', 'http://own:1'],
    ['initial-cluster', 'a=http://a:1,raftchart-3=http://own:1', 'http://own:1'],
    ['listen-peer-urls', 'https://0.0.0.0:2380', 'https://raftchart-3.raftchart-peers:2380'],
  ])('changes the URL with which a pod adds itself, by %s', (name, value, url) => {
    expect(launched(launches.pod, set([[name, value]])).added).toBe(url);
  });
});

it('a pod does not add itself if initial-cluster does not list it', () => {
  const variables = { ETCD_INITIAL_CLUSTER: 'a=http://a:1' };

  expect(() => launched(launches.pod, { variables })).toThrow(/peer_url: initial-cluster does not list/);
});

it("admin.sh of the library's manifest keeps the operator's endpoints", () => {
  const script = scriptsIn('kubernetes-library.yaml')['admin.sh'].replace(/^exec .*/m, 'env');
  const env = { PATH: process.env.PATH, RAFTCHART_ADMIN_ENDPOINTS: 'own:1' };

  expect(execFileSync('sh', ['-c', script], { env, encoding: 'utf8' })).toContain('ENDPOINTS=own:1\n');
});

it("the servers of `raftchart start` do not inherit the data directory of a container's server", () => {
  const inherited = serverEnvironment({ ...image.variables, RAFTCHART_DATA_DIR: 'own' });

  expect(gatherSettings({}, inherited).all('data-dir')).toEqual([]);
});
