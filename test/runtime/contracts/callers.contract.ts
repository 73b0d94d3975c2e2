/** What the callers in one process can rely on. The tests share a deployment. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { describe, expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { eventually } from '../../product/server/eventually.ts';
import { type Deployment, endOf, heldJob } from './access-paths.ts';
import { callsOf } from './data.contract.ts';

const TENANTS = Array.from({ length: 20 }, (_, number) => `tenant ${number}`);

export function describeCallers(deployment: () => Deployment): void {
  it.each([0, 2500])('a watch says when the loop has taken its %i first entries', async (count) => {
    const map = openMap<number>(deployment().process, `listed ${count}`);
    await Promise.all(Array.from({ length: count }, (_, key) => map.set(`${key}`, key)));
    const [taken, counts]: [string[], number[]] = [[], []];
    const onListed = () => void [counts.push(taken.length), map.set('later', 0)];

    for await (const { key } of map.watch({ onListed })) if (taken.push(key) > count) break;

    expect([counts, taken.at(-1)]).toEqual([[count], 'later']);
  });

  describe('concurrent callers', () => {
    it('have their jobs and update functions run in their own async context', async () => {
      const { process, hasNode } = deployment();
      const tenant = new AsyncLocalStorage<string>();
      const look = () => tenant.getStore();
      const calls: ((own: string) => Promise<unknown>)[] = [
        (own) => process.locks.request(own, look),
        () => process.locks.request('context', look),
        () => process.whileLeading(look, { name: 'context' }),
        () => openMap(process, 'context').update('key', look),
        ...(hasNode ? [() => deployment().node('n1').whileLeading(look)] : []),
      ];
      if (hasNode) await deployment().lead('n1');

      for (const call of calls)
        expect(await Promise.all(TENANTS.map((own) => tenant.run(own, call, own)))).toEqual(TENANTS);
    });

    it('add one listener to a signal that they share', async () => {
      const { process } = deployment();
      const stop = new AbortController();
      const { signal } = stop;
      const { job, runs } = heldJob<object>();

      const ends = TENANTS.flatMap((name) => [
        () => process.locks.request(name, { signal }, job),
        () => process.whileLeading(job, { name: `job of ${name}`, signal }),
        () => openMap(process, name).watch({ signal }).next(),
        ...callsOf(process, { signal }).all,
      ]).map(endOf);
      await eventually('all jobs run', () => runs.length === 2 * TENANTS.length);
      const listeners = getEventListeners(signal, 'abort');
      stop.abort();
      for (const { end } of runs) end();
      await Promise.all(ends);

      expect(listeners).toHaveLength(1);
    });

    it.each([1, 2, 3])(
      'change a key in the order of their calls, of whatever kind (seed %i)',
      async (seed) => {
        const map = openMap<number>(deployment().process, `order ${seed}`);
        const random = new SeededRandom(seed, 'order');
        let value: number | undefined;
        const calls = Array.from({ length: 60 }, (_, next): [Promise<unknown>, unknown] => {
          const [before, kind] = [value, random.pick(['set', 'delete', 'swap', 'add', 'raise'] as const)];
          const change = (old = 0) => (kind === 'add' ? old + 1 : Math.max(old, 30));
          value = { set: next, delete: undefined, swap: next, add: change(before), raise: change(before) }[
            kind
          ];
          if (kind === 'set') return [map.set('key', next), undefined];
          if (kind === 'delete') return [map.delete('key'), before !== undefined];
          return kind === 'swap'
            ? [map.compareAndSet('key', before, next), true]
            : [map.update('key', change), value];
        });

        const results = await Promise.all(calls.map(([call]) => call));

        expect([results, await map.get('key')]).toEqual([calls.map(([, expected]) => expected), value]);
      },
    );
  });
}
