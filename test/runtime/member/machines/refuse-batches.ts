import { onTestFinished, vi } from 'vitest';
import { CommandRefusedError } from '../../../../runtime/base/errors.ts';
import { StoreAdmission } from '../../../../runtime/member/store-admission.ts';

/** Each call gets an entry of its own, as on a member of the previous release that a program constructs. */
export function refuseBatches(): void {
  const { propose } = StoreAdmission.prototype;
  const spy = vi.spyOn(StoreAdmission.prototype, 'propose').mockImplementation(function (
    this: StoreAdmission,
    ...call
  ) {
    const isBatch = Buffer.from(call[0]).includes('raftchart/batch');
    return isBatch
      ? Promise.reject(new CommandRefusedError('batch', { reason: '' }))
      : propose.apply(this, call);
  });
  onTestFinished(() => spy.mockRestore());
}
