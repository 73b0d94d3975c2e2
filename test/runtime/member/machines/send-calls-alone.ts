import { onTestFinished, vi } from 'vitest';
import { CallWindows } from '../../../../runtime/calls/call-window.ts';
import { TypedSender } from '../../../../runtime/calls/machines/call-sender.ts';

/** Each typed call gets an entry of its own, even in a burst. Call it before the first one. */
export function sendCallsAlone(): void {
  const { open } = CallWindows.prototype;
  const spy = vi.spyOn(CallWindows.prototype, 'open').mockImplementation(function (
    this: CallWindows,
    name,
    create,
  ) {
    return open.call(this, name, () => {
      const sender = create();
      if (sender instanceof TypedSender) sender.batches.admits = () => false;
      return sender;
    });
  });
  onTestFinished(() => spy.mockRestore());
}
