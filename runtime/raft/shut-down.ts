/**
 * The order in which nodes, threads, hosts and clients close: end the jobs, drain the writes, hand over,
 * release the clients, stop.
 */

import { type Clock, settledWithin } from './clock/clock.ts';
import type { PendingWrites } from './requests/pending-writes.ts';

const DEFAULT_TIMEOUT_MS = 5000;
/**
 * After these shares of the timeout, a backlog of calls is refused. That leaves time for the calls in flight
 * to learn their outcome, and for releasing the locks. The second is for jobs that end late.
 */
const REFUSAL_SHARES = [1 / 2, 3 / 4];

/** Only `stop` may reject. */
interface ShutdownSteps {
  readonly clock: Clock;
  /** Aborts the signals of the jobs. Resolves when they have ended, and their locks are released. */
  endJobs(): Promise<unknown>;
  handOver?(): Promise<unknown>;
  writes(): readonly PendingWrites[];
  /** Runs after the writes have ended, if there is time left. */
  closeSessions?(): Promise<unknown>;
  /** Disconnects the clients and stops in one turn, so that they find either a working member or none. */
  stop(): Promise<void> | void;
}

export async function shutDown(
  steps: ShutdownSteps,
  { handOver = false, timeoutMs = DEFAULT_TIMEOUT_MS },
): Promise<void> {
  const { clock } = steps;
  // Later writes do not count: a service may never stop making them.
  const drain = () => Promise.all(steps.writes().map((writes) => writes.ended()));
  const lastRefusalMs = clock.nowMs() + Math.max(...REFUSAL_SHARES) * timeoutMs;
  const work = async () => {
    await steps.endJobs();
    if (handOver) {
      // The next leader's job must not run ahead of the writes of this one's. But a write that is stuck must
      // not use up the time for the handover.
      await settledWithin(clock, Math.max(0, lastRefusalMs - clock.nowMs()), drain());
      await steps.handOver?.();
    }
    await drain();
    await steps.closeSessions?.();
  };
  const refuse = () => steps.writes().map((writes) => writes.refuseBacklog());
  const timers = REFUSAL_SHARES.map((share) => clock.startTimer(share * timeoutMs, refuse));
  await settledWithin(clock, timeoutMs, work());
  for (const timer of timers) timer.cancel();
  await steps.stop();
}
