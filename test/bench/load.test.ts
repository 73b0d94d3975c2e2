import { expect, onTestFinished, test, vi } from 'vitest';
import { runLoad } from '../../tools/processes/bench/load.ts';

test('the rate is that of the clients, also if a request takes a large part of the time', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());

  const running = runLoad({ clients: 2, warmupMs: 100, durationMs: 200 }, (_, onResponse) => {
    setTimeout(onResponse, 40, null);
  });
  await vi.advanceTimersByTimeAsync(400);

  expect(await running).toEqual({ clients: 2, putsPerSecond: 50, p50Ms: 40, p99Ms: 40, failed: 0 });
});
