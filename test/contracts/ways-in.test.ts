import { beforeAll, describe } from 'vitest';
import { describeCallers } from './callers.contract.ts';
import { describeData } from './data.contract.ts';
import { describeEndings } from './endings.contract.ts';
import { describeLeaderJobs, describeLocks } from './locks.contract.ts';
import { Deployment, WAYS, type Way } from './ways-in.ts';
import { describeWrites, describeWriteTable } from './writes.contract.ts';

/** Opens a deployment for all tests of the enclosing suite. */
function shared(way: Way): () => Deployment {
  let deployment: Deployment;
  beforeAll(async () => {
    const ends: (() => void | Promise<void>)[] = [];
    deployment = await Deployment.open(way, (end) => ends.unshift(end));
    return async () => {
      for (const end of ends) await end();
    };
  });
  return () => deployment;
}

describe.each(WAYS)('on a %s', (way) => {
  describe('in a healthy cluster', () => {
    const deployment = shared(way);
    describeLocks(deployment);
    describeData(deployment);
    // These come last, because they move the leadership. A follower runs such a job only once it leads.
    describeCallers(deployment);
    if (way !== 'host' && way !== 'client') describeLeaderJobs(deployment);
  });
  describeEndings(way);
});

describeWriteTable();
describe.each([...WAYS, 'client of hosts'] as const)('on a %s', describeWrites);
