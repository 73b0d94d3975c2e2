/** raftchart and etcd behave alike. The long tier runs the other scenarios of members. */

import { expect, test } from 'vitest';
import { authScenarios } from './auth-scenarios.ts';
import { backupScenarios } from './backup-scenarios.ts';
import { describeScenarios, rows } from './compare.ts';
import { flagScenarios } from './flag-scenarios.ts';
import { leaseScenarios } from './lease-scenarios.ts';
import { memberScenarios, SAMPLE } from './member-scenarios.ts';
import { storeScenarios } from './store-scenarios.ts';
import { tlsScenarios } from './tls-scenarios.ts';

const ownScenarios = [
  ...backupScenarios,
  ...tlsScenarios,
  ...authScenarios,
  ...storeScenarios,
  ...leaseScenarios,
  ...flagScenarios,
];
const scenarios = [...ownScenarios, ...memberScenarios];

test('each row of the table has a scenario that checks both of its cells, and each difference has a row', () => {
  const checked = scenarios.flatMap(({ title, claims }) => (claims ? [[title, ...Object.keys(claims)]] : []));

  expect(rows.map(({ area, raftchart, etcd }) => [area, raftchart, etcd]).sort()).toEqual(checked.sort());
  for (const [ofRaftchart, ofEtcd] of scenarios.flatMap(({ claims }) =>
    claims ? [Object.values(claims)] : [],
  ))
    expect(ofRaftchart).not.toEqual(ofEtcd);
});

test('the sample names only existing scenarios', () => {
  expect(memberScenarios.map(({ title }) => title)).toEqual(expect.arrayContaining(SAMPLE));
});

describeScenarios([...ownScenarios, ...memberScenarios.filter(({ title }) => SAMPLE.includes(title))]);
