/**
 * Runs each scenario against raftchart and etcd 3.5. They must behave alike, except as the table "Differences
 * from etcd" in the manual says.
 */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, test } from 'vitest';
import { ETCD_35, requireEtcd35 } from '../../setup/programs.ts';
import { Cleanups } from '../server/cleanups.ts';
import type { Observations } from './observations.ts';
import type { Scenario } from './scenario.ts';
import { ETCD, type Product, RAFTCHART, System } from './system.ts';

/** The rows of the table, with links reduced to their text. */
function readDifferences() {
  const manual = readFileSync(join(import.meta.dirname, '../../../docs/server/etcd-api.md'), 'utf8');
  const section = manual.split(/^## /m).find((text) => text.startsWith('Differences from etcd')) ?? '';
  const lines = section.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').match(/^\| .*/gm) ?? [];
  return lines.slice(1).map((line) => {
    const [area = '', raftchart = '', etcd = ''] = line.slice(2, -2).split(' | ');
    return { area, raftchart, etcd };
  });
}

export const rows = readDifferences();

const without = (names: readonly string[], observations: Observations) =>
  Object.fromEntries(Object.entries(observations).filter(([name]) => !names.includes(name)));

let etcdVersion: string | undefined;

/** Debian chooses the patch release. raftchart follows 3.5.30, and before 3.5.28 any user could compact. */
function asOfFollowedRelease(observations: Observations): Observations {
  etcdVersion ??= execFileSync(join(ETCD_35, 'etcd'), ['--version'], { encoding: 'utf8' });
  const [installed = '', patch] = /3\.5\.(\d+)/.exec(etcdVersion) ?? [];
  const entries = Object.entries(observations).map(([name, value]) => {
    if (Number(patch) < 28 && name.endsWith('secret compact 2') && name.includes('ann'))
      return [name, 'etcdserver: permission denied'];
    return [name, typeof value === 'string' ? value.replace(installed, '3.5.30') : value];
  });
  return Object.fromEntries(entries);
}

export function describeScenarios(scenarios: readonly Scenario[]): void {
  const ofFile = new Cleanups();
  afterAll(() => ofFile.run());
  const [raftchartOfAll, etcdOfAll] = [RAFTCHART, ETCD].map((product) => new System(product, ofFile.add));
  const ofAllScenarios = { raftchart: raftchartOfAll, etcd: etcdOfAll };

  // Most of the time goes to election timeouts and TTLs, so the scenarios overlap.
  for (const { title, both = {}, claims = {}, lacks, observe } of scenarios)
    test.concurrent(title, async (context) => {
      requireEtcd35(context);
      const missing = lacks?.();
      context.skip(missing !== undefined, `This machine lacks ${missing}.`);
      const row = rows.find(({ area }) => area === title);
      const claimOf = ({ name }: Product) => (row === undefined ? {} : claims[row[name]]) ?? {};
      const observeOn = async (product: Product) => {
        const cleanups = new Cleanups();
        context.onTestFinished(() => cleanups.run());
        try {
          return await observe(
            new System(product, cleanups.add, ofAllScenarios[product.name]),
            claimOf(product),
          );
        } catch (cause) {
          throw new Error(`The scenario failed on ${product.name}: ${cause}`, { cause });
        } finally {
          // These servers would otherwise take CPU time until the slower product is done.
          await cleanups.run();
        }
      };

      const runs = [observeOn(RAFTCHART), observeOn(ETCD).then(asOfFollowedRelease)] as const;
      // A run that outlived the test could start a server that is never stopped.
      await Promise.allSettled(runs);
      const [raftchart, etcd] = await Promise.all(runs);

      const differing = Object.keys({ ...claimOf(RAFTCHART), ...claimOf(ETCD) });
      context.expect(without(differing, raftchart)).toEqual(without(differing, etcd));
      context.expect({ raftchart, etcd }).toMatchObject({
        raftchart: { ...both, ...claimOf(RAFTCHART) },
        etcd: { ...both, ...claimOf(ETCD) },
      });
    });
}
