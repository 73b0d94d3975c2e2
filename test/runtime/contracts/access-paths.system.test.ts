import { beforeAll, describe } from 'vitest';
import { skipIdleTime } from '../node/system/quick-environment.ts';
import { ACCESS_PATHS, type AccessPath, Deployment } from './access-paths.ts';
import { describeCallers } from './callers.contract.ts';
import { describeData } from './data.contract.ts';
import { describeEndings } from './endings.contract.ts';
import { describeLeaderJobs, describeLocks } from './locks.contract.ts';
import { describeWrites, describeWriteTable } from './writes.contract.ts';

/** Opens a deployment for all tests of the enclosing suite. */
function shared(accessPath: AccessPath): () => Deployment {
  let deployment: Deployment;
  beforeAll(async () => {
    const ends: (() => void | Promise<void>)[] = [];
    deployment = await Deployment.open(accessPath, (end) => ends.unshift(end));
    return async () => {
      for (const end of ends) await end();
    };
  });
  return () => deployment;
}

describe.each(ACCESS_PATHS)('on a %s', (accessPath) => {
  // A thread has a clock of its own.
  if (accessPath !== 'thread') skipIdleTime();
  describe('in a healthy cluster', () => {
    const deployment = shared(accessPath);
    describeLocks(deployment);
    describeData(deployment);
    // These come last, because they move the leadership. A follower runs such a job only once it leads.
    describeCallers(deployment);
    if (accessPath !== 'host' && accessPath !== 'client') describeLeaderJobs(deployment);
  });
  describeEndings(accessPath);
});

describeWriteTable();
describe.each([...ACCESS_PATHS, 'client of hosts'] as const)('on a %s', (accessPath) => {
  if (accessPath !== 'thread') skipIdleTime();
  describeWrites(accessPath);
});
