import { describe, expect, it } from 'vitest';
import { HostClock } from '../../../runtime/groups/host-clock.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';

describe('a host’s clock', () => {
  it('runs the tasks of all groups in one turn, and then their shared tasks', () => {
    const clock = new VirtualClock();
    const shared = new HostClock(clock);
    const done: string[] = [];
    shared.defer(() => {
      done.push('one');
      shared.turnEnd.defer(() => done.push('write'));
      shared.defer(() => done.push('next turn'));
    });
    shared.defer(() => done.push('two'));

    clock.advance(0);

    expect(done).toEqual(['one', 'two', 'write', 'next turn']);
  });

  it('yields to the event loop if tasks take long, and preserves their order', () => {
    const clock = new VirtualClock();
    const slow = new SlowClock(clock);
    const shared = new HostClock(slow);
    const done: string[] = [];
    const take = (name: string, ms: number) => () => {
      done.push(name);
      slow.passedMs += ms;
    };
    shared.defer(take('slow', 50));
    shared.defer(take('quick', 0));
    shared.turnEnd.defer(take('write', 0));
    clock.defer(() => done.push('a message'));

    clock.advance(0);

    expect(done).toEqual(['slow', 'write', 'a message', 'quick']);
  });

  it('fires timers in their order, never early, and not if they were canceled', () => {
    const clock = new VirtualClock();
    const shared = new HostClock(clock);
    const fired: string[] = [];
    const start = (delayMs: number) =>
      shared.startTimer(delayMs, () => fired.push(`${delayMs} at ${clock.nowMs()}`));
    const canceled = [start(11), start(12)];
    start(23);
    start(12);
    for (const timer of canceled) timer.cancel();

    clock.advance(22);
    expect(fired).toEqual(['12 at 15']);
    clock.advance(100);
    expect(fired).toEqual(['12 at 15', '23 at 25']);
  });

  it('keeps running the other groups if one throws', () => {
    const clock = new VirtualClock();
    const shared = new HostClock(clock);
    const done: string[] = [];
    for (const start of [
      (task: () => void) => shared.defer(task),
      (task: () => void) => shared.startTimer(5, task),
    ]) {
      start(() => {
        throw new Error('broken');
      });
      start(() => done.push('other'));
    }

    expect(() => clock.advance(0)).toThrow('broken');
    expect(() => clock.advance(10)).toThrow('broken');
    expect(done).toEqual(['other', 'other']);
  });
});

/** Time also passes while tasks run. */
class SlowClock extends VirtualClock {
  passedMs = 0;
  readonly #clock: VirtualClock;

  constructor(clock: VirtualClock) {
    super();
    this.#clock = clock;
  }

  override nowMs(): number {
    return this.#clock.nowMs() + this.passedMs;
  }

  override defer(task: () => void): void {
    this.#clock.defer(task);
  }
}
