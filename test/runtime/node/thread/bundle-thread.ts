/**
 * Bundles the node's worker thread before the tests, because each thread would otherwise load all modules
 * again. test/product/packaging and stopped-process.system.test.ts start threads from the files that are
 * shipped.
 */

import { repository } from '../../../../tools/build/repository.ts';
import { bundleProgram } from '../../../../tools/verification/torture/released-program.ts';

export async function setup(): Promise<void> {
  await bundleProgram(repository, 'test/runtime/node/thread/paced-thread.ts');
}
