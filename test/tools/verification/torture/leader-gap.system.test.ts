import { expect, it, vi } from 'vitest';
import { LeaderGap } from '../../../../tools/verification/torture/leader-gap.ts';

it('measures the longest time during which no running server reports itself as the leader', () => {
  vi.useFakeTimers();
  const server = (name: string) => ({ name, isServing: true, leaderId: 'n1' as string | null });
  const [n1, n2] = [server('n1'), server('n2')];
  const gap = new LeaderGap([n1, n2]);
  vi.advanceTimersByTime(500);

  n1.isServing = false;
  vi.advanceTimersByTime(200);
  n2.leaderId = 'n2';
  vi.advanceTimersByTime(500);
  n2.leaderId = null;
  vi.advanceTimersByTime(100);

  expect(gap.end()).toBe(200);
  vi.useRealTimers();
});
