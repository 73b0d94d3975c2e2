import { expect, it, onTestFinished, vi } from 'vitest';
import { assertionListeners, defined } from '../../../../runtime/base/assert.ts';
import { BrokenInvariantError } from '../../../../runtime/base/errors.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

it('each assertion that fails in a retry loop warns once, with its stack', async () => {
  // The setup of these tests would otherwise count the assertion as a failure.
  assertionListeners.clear();
  const node = await openNode({ dataDir: newDirectory() });
  onTestFinished(() => node.close());
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  const firstStep = () => defined(null);
  const secondStep = () => defined(null);

  for (const step of [firstStep, firstStep, secondStep]) expect(step).toThrow(BrokenInvariantError);

  expect(emitWarning.mock.calls.map(([, options]) => options)).toEqual([
    { type: 'RaftchartWarning', detail: expect.stringContaining('firstStep') },
    { type: 'RaftchartWarning', detail: expect.stringContaining('secondStep') },
  ]);
});
