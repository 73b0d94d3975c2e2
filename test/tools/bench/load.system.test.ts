import { expect, onTestFinished, test, vi } from 'vitest';
import { runLoad } from '../../../tools/bench/load.ts';

test('the rate is that of the clients, also if a request takes a large part of the time', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());

  const running = runLoad({ clients: 2, warmupMs: 100, durationMs: 200 }, (_, onResponse) => {
    setTimeout(onResponse, 40, null);
  });
  await vi.advanceTimersByTimeAsync(400);

  expect(await running).toEqual({ clients: 2, putsPerSecond: 50, p50Ms: 40, p99Ms: 40, failed: 0 });
});

test('a limited rate is spread evenly over the clients and the time', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const start = performance.now();
  const sent: string[] = [];

  const running = runLoad(
    { clients: 2, perSecond: 20, warmupMs: 0, durationMs: 200 },
    (client, onResponse) => {
      sent.push(`${client} at ${performance.now() - start}`);
      setTimeout(onResponse, 10, null);
    },
  );
  await vi.advanceTimersByTimeAsync(400);

  expect(sent).toEqual(['0 at 0', '1 at 50', '0 at 100', '1 at 150']);
  expect(await running).toMatchObject({ putsPerSecond: 20, p99Ms: 10 });
});
