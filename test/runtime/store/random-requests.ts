/** The commands of the swarm test, for tests that use fast-check. */
import fc from 'fast-check';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { Reference } from './swarm/reference.ts';
import { randomRequests } from './swarm/requests.ts';

/** Compactions and ranges aim at the revisions that a short sequence of commands reaches. */
const reference = new Reference([{ kind: 'raiseRevision', count: 8 }]);

export const anyCommand = fc
  .noShrink(fc.noBias(fc.nat()))
  .map((seed) => randomRequests(new SeededRandom(seed), () => reference).command());
