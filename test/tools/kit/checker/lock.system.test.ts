import { describe, expect, it } from 'vitest';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { textOfExploration } from '../../../../tools/kit/checker/report.ts';
import { careless, deaf, lock, patient } from './lock-system.ts';

const limits = { maxStates: 100_000 };

/** Removes what varies between runs: the statistics and the uncommitted edits. */
const steadily = (text: string) =>
  text
    .replace(/[\d.,]+ states were explored in [\d.]+ s/, 'N states')
    .replace(/Edited since the last commit.*\n( {2}.*\n)*/, '');

describe('a lock with leases', () => {
  it('is safe, with three clients and a crash', () => {
    const found = exploreSystem(lock, limits);

    expect(found).toMatchObject({ verdict: 'safe', violation: null });
  });

  it('is not safe if only a crash or the bound ends the wait of a client', () => {
    const given = system({
      ...lock,
      actors: { ...lock.actors, ann: deaf, bob: deaf, eve: deaf },
      leadsTo: {
        'ann gets the lock': [
          ({ ann }) => ann.matches('waiting'),
          ({ ann, server }) => !ann.matches('waiting') || server.context.token > 2,
        ],
      },
    });

    const found = exploreSystem(given, limits);

    expect(textOfExploration(given, found)).toMatch(/^NO VIOLATION.*`until` cuts off runs/s);
  });

  it('without the fencing check, a former holder overwrites a newer write, in 9 steps', () => {
    const given = system({ ...lock, actors: { ...lock.actors, server: careless } });

    const found = exploreSystem(given, limits);

    expect(steadily(textOfExploration(given, found))).toMatchInlineSnapshot(`
      "UNSAFE. It happens that a write replaces that of a newer holder.

         step  server  ann     bob
            1  │       ◆       │  Wanted  ⇒ waiting
            2  │       │       ◆  Wanted  ⇒ waiting
            3  ◀───────┤       │  Acquire  ⇒ lent, holder ann, token 1
            4  ◆       │       │  lease  ⇒ free, holder null
            5  ◀───────┼───────┤  Acquire  ⇒ lent, holder bob, token 2
            6  ├───────▶       │  Granted token 1  ⇒ holding, token 1
            7  ├───────┼───────▶  Granted token 2  ⇒ holding, token 2
            8  ◀───────┼───────┤  Write token 2  ⇒ written 2
            9  ◀───────┤       │  Write token 1  ⇒ written 1            VIOLATION

      Step 9 took this transition:
        server × Write [tokenIsNewest]   tools/kit/templates/lock/spec/server.machine.ts:68

      This is a shortest counterexample. N states."
    `);
  });

  it('without lease expiry, the lock stays taken after the holder crashes', () => {
    const given = system({ ...lock, actors: { ...lock.actors, server: patient } });

    const found = exploreSystem(given, limits);

    expect(steadily(textOfExploration(given, found))).toMatchInlineSnapshot(`
      "UNSAFE. A liveness property is violated: a lock that is granted becomes free again.

         step  server  ann
            1  │       ◆  Wanted  ⇒ waiting
            2  ◀───────┤  Acquire  ⇒ lent, holder ann, token 1
            3  │       ■  crashes and restarts  ⇒ idle

      Messages lost: Granted token 1 to ann.
      Nothing more has to happen. The last states:
        server   lent, holder ann, token 1, written 0
        ann      idle, token 0
        bob      idle, token 0
        eve      idle, token 0

      There may be a shorter counterexample. N states."
    `);
  });
});
