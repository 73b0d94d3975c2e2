/** The cluster id is stored in the files and sent in the handshake. Both must preserve it exactly. */

import { expect, it } from 'vitest';
import { InvalidOptionsError } from '../../../../runtime/base/errors.ts';
import { clusterIdOf, initialVotersId } from '../../../../runtime/node/cluster/cluster-id.ts';

it('the cluster id does not depend on the members', () => {
  expect(clusterIdOf('orchard 🌳')).toBe('orchard 🌳');
});

it('the id of the initial voters depends on each name, but not on their order', () => {
  expect(initialVotersId(['n1', 'n2'])).toBe(initialVotersId(['n2', 'n1']));
  expect(initialVotersId(['n1', 'n2'])).not.toBe(initialVotersId(['n1', 'n2', 'n3']));
  expect(initialVotersId(['n1', 'n2'])).not.toBe(initialVotersId(['n1,n2']));
});

it('a cluster token with a lone surrogate is rejected', () => {
  expect(() => clusterIdOf('orchard\ud83c')).toThrow(InvalidOptionsError);
});
